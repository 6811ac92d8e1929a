using Akka.Consensus.Core.Seats;
using Akka.Consensus.Serialization;
using Akka.Persistence;

namespace Akka.Consensus.Journal.Plugin;

/// <summary>A voter's rows in the application's journal plugin.</summary>
/// <remarks>
/// The roles do not use that plugin directly. They would write their next batch after a failed one, which leaves a gap, and nothing would
/// raise the high-water mark. Here one write is in flight at a time, and <see cref="JournalWriter"/> answers the roles.
/// </remarks>
internal sealed class PluginJournalTable(PluginRows events, PluginFormat format) : IJournalTable
{
    // The pieces of row N have numbers from N times this, or higher ones after a failed write or a row with more pieces. So those
    // below are of earlier rows.
    private const long PiecesPerRow = 1024;

    public StoreThread Thread => events.Thread;

    public void Write(IReadOnlyList<IPersistentRepresentation> rows)
    {
        // Akka's writes are atomic only for one persistence id. After a failure all roles of the batch restart and read what is there.
        events.Write([.. rows.GroupBy(row => row.PersistenceId)
            .Select(role => new RowBatch(role.Key, role.First().SequenceNr, [.. role.Select(Pack)]))]);
    }

    public List<IPersistentRepresentation> Read(string persistenceId, long from, long to, int max) =>
        events.Read(persistenceId, from, to, max).ConvertAll(row => row.WithPayload(new StoredRow(Unpack(row))));

    public long Highest(string persistenceId) => events.Highest(persistenceId);

    public void Delete(string persistenceId, long upTo)
    {
        // The rows go first, so that a crash leaves none without its pieces.
        events.Delete(persistenceId, upTo);
        var pieces = PieceRange.IdOf(persistenceId);
        if (events.Highest(pieces) is > 0 and var highest)
            events.Delete(pieces, Math.Min(highest, ((upTo + 1) * PiecesPerRow) - 1));
    }

    /// <summary>Writes the pieces of a large row, such as a checkpoint of the log.</summary>
    /// <returns>The payload of the row itself.</returns>
    private byte[] Pack(IPersistentRepresentation row)
    {
        var bytes = ((StoredRow)row.Payload).Bytes;
        if (!format.NeedsPieces(bytes, format.JournalPieceBytes))
            return bytes;
        var pieces = PieceRange.IdOf(row.PersistenceId);
        var first = Math.Max(events.Highest(pieces) + 1, row.SequenceNr * PiecesPerRow);
        return PieceRange.Write(bytes, format.JournalPieceBytes, first,
            (number, piece) => events.Write(new RowBatch(pieces, number, [piece])));
    }

    private byte[] Unpack(IPersistentRepresentation row)
    {
        var bytes = PluginFormat.BytesOf(row.Payload);
        return PieceRange.Parse(bytes)?.Read(Piece) ?? bytes;

        byte[]? Piece(long number) =>
            events.Read(PieceRange.IdOf(row.PersistenceId), number, number, max: 1) is [{ Payload: byte[] piece }] ? piece : null;
    }
}

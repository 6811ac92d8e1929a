using Akka.Consensus.Core.Seats;
using Akka.Consensus.Serialization;
using Akka.Persistence;

namespace Akka.Consensus.Journal.Plugin;

/// <summary>One node's rows in the application's journal plugin.</summary>
/// <remarks>
/// The roles do not use that plugin directly. They would write their next batch after a failed one, which leaves a gap, and nothing would
/// raise the high-water mark. Here one write is in flight at a time, and <see cref="JournalWriter"/> answers the roles.
/// </remarks>
/// <param name="thread">The journal's thread.</param>
/// <param name="runner">Runs the writes on the plugin.</param>
/// <param name="journal">Decides when a write counts.</param>
/// <param name="format">Decides which rows need pieces.</param>
internal abstract class PluginJournalTable(PluginThread thread, StatementRunner runner, DatabaseJournal journal, PluginFormat format)
    : IJournalTable
{
    // The pieces of row N have numbers from N times this, or higher ones after a failed write or a row with more pieces. So those
    // below are of earlier rows.
    private const long PiecesPerRow = 1024;

    public StoreThread Thread => thread;

    /// <inheritdoc cref="IJournalStore.ReportRetries"/>
    public Action<string>? Retrying { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Why a write is waiting; null if none is. Thread-safe.</summary>
    public string? Problem => journal.Obstacle is { } cause ? $"This node cannot write to its journal, and keeps trying. {cause}" : null;

    protected StatementRunner Runner => runner;

    public void Write(IReadOnlyList<IPersistentRepresentation> rows)
    {
        // Akka's writes are atomic only for one persistence id. After a failure all roles of the batch restart and read what is there.
        WriteRows([.. rows.GroupBy(row => row.PersistenceId)
            .Select(role => new RowBatch(role.Key, role.First().SequenceNr, [.. role.Select(Pack)]))]);
    }

    public List<IPersistentRepresentation> Read(string persistenceId, long from, long to, int max) =>
        ReadRows(persistenceId, from, to, max).ConvertAll(row => row.WithPayload(new StoredRow(Unpack(row))));

    public abstract long Highest(string persistenceId);

    public void Delete(string persistenceId, long upTo)
    {
        // The rows go first, so that a crash leaves none without its pieces.
        DeleteRows(persistenceId, upTo);
        var pieces = PieceRange.IdOf(persistenceId);
        if (Highest(pieces) is > 0 and var highest)
            DeleteRows(pieces, Math.Min(highest, ((upTo + 1) * PiecesPerRow) - 1));
    }

    /// <summary>Writes each batch atomically. A running node waits for as long as the database fails, and a command does not.</summary>
    protected virtual void WriteRows(List<RowBatch> batches) =>
        runner.Require(outcome => journal.Write([.. batches], outcome), pause => AwaitRetry((Pause)pause));

    protected abstract List<IPersistentRepresentation> ReadRows(string persistenceId, long from, long to, int max);

    protected abstract void DeleteRows(string persistenceId, long upTo);

    private void AwaitRetry(Pause pause)
    {
        (Retrying ?? throw new IOException(journal.Obstacle))(Problem!);
        if (!thread.TrySleep(pause.Length))
            throw new IOException("The journal is closed.");
    }

    /// <summary>Writes the pieces of a large row, such as a checkpoint of the log.</summary>
    /// <returns>The payload of the row itself.</returns>
    private byte[] Pack(IPersistentRepresentation row)
    {
        var bytes = ((StoredRow)row.Payload).Bytes;
        if (!format.NeedsPieces(bytes, format.JournalPieceBytes))
            return bytes;
        var pieces = PieceRange.IdOf(row.PersistenceId);
        var first = Math.Max(Highest(pieces) + 1, row.SequenceNr * PiecesPerRow);
        return PieceRange.Write(bytes, format.JournalPieceBytes, first,
            (number, piece) => WriteRows([new RowBatch(pieces, number, [piece])]));
    }

    private byte[] Unpack(IPersistentRepresentation row)
    {
        var bytes = PluginFormat.BytesOf(row.Payload);
        return PieceRange.Parse(bytes)?.Read(Piece) ?? bytes;

        byte[]? Piece(long number) =>
            ReadRows(PieceRange.IdOf(row.PersistenceId), number, number, max: 1) is [{ Payload: byte[] piece }] ? piece : null;
    }
}

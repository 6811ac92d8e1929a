using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats.Database;
using Akka.Consensus.Serialization;
using Akka.Persistence;

namespace Akka.Consensus.Seats;

/// <summary>The rows of a seat's present id. The roles read them from the core's copy, which the primary has confirmed.</summary>
/// <remarks>One write is in flight at a time, because a batch after a failed one would leave a gap.</remarks>
internal sealed class SeatJournalTable(SeatRows events, KeeperThread keeper, Seat seat) : IJournalTable
{
    // The pieces of row N have numbers from N times this, or higher ones after a failed write or a row with more pieces. So those
    // below are of earlier rows.
    private const long PiecesPerRow = 1024;

    private readonly StatementRunner _runner = keeper.WatchedRunnerFor(events);

    public StoreThread Thread => events.Thread;

    /// <inheritdoc cref="IJournalStore.ReportRetries"/>
    public Action<string>? Retrying { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Why a write is waiting; null if none is. Thread-safe.</summary>
    public string? Problem => Journal.Obstacle is { } cause ? $"This node cannot write to its journal, and keeps trying. {cause}" : null;

    public FormerRows Former => field ??= new FormerRows(seat, Journal, _runner);

    private SeatJournal Journal => keeper.Journal;

    /// <inheritdoc cref="SeatJournal.LoadAll"/>
    public void LoadAll(IEnumerable<string> persistenceIds) =>
        _runner.Require(outcome => Journal.LoadAll(persistenceIds.Select(id => seat.Prefix + id), outcome));

    public void Write(IReadOnlyList<IPersistentRepresentation> rows)
    {
        // Akka's writes are atomic only for one persistence id. After a failure all roles of the batch restart and read what is there.
        var (batches, bytes) = (new List<RowBatch>(), 0);
        foreach (var row in rows)
        {
            var content = Pack(row);
            var batch = batches.Find(each => each.Stream == row.PersistenceId);

            // A statement may be no larger than a piece, and has a parameter for each row.
            if (batches.Count > 0 && (bytes + content.Length > PieceRange.PieceBytes || batch?.Rows.Count == JournalWriter.MaxRowsOfRole))
            {
                WriteRows(batches);
                (batches, bytes, batch) = ([], 0, null);
            }

            if (batch is null)
                batches.Add(batch = new RowBatch(row.PersistenceId, row.SequenceNr, new List<byte[]>()));
            ((List<byte[]>)batch.Rows).Add(content);
            bytes += content.Length;
        }

        WriteRows(batches);
    }

    public List<IPersistentRepresentation> Read(string persistenceId, long from, long to, int max) =>
        ReadRows(persistenceId, from, to, max).ConvertAll<IPersistentRepresentation>(row =>
            new Persistent(new StoredRow(Unpack(persistenceId, row)), row.Number - seat.RowBase, persistenceId));

    public long Highest(string persistenceId)
    {
        var stream = Load(persistenceId);
        return Math.Max(0, keeper.Read(_ => Journal.Rows.Highest(stream)) - seat.RowBase);
    }

    public void Delete(string persistenceId, long upTo)
    {
        // The rows go first, so that a crash leaves none without its pieces.
        DeleteRows(persistenceId, upTo);
        var pieces = PieceRange.IdOf(persistenceId);
        if (Highest(pieces) is > 0 and var highest)
            DeleteRows(pieces, Math.Min(highest, ((upTo + 1) * PiecesPerRow) - 1));
    }

    /// <summary>Writes each batch atomically. A running node waits for as long as the database fails, and a command does not.</summary>
    private void WriteRows(List<RowBatch> batches)
    {
        var placed = batches.ConvertAll(batch => batch with { Stream = Load(batch.Stream), First = seat.RowBase + batch.First });
        _runner.Require(outcome => Journal.Write(placed, outcome), pause => AwaitRetry((Pause)pause));
    }

    private List<Row> ReadRows(string persistenceId, long from, long to, int max)
    {
        var (stream, last) = (Load(persistenceId), seat.RowBase + Math.Min(to, long.MaxValue - seat.RowBase));
        return keeper.Read(_ => Journal.Rows.Read(stream, seat.RowBase + Math.Max(from, 1), last, max));
    }

    private void DeleteRows(string persistenceId, long upTo)
    {
        while (Former.TryStep(persistenceId))
        {
            // They are usually gone by now. If not, the statement below would delete them all.
        }

        _runner.Require(outcome => Journal.Delete(seat.Prefix + persistenceId, seat.RowBase + upTo, outcome));
    }

    private string Load(string persistenceId)
    {
        _runner.Require(outcome => Journal.Load(seat.Prefix + persistenceId, outcome));
        return seat.Prefix + persistenceId;
    }

    private void AwaitRetry(Pause pause)
    {
        (Retrying ?? throw new IOException(Journal.Obstacle))(Problem!);
        if (!events.Thread.TrySleep(pause.Length))
            throw new IOException("The journal is closed.");
    }

    /// <summary>Writes the pieces of a large row, such as a checkpoint of the log.</summary>
    /// <returns>The payload of the row itself.</returns>
    private byte[] Pack(IPersistentRepresentation row)
    {
        var (bytes, pieceBytes) = (((StoredRow)row.Payload).Bytes, events.PieceBytes);
        if (bytes.Length <= pieceBytes)
            return bytes;
        var pieces = PieceRange.IdOf(row.PersistenceId);
        var first = Math.Max(Highest(pieces) + 1, row.SequenceNr * PiecesPerRow);
        return PieceRange.Write(bytes, pieceBytes, first, (number, piece) => WriteRows([new RowBatch(pieces, number, [piece])]));
    }

    private byte[] Unpack(string persistenceId, Row row) => PieceRange.Join(row.Content,
        number => ReadRows(PieceRange.IdOf(persistenceId), number, number, max: 1) is [var piece] ? piece.Content : null);
}

using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Seats;

/// <summary>
/// The writes of a node whose journal is in the application's database. A failed write waits and is repeated, as on a disk that hangs. If
/// it failed the role, that could not recover without the database, and the sessions would expire.
/// </summary>
/// <param name="rows">Checks the journal after a failure.</param>
/// <param name="holder">Holds the journal's seat; null if a data directory's lock protects the journal.</param>
internal class DatabaseJournal(RowCheck rows, SeatHolder? holder)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    private long _snapshots;

    /// <summary>Why a write is waiting; null if none is.</summary>
    public string? Obstacle { get; private set; }

    private string? Refusal => holder is { Phase: SeatPhase.Ended } ? holder.Loss ?? "The seat is released." : rows.Loss;

    /// <summary>
    /// Returns when the rows count. It fails if they never will, or if a late insert has taken their numbers. The roles must then read
    /// their journals again. Run one write at a time.
    /// </summary>
    public IEnumerable<Statement> Write(IReadOnlyList<RowBatch> batches, Outcome outcome)
    {
        RequireSeat();
        var unwritten = new Queue<RowBatch>(batches);
        var attempt = new Outcome();
        for (var isRetry = false; (outcome.Failure ??= Refusal) is null; isRetry = true)
        {
            foreach (var statement in Attempt(unwritten, isRetry, attempt, outcome))
                yield return statement;
            if ((Obstacle = attempt.Failure) is null)
                break;
            yield return new Pause(RetryInterval);
        }

        Obstacle = null;
    }

    /// <summary>A number for a snapshot of a seat, or for a piece of one (rule 5).</summary>
    public virtual long NextSnapshotNumber() => holder!.Seat!.SnapshotNumber(++_snapshots);

    /// <summary>Replaces a seat's snapshot. Older ones stay until it counts, because a successor may have read one (rule 5).</summary>
    public IEnumerable<Statement> Save(string stream, byte[] content, Outcome outcome)
    {
        RequireSeat();
        if ((outcome.Failure = Refusal) is not null)
            yield break;
        var store = new StoreSnapshot(stream, NextSnapshotNumber(), content);
        yield return store;
        if (rows.HasFailed(store, outcome))
            yield break;
        foreach (var statement in ConfirmSnapshot(outcome))
            yield return statement;
        if (outcome.HasFailed)
            yield break;

        // The snapshot counts even if this fails.
        var delete = new DeleteOlderSnapshots(stream, store.Number);
        yield return delete;
        rows.HasFailed(delete, new Outcome());
    }

    /// <summary>Rule 3: a successor takes the seat before it reads, so it reads all rows from before this confirmation.</summary>
    protected virtual IEnumerable<Statement> ConfirmRows(Outcome outcome) => Confirm(outcome);

    protected virtual IEnumerable<Statement> ConfirmSnapshot(Outcome outcome) => Confirm(outcome);

    private IEnumerable<Statement> Confirm(Outcome outcome) => holder?.Confirm(outcome) ?? rows.Run(outcome);

    private void RequireSeat() => Invariant.Require(holder is null or { MayOpenJournal: true } or { Phase: SeatPhase.Ended },
        "a journal is written before its seat is taken");

    /// <summary>Stores the batches that do not count yet, and confirms them. A failure of <c>attempt</c> is worth a retry.</summary>
    private IEnumerable<Statement> Attempt(Queue<RowBatch> unwritten, bool isRetry, Outcome attempt, Outcome outcome)
    {
        attempt.Failure = null;

        // Only the first batch of a retry can have been sent before.
        for (var mayBeStored = isRetry; unwritten.TryPeek(out var batch); mayBeStored = false)
        {
            foreach (var statement in attempt.Sequence(CheckRowsIfDue, _ => Store(batch, mayBeStored, attempt, outcome)))
                yield return statement;
            if (attempt.HasFailed || outcome.HasFailed)
                yield break;
            rows.Count(batch.Stream, unwritten.Dequeue().Last);
        }

        foreach (var statement in ConfirmRows(attempt))
            yield return statement;
    }

    /// <summary>Rule 9: an insert must not leave a gap behind rows that the database has lost.</summary>
    private IEnumerable<Statement> CheckRowsIfDue(Outcome outcome) => rows.IsDue ? Confirm(outcome) : [];

    private IEnumerable<Statement> Store(RowBatch batch, bool mayBeStored, Outcome attempt, Outcome outcome)
    {
        var highest = new ReadHighest(batch.Stream);
        if (mayBeStored)
            yield return highest;
        if (rows.HasFailed(highest, attempt))
            yield break;

        // A failed insert may have been stored. Each row has the checksum of the one before, so the last one stands for all.
        Statement next = highest.Number < batch.First ? new InsertRows(batch) : new ReadRow(batch.Stream, batch.Last);
        yield return next;
        if (!rows.HasFailed(next, attempt) && next is ReadRow found && found.Row?.SequenceEqual(batch.Rows[^1]) != true)
            outcome.Failure = $"A late write of a former process has taken row {batch.First} of '{batch.Stream}'.";
    }
}

namespace Akka.Consensus.Core.Seats;

/// <summary>
/// The writes of a node whose journal is in the application's database. A failed write waits and is repeated, as on a disk that hangs. If
/// it failed the role, that could not recover without the database, and the sessions would expire.
/// </summary>
internal abstract class DatabaseJournal(CommitTimes commits)
{
    protected const string NotOnThePrimary = "The database's primary lacks rows that another server has shown.";

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Why a write is waiting; null if none is.</summary>
    public string? Obstacle { get; private set; }

    protected CommitTimes Commits => commits;

    /// <summary>Why no write will ever count; null if one may.</summary>
    protected abstract string? Refusal { get; }

    /// <summary>
    /// Returns when the rows count. It fails if they never will, or if a late insert has taken their numbers. The roles must then read
    /// their journals again. Run one write at a time.
    /// </summary>
    public virtual IEnumerable<Statement> Write(IReadOnlyList<RowBatch> batches, Outcome outcome)
    {
        for (var isRetry = false; (outcome.Failure ??= Refusal) is null; isRetry = true)
        {
            var attempt = new Outcome();
            yield return new Subprocedure(Attempt(batches, isRetry, attempt, outcome));
            if ((Obstacle = attempt.Failure) is null)
                break;
            yield return new Pause(RetryInterval);
        }

        Obstacle = null;
    }

    /// <summary>Fails while an insert could leave a gap behind rows that the database has lost.</summary>
    protected abstract IEnumerable<Statement> Prepare(bool isRetry, Outcome attempt);

    /// <summary>The read that follows the last insert of a first attempt.</summary>
    protected abstract CheckSeats NewRead(IReadOnlyList<RowBatch> batches);

    /// <summary>Succeeds if the stored batches count.</summary>
    /// <param name="batches">The batches.</param>
    /// <param name="read">Null unless all inserts were acknowledged before any timeout. A later commit must then be (rule 9).</param>
    /// <param name="attempt">Gets the failure.</param>
    protected abstract IEnumerable<Statement> Confirm(IReadOnlyList<RowBatch> batches, CheckSeats? read, Outcome attempt);

    /// <summary>A failure of <c>attempt</c> is worth a retry.</summary>
    private IEnumerable<Statement> Attempt(IReadOnlyList<RowBatch> batches, bool isRetry, Outcome attempt, Outcome outcome)
    {
        var read = isRetry ? null : NewRead(batches);
        foreach (var batch in batches)
        {
            yield return new Subprocedure(Prepare(isRetry, attempt));
            if (attempt.HasFailed)
                yield break;
            var insert = new InsertRows(batch) { Check = ReferenceEquals(batch, batches[^1]) ? read : null };
            yield return isRetry ? new Subprocedure(InsertAgain(insert, attempt, outcome)) : insert;
            if (!isRetry && !attempt.Fails(insert) && insert.Duration >= commits.QuickInsert)
                read = null;
            if (attempt.HasFailed || outcome.HasFailed)
                yield break;
        }

        yield return new Subprocedure(Confirm(batches, read, attempt));
    }

    private static IEnumerable<Statement> InsertAgain(InsertRows insert, Outcome attempt, Outcome outcome)
    {
        var (batch, highest) = (insert.Batch, new ReadHighest(insert.Batch.Stream));
        yield return highest;
        if (attempt.Fails(highest))
            yield break;

        // A failed insert may have been stored. Each row has the checksum of the one before, so the last one stands for all.
        Statement next = highest.Number < batch.First ? insert : new ReadRow(batch.Stream, batch.Last);
        yield return next;
        if (!attempt.Fails(next) && next is ReadRow found && found.Row?.SequenceEqual(batch.Rows[^1]) != true)
            outcome.Failure = $"A late write of a former process has taken row {batch.First} of '{batch.Stream}'.";
    }
}

namespace Akka.Consensus.Core.Seats;

/// <summary>
/// The journal of a voter with the store <c>plugin</c>, which its data directory's lock protects. A database that has failed a statement
/// may have been restored, or replaced by a standby that lagged. So the rows are checked before the next insert, and the voter stops if
/// some are missing.
/// </summary>
/// <param name="commits">The times.</param>
/// <param name="showsCancelledCommits">Whether the database can show a row that its synchronous standby lacks.</param>
internal sealed class PluginJournal(CommitTimes commits, bool showsCancelledCommits) : DatabaseJournal(commits)
{
    private readonly SortedDictionary<string, long> _counted = new(StringComparer.Ordinal);

    // As of the last direct statement; null before the first. If a standby is added later, the first slow insert shows that.
    private bool? _hasStandby;

    /// <summary>Which rows are missing; null if none are known to be. That is final.</summary>
    public string? Loss { get; private set; }

    /// <summary>Why the database has denied the update; null if it has not. From then on, each successful insert counts.</summary>
    public string? Denial { get; private set; }

    protected override string? Refusal => Loss;

    /// <summary>Succeeds if the rows of a stream count that the node is about to read, up to a number.</summary>
    public IEnumerable<Statement> Adopt(string stream, long highest, Outcome outcome)
    {
        if (highest <= _counted.GetValueOrDefault(stream))
            yield break;
        yield return new Subprocedure(Commit([], Commits.Update(stream, highest), outcome));
        if (!outcome.HasFailed)
            _counted[stream] = highest;
    }

    protected override IEnumerable<Statement> Prepare(bool isRetry, Outcome attempt)
    {
        foreach (var (stream, counted) in isRetry ? _counted.ToList() : [])
        {
            var highest = new ReadHighest(stream);
            yield return highest;
            if (!attempt.Fails(highest) && highest.Number < counted)
                attempt.Failure = Loss = $"The database lacks the last rows of '{stream}'. It was restored or has lost commits.";
            if (attempt.HasFailed)
                yield break;
        }
    }

    protected override IEnumerable<Statement> Confirm(IReadOnlyList<RowBatch> batches, bool isDurable, Outcome attempt)
    {
        var update = Commits.Update(batches[^1].Stream, batches[^1].Last);
        if (!isDurable || _hasStandby != false)
            yield return new Subprocedure(Commit([.. batches.Select(RowRange.Of)], update, attempt));
        foreach (var batch in attempt.HasFailed ? [] : batches)
            _counted[batch.Stream] = batch.Last;
    }

    /// <summary>
    /// A commit waits for all earlier ones, so an acknowledged update makes all rows of that server durable. A primary without a
    /// synchronous standby shows only durable rows, so a read is enough there.
    /// </summary>
    private IEnumerable<Statement> Commit(List<RowRange> written, RowUpdate update, Outcome outcome)
    {
        if (!showsCancelledCommits || Denial is not null)
            yield break;
        var last = new RowRange(update.Stream, update.Number, update.Number);
        var check = new CheckRows([.. written, last]);
        if (_hasStandby != true)
            yield return check;
        if (_hasStandby == true || check.HasStandby)
            yield return check = new CheckRows(written) { Update = update };
        Denial = check.IsDenied ? check.Failure : null;
        if (Denial is not null || Commits.Fails(check, outcome))
            yield break;
        _hasStandby = check.HasStandby;
        var hasLast = check.Update is null ? last.Highest > 0 : check.HasUpdated;
        if (!hasLast || !written.TrueForAll(range => range.IsFull))
            outcome.Failure = NotOnThePrimary;
    }
}

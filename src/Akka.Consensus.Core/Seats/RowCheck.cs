namespace Akka.Consensus.Core.Seats;

/// <summary>
/// Rule 9. A database that has failed a statement may have been restored, or replaced by a replica that lagged. A write would then leave
/// a gap behind the missing rows, and the node would act on votes that the journal lacks. So the rows are checked first.
/// </summary>
internal class RowCheck
{
    private readonly SortedDictionary<string, long> _counted = new(StringComparer.Ordinal);
    private long _doubts;
    private long _checked;

    /// <summary>Which rows are missing; null if none are known to be. That is final.</summary>
    public string? Loss { get; private set; }

    /// <summary>Whether a statement has failed since the last check began.</summary>
    public virtual bool IsDue => _checked != _doubts;

    public void Doubt() => _doubts++;

    /// <summary>The node has read or written a stream up to a number.</summary>
    public void Count(string stream, long number) => _counted[stream] = Math.Max(number, _counted.GetValueOrDefault(stream));

    /// <summary>Whether a statement has failed. That makes a check due.</summary>
    public bool HasFailed(Statement statement, Outcome outcome)
    {
        if ((outcome.Failure = statement.Failure) is not null)
            Doubt();
        return outcome.HasFailed;
    }

    /// <summary>Checks the rows if that is due.</summary>
    public IEnumerable<Statement> Run(Outcome outcome)
    {
        if ((outcome.Failure = Loss) is not null || !IsDue)
            yield break;
        var doubts = _doubts;
        foreach (var (stream, counted) in _counted.ToList())
        {
            var highest = new ReadHighest(stream);
            yield return highest;
            if (HasFailed(highest, outcome))
                yield break;
            if (highest.Number >= counted)
                continue;
            outcome.Failure = Loss = $"The database lacks the last rows of '{stream}'. It was restored or has lost commits.";
            yield break;
        }

        _checked = Math.Max(_checked, doubts);
    }
}

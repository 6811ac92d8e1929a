namespace Akka.Consensus.Seats;

/// <summary>Decides when a process that has no seat yet logs why.</summary>
internal sealed class StartReports
{
    private const int MaxSummarized = 10;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    // Replicas that start together race for rows, and the loser's statement fails once.
    private static readonly TimeSpan FailureDelay = TimeSpan.FromSeconds(2);

    private readonly List<(TimeSpan At, string? Problem)> _problems = [];
    private TimeSpan _reportedAt;
    private TimeSpan? _failsSince;
    private string? _reported;

    /// <summary>The reported problems, each once. For the application's log, which begins only after the choice.</summary>
    public IReadOnlyList<string> Summary => _problems.ConvertAll(reported =>
        $"The start was delayed, because this process had no seat after {reported.At.TotalSeconds:0} s. {reported.Problem}");

    /// <summary>Whether to log the problem now. A new failure is due within seconds, and anything else once in an interval.</summary>
    /// <param name="elapsed">The time since the start.</param>
    /// <param name="problem">Why there is no seat.</param>
    /// <param name="isFailure">Whether a statement has failed, as opposed to a wait for other processes.</param>
    public bool TryReport(TimeSpan elapsed, string? problem, bool isFailure)
    {
        _failsSince = isFailure ? _failsSince ?? elapsed : null;
        var isNewFailure = elapsed - _failsSince >= FailureDelay && problem != _reported;
        if (elapsed - _reportedAt < (isNewFailure ? FailureDelay : Interval))
            return false;
        (_reportedAt, _reported) = (elapsed, problem);
        if (_problems.Count < MaxSummarized && !_problems.Exists(reported => reported.Problem == problem))
            _problems.Add((elapsed, problem));
        return true;
    }
}

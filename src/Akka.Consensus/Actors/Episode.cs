namespace Akka.Consensus.Actors;

/// <summary>
/// A lasting condition. It is reported once each time it has held for a while, and again when it has held for another reason. For faults
/// that repeat, see <see cref="LogLimit"/>. Not thread-safe.
/// </summary>
internal sealed class Episode
{
    private (string? Reason, TimeSpan Since) _present;
    private string? _reported;

    /// <summary>Whether the condition was reported, and has held since.</summary>
    public bool IsReported => _reported is not null;

    /// <summary>Records whether the condition holds, and returns whether to report it now.</summary>
    public bool IsDue(TimeSpan now, bool holds, TimeSpan patience) => IsDue(now, holds ? "" : null, patience);

    /// <summary>Records why the condition holds, or null if it does not, and returns whether to report that reason now.</summary>
    public bool IsDue(TimeSpan now, string? reason, TimeSpan patience)
    {
        if (reason != _present.Reason)
            _present = (reason, now);
        var isDue = reason is not null && reason != _reported && now - _present.Since >= patience;
        if (isDue || reason is null)
            _reported = reason;
        return isDue;
    }
}

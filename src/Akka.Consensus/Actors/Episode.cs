namespace Akka.Consensus.Actors;

/// <summary>A condition that is reported once each time it has held for a while. Not thread-safe.</summary>
internal sealed class Episode
{
    private TimeSpan? _since;

    /// <summary>Whether the condition was reported, and has held since.</summary>
    public bool IsReported { get; private set; }

    /// <summary>Records whether the condition holds, and returns whether to report it now.</summary>
    public bool IsDue(TimeSpan now, bool holds, TimeSpan patience)
    {
        _since = holds ? _since ?? now : null;
        var isDue = !IsReported && now - _since >= patience;
        IsReported = holds && (IsReported || isDue);
        return isDue;
    }
}

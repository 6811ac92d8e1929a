namespace Akka.Consensus.Core.Support;

/// <summary>A clock that nearly stands still while its process is paused. Not thread-safe.</summary>
/// <remarks>
/// A process that did not run cannot tell whether others were silent. On this clock its timeouts grow with its pauses, as under a CPU
/// limit, and are normal again when those end (compare Dadgar et al., "Lifeguard", 2018). It never runs faster than the real clock, so a
/// session or a lock delay that is measured with it can only last longer. A client must not use it.
/// </remarks>
/// <param name="timeout">The election timeout. A running process reads the clock at least three times within it.</param>
internal sealed class RunningClock(TimeSpan timeout)
{
    private TimeSpan? _readAt;
    private TimeSpan _paused;

    /// <summary>The last pause: its end on this clock, and its real length.</summary>
    public (TimeSpan End, TimeSpan Length) LastPause { get; private set; } = (TimeSpan.MinValue, TimeSpan.Zero);

    /// <summary>Converts a time of the monotonic clock.</summary>
    public TimeSpan Read(TimeSpan now)
    {
        var gap = now - (_readAt ?? now);
        _readAt = now;
        if (gap > timeout / 2)
        {
            // A part counts, so that timeouts expire even if every step is late.
            _paused += gap - timeout / 8;
            LastPause = (now - _paused, gap);
        }

        return now - _paused;
    }
}

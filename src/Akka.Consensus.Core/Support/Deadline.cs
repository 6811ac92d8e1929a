namespace Akka.Consensus.Core.Support;

/// <summary>Adds durations given by an application, a client or the log, without overflow.</summary>
internal static class Deadline
{
    /// <summary>The time after a duration. If it is too far in the future, <see cref="TimeSpan.MaxValue"/>, which means never.</summary>
    public static TimeSpan After(TimeSpan now, TimeSpan duration)
    {
        var sum = unchecked(now.Ticks + duration.Ticks);

        // If both numbers have the same sign and the sum has the other, the sum has overflowed.
        var isTooFar = ((now.Ticks ^ sum) & (duration.Ticks ^ sum)) < 0;
        return isTooFar ? (duration < TimeSpan.Zero ? TimeSpan.MinValue : TimeSpan.MaxValue) : TimeSpan.FromTicks(sum);
    }

    /// <summary>The time after a duration; null, which means never, if there is no duration.</summary>
    public static TimeSpan? After(TimeSpan now, TimeSpan? duration) => duration is { } given ? After(now, given) : null;
}

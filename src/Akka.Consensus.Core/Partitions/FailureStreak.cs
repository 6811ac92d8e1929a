namespace Akka.Consensus.Core.Partitions;

/// <summary>Failures that have followed each other without a long gap.</summary>
internal readonly record struct FailureStreak(TimeSpan First, TimeSpan Last)
{
    // Longer than a worker's longest back-off plus the usual timeout of a call that it makes.
    private static readonly TimeSpan MaxGap = TimeSpan.FromSeconds(150);

    /// <summary>The streak after one more failure.</summary>
    public static FailureStreak Extend(FailureStreak? streak, TimeSpan now) =>
        streak is { } earlier && earlier.IsCurrent(now) ? earlier with { Last = now } : new FailureStreak(now, now);

    public bool IsCurrent(TimeSpan now) => now - Last <= MaxGap;

    public bool HasLasted(TimeSpan length, TimeSpan now) => IsCurrent(now) && Last - First >= length;
}

namespace Akka.Consensus.Core.Partitions;

/// <summary>Failures that have followed each other without a long gap.</summary>
/// <param name="First">The first failure.</param>
/// <param name="FirstRapid">The failure since which no run was long.</param>
/// <param name="Last">The latest failure.</param>
internal readonly record struct FailureStreak(TimeSpan First, TimeSpan FirstRapid, TimeSpan Last)
{
    // Longer than a worker's longest back-off plus the usual timeout of a call that it makes.
    private static readonly TimeSpan MaxGap = TimeSpan.FromSeconds(150);

    // A long run may have worked between two short outages, or may only have waited for a timeout. So such failures count much later.
    private static readonly TimeSpan LongRun = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PatienceWithLongRuns = TimeSpan.FromMinutes(5);

    /// <summary>The streak after one more failure, which has ended a run of this length.</summary>
    public static FailureStreak Extend(FailureStreak? streak, TimeSpan now, TimeSpan run) => streak is { } earlier && earlier.IsCurrent(now)
        ? new(earlier.First, run < LongRun ? earlier.FirstRapid : now, now)
        : new(now, now, now);

    public bool IsCurrent(TimeSpan now) => now - Last <= MaxGap;

    /// <param name="patience">How long failures may follow each other without a long run.</param>
    /// <param name="now">The time on the process's monotonic clock.</param>
    public bool HasLasted(TimeSpan patience, TimeSpan now) =>
        IsCurrent(now) && (Last - FirstRapid >= patience || Last - First >= PatienceWithLongRuns);
}

namespace Akka.Consensus.Core.Support;

/// <summary>The one formula for waits that grow: each is twice as long as the one before, up to a limit.</summary>
internal static class ExponentialBackoff
{
    // More would be beyond what a TimeSpan can say.
    private const int MaxDoublings = 30;

    /// <summary>The wait after a number of failures, without a random part: callers multiply it by theirs.</summary>
    /// <param name="failures">How often it was doubled; 0 for the first wait.</param>
    /// <param name="first">The first wait.</param>
    /// <param name="longest">The limit.</param>
    public static TimeSpan After(int failures, TimeSpan first, TimeSpan longest) =>
        TimeSpan.FromTicks((long)Math.Min(longest.Ticks, first.Ticks * Math.Pow(2, Math.Min(failures, MaxDoublings))));
}

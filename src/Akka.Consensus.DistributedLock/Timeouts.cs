namespace Akka.Consensus.DistributedLock;

/// <summary>Checks timeouts by the rules of DistributedLock.</summary>
internal static class Timeouts
{
    private static readonly TimeSpan Longest = TimeSpan.FromMilliseconds(int.MaxValue);

    /// <summary>Null and <see cref="Timeout.InfiniteTimeSpan"/> mean no limit.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The timeout is negative, or longer than <see cref="int.MaxValue"/>
    /// milliseconds.</exception>
    public static void Check(TimeSpan? timeout)
    {
        if (timeout is { } given && given != Timeout.InfiniteTimeSpan && (given < TimeSpan.Zero || given > Longest))
        {
            throw new ArgumentOutOfRangeException(nameof(timeout), given,
                $"A timeout must be from 0 to {int.MaxValue} ms, or {nameof(Timeout)}.{nameof(Timeout.InfiniteTimeSpan)}.");
        }
    }
}

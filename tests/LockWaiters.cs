namespace Akka.Consensus.Tests;

internal static class LockWaiters
{
    /// <summary>Waits until a lock has this number of waiters.</summary>
    public static Task UntilWaitingAsync(this IReplicatedLocks locks, string name, int count) =>
        Wait.UntilAsync(async () => (await locks.DescribeAsync(name)).Waiting == count);
}

// Packages: Akka.Consensus.AspNetCore
using Akka.Consensus;

namespace Manual;

internal static partial class UsualJobs
{
    public static async Task LimitAsync(IReplicatedLocks locks, int limit, Func<CancellationToken, Task> callAsync)
    {
        // sample begin
        const int Permits = 1_000_000;                        // never changes; exact for a limit of up to 999 calls
        IReplicatedLock calls = locks.GetSemaphore("payment-provider", Permits, count: Permits / limit);

        await using LockHandle held = await calls.AcquireAsync(TimeSpan.FromSeconds(30));
        await callAsync(held.Lost);
        // sample end
    }
}

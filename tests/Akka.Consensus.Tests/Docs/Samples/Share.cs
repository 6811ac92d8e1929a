// Packages: Akka.Consensus
using Akka.Consensus;
using Akka.Consensus.Core.Locks;

namespace Manual;

internal static partial class Samples
{
    public static async Task ShareAsync(IReplicatedLocks locks, CancellationToken cancellationToken)
    {
        // sample begin
        IReplicatedLock part = locks.Get("catalogue", new LockOptions { Mode = LockMode.Shared });              // many readers, one writer
        IReplicatedLock printer = locks.GetSemaphore("printers", permits: 3);                                   // three holders at a time
        IReplicatedLock both = locks.GetAll([new LockDemand("account/1"), new LockDemand("account/2")]);        // all at once, or none

        LockOptions mine = new() { Owner = new LockOwner(), MaxHold = TimeSpan.FromMinutes(5), Delay = TimeSpan.FromSeconds(30) };
        await using LockHandle outer = await locks.Get("orders/43", mine).AcquireAsync(cancellationToken: cancellationToken);
        await using LockHandle inner = await locks.Get("orders/43", mine).AcquireAsync(cancellationToken: cancellationToken); // same owner
        // sample end
        foreach (IReplicatedLock wanted in (IReplicatedLock[])[part, printer, both])
            await using (await wanted.AcquireAsync(cancellationToken: cancellationToken))
                await Task.Yield();
    }
}

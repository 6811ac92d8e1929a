using Akka.Consensus.DistributedLock;
using Akka.Consensus.TestKit;
using Xunit;

namespace Akka.Consensus.Tests.DistributedLock;

/// <summary>An upgraded lock is two locks, and its holder may lose only one of them.</summary>
public sealed class LostUpgradeSpec
{
    [Fact(DisplayName = "An upgraded lock should be fully released even if a callback on its lost token throws")]
    public void An_upgraded_lock_should_be_given_back_as_a_whole() => ConsensusSimulation.Run(async sim =>
    {
        // Only the read lock is lost. The write lock can be released only by its holder.
        var (locks, hold) = (sim.Process("holder").Locks, new LockOptions { MaxHold = TimeSpan.FromSeconds(15) });
        var provider = new ConsensusDistributedSynchronizationProvider(locks, new() { Hold = hold });
        var read = await provider.CreateUpgradeableReaderWriterLock("upgraded").AcquireUpgradeableReadLockAsync(Patience);
        await read.UpgradeToWriteLockAsync(Patience);
        read.HandleLostToken.Register(() => throw new FormatException("thrown by a callback"));

        await using var next = await locks.Get("upgraded").AcquireAsync(Patience);

        Assert.True(read.HandleLostToken.IsCancellationRequested);
    });
}

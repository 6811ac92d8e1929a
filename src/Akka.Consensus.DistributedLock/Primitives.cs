using Akka.Consensus.Core.Locks;
using Medallion.Threading;

namespace Akka.Consensus.DistributedLock;

/// <summary>An exclusive lock.</summary>
internal sealed class ExclusiveLock(IReplicatedLock inner, FormerLock[] former)
    : Acquisition<IDistributedSynchronizationHandle>(inner, Handles.Plain, former), IDistributedLock;

/// <summary>A semaphore. Each acquire takes one permit.</summary>
internal sealed class Semaphore(IReplicatedLock inner, int maxCount, FormerLock[] former)
    : Acquisition<IDistributedSynchronizationHandle>(inner, Handles.Plain, former), IDistributedSemaphore
{
    public int MaxCount => maxCount;
}

/// <summary>A lock for many readers, one of them perhaps upgradeable, or for one writer.</summary>
/// <param name="inMode">Returns the lock in a given mode.</param>
/// <param name="formerRead">The former provider's lock for a reader.</param>
/// <param name="formerWrite">The same for a writer.</param>
internal sealed class ReaderWriterLock(Func<LockMode, IReplicatedLock> inMode, FormerLock[] formerRead, FormerLock[] formerWrite)
    : IDistributedUpgradeableReaderWriterLock
{
    private readonly Acquisition<IDistributedSynchronizationHandle> _read = new(inMode(LockMode.Shared), Handles.Plain, formerRead);
    private readonly Acquisition<IDistributedSynchronizationHandle> _write = new(inMode(LockMode.Exclusive), Handles.Plain, formerWrite);

    // An upgrade of the former lock could deadlock. It would wait for a reader that has that lock, and is queued for ours behind a writer.
    private readonly Acquisition<IDistributedLockUpgradeableHandle> _upgradeable =
        new(inMode(LockMode.Upgradeable), Handles.Upgradeable, formerWrite);

    public string Name => _read.Name;

    public IDistributedSynchronizationHandle AcquireReadLock(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Blocking.Run(() => AcquireReadLockAsync(timeout, cancellationToken));

    public IDistributedSynchronizationHandle? TryAcquireReadLock(TimeSpan timeout = default,
        CancellationToken cancellationToken = default) =>
        Blocking.Run(() => TryAcquireReadLockAsync(timeout, cancellationToken));

    public ValueTask<IDistributedSynchronizationHandle> AcquireReadLockAsync(TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        _read.AcquireAsync(timeout, cancellationToken);

    public ValueTask<IDistributedSynchronizationHandle?> TryAcquireReadLockAsync(TimeSpan timeout = default,
        CancellationToken cancellationToken = default) =>
        _read.TryAcquireAsync(timeout, cancellationToken);

    public IDistributedSynchronizationHandle AcquireWriteLock(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Blocking.Run(() => AcquireWriteLockAsync(timeout, cancellationToken));

    public IDistributedSynchronizationHandle? TryAcquireWriteLock(TimeSpan timeout = default,
        CancellationToken cancellationToken = default) =>
        Blocking.Run(() => TryAcquireWriteLockAsync(timeout, cancellationToken));

    public ValueTask<IDistributedSynchronizationHandle> AcquireWriteLockAsync(TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        _write.AcquireAsync(timeout, cancellationToken);

    public ValueTask<IDistributedSynchronizationHandle?> TryAcquireWriteLockAsync(TimeSpan timeout = default,
        CancellationToken cancellationToken = default) =>
        _write.TryAcquireAsync(timeout, cancellationToken);

    public IDistributedLockUpgradeableHandle AcquireUpgradeableReadLock(TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
        Blocking.Run(() => AcquireUpgradeableReadLockAsync(timeout, cancellationToken));

    public IDistributedLockUpgradeableHandle? TryAcquireUpgradeableReadLock(TimeSpan timeout = default,
        CancellationToken cancellationToken = default) =>
        Blocking.Run(() => TryAcquireUpgradeableReadLockAsync(timeout, cancellationToken));

    public ValueTask<IDistributedLockUpgradeableHandle> AcquireUpgradeableReadLockAsync(TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => _upgradeable.AcquireAsync(timeout, cancellationToken);

    public ValueTask<IDistributedLockUpgradeableHandle?> TryAcquireUpgradeableReadLockAsync(TimeSpan timeout = default,
        CancellationToken cancellationToken = default) => _upgradeable.TryAcquireAsync(timeout, cancellationToken);
}

/// <summary>Creates the handles of acquired locks.</summary>
internal static class Handles
{
    public static IDistributedSynchronizationHandle Plain(LockHandle held, FormerHolding? former) =>
        new Handle(new PlainHolding(held), former);

    public static IDistributedLockUpgradeableHandle Upgradeable(LockHandle held, FormerHolding? former) =>
        new UpgradeableHandle(new UpgradeableHolding(held), former);
}

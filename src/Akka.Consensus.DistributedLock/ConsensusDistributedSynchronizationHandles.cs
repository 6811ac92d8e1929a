using Akka.Consensus.Core.Locks;
using Medallion.Threading;

namespace Akka.Consensus.DistributedLock;

/// <summary>Features of the handles that the DistributedLock interfaces do not have.</summary>
public static class ConsensusDistributedSynchronizationHandles
{
    /// <summary>
    /// Returns the fencing token, which is higher than that of every earlier grant, for the resource to check. After an upgrade it is the
    /// token of the write lock. Of several locks it is the first one's; <see cref="LockHandle.Tokens"/> of <see cref="GetLockHandle"/> has
    /// the others.
    /// </summary>
    /// <exception cref="ArgumentException">The handle was not acquired through a
    /// <see cref="ConsensusDistributedSynchronizationProvider"/>.</exception>
    public static FencingToken GetFencingToken(this IDistributedSynchronizationHandle handle) => Ours(handle).Current.Token;

    /// <summary>
    /// Returns the lock behind the handle: its state, its tokens, and whether the cluster confirms it. Release it by disposing of the
    /// handle. After this call, the finalizer no longer releases a lock whose handle was never disposed of.
    /// </summary>
    /// <exception cref="ArgumentException">The handle was not acquired through a
    /// <see cref="ConsensusDistributedSynchronizationProvider"/>.</exception>
    /// <exception cref="InvalidOperationException">The provider has a
    /// <see cref="ConsensusDistributedSynchronizationOptions.FormerProvider"/>.</exception>
    public static LockHandle GetLockHandle(this IDistributedSynchronizationHandle handle) => Ours(handle).Share();

    private static Handle Ours(IDistributedSynchronizationHandle handle)
    {
        ArgumentNullException.ThrowIfNull(handle);
        return handle as Handle
            ?? throw new ArgumentException(
                $"A {handle.GetType().Name} is not a handle of a {nameof(ConsensusDistributedSynchronizationProvider)}.", nameof(handle));
    }
}

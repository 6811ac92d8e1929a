using Medallion.Threading;

namespace Akka.Consensus.DistributedLock;

/// <summary>How a provider names and holds its locks. Immutable.</summary>
public sealed record ConsensusDistributedSynchronizationOptions
{
    /// <summary>
    /// Whether invalid lock names are rejected. By default they are converted into valid names: see
    /// <see cref="ConsensusDistributedSynchronizationProvider.GetSafeName"/>.
    /// </summary>
    public bool ExactNames { get; init; }

    /// <summary>
    /// How all locks are held: the delay after a loss, the maximum hold time, and the value to show. Do not set the mode or the owner: the
    /// called method determines the mode, and each acquire has its own owner.
    /// </summary>
    public LockOptions Hold { get; init; } = new();

    /// <summary>
    /// The provider that the application has used so far. Each acquire then takes its lock too, so that it excludes both the replicas that
    /// use only that provider and those that use only this one. Set it for one release, and remove it when no earlier one runs.
    /// </summary>
    /// <remarks>
    /// Its lock is taken first, within the same timeout. An upgradeable read lock takes its write lock. A kind of lock that it does not
    /// provide throws a <see cref="NotSupportedException"/>. Its own exceptions are passed on, also those of a release.
    /// </remarks>
    public IDistributedLockProvider? FormerProvider { get; init; }
}

using Akka.Consensus.Core.Locks;
using Medallion.Threading;

namespace Akka.Consensus.DistributedLock;

/// <content>Methods that acquire several locks atomically. DistributedLock has extension methods of the same names, which acquire the locks
/// one after the other. Calls on this class, rather than on one of its interfaces, use the methods here. They acquire all locks in one log
/// entry, or none, so they cannot deadlock each other, whatever the order of the names.</content>
public sealed partial class ConsensusDistributedSynchronizationProvider
{
    /// <summary>Acquires several locks atomically.</summary>
    /// <param name="names">1 to 64 names, each only once.</param>
    /// <param name="timeout">How long to wait; null for no limit.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="TimeoutException">Others held one of the locks for the whole timeout.</exception>
    /// <exception cref="ArgumentException">The number of names is not 1 to 64, a name is repeated, or a name is invalid.</exception>
    public ValueTask<IDistributedSynchronizationHandle> AcquireAllLocksAsync(IReadOnlyList<string> names, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => AllLocks(names).AcquireAsync(timeout, cancellationToken);

    /// <summary>Acquires several locks atomically. Blocks.</summary>
    /// <inheritdoc cref="AcquireAllLocksAsync"/>
    public IDistributedSynchronizationHandle AcquireAllLocks(IReadOnlyList<string> names, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => Blocking.Run(() => AcquireAllLocksAsync(names, timeout, cancellationToken));

    /// <summary>
    /// Like <see cref="AcquireAllLocksAsync"/>, but returns null, and acquires nothing, if others still hold one after the timeout.
    /// </summary>
    public ValueTask<IDistributedSynchronizationHandle?> TryAcquireAllLocksAsync(IReadOnlyList<string> names, TimeSpan timeout = default,
        CancellationToken cancellationToken = default) => AllLocks(names).TryAcquireAsync(timeout, cancellationToken);

    /// <summary>
    /// Like <see cref="AcquireAllLocksAsync"/>, but returns null, and acquires nothing, if others still hold one after the timeout. Blocks.
    /// </summary>
    public IDistributedSynchronizationHandle? TryAcquireAllLocks(IReadOnlyList<string> names, TimeSpan timeout = default,
        CancellationToken cancellationToken = default) => Blocking.Run(() => TryAcquireAllLocksAsync(names, timeout, cancellationToken));

    /// <summary>Acquires several read locks atomically.</summary>
    /// <param name="names">1 to 64 names. Repeated names count once.</param>
    /// <param name="timeout">How long to wait; null for no limit.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="TimeoutException">Others held one of the locks for the whole timeout.</exception>
    /// <exception cref="ArgumentException">The number of names is not 1 to 64, or a name is invalid.</exception>
    public ValueTask<IDistributedSynchronizationHandle> AcquireAllReadLocksAsync(IReadOnlyList<string> names, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => AllReadLocks(names).AcquireAsync(timeout, cancellationToken);

    /// <summary>Acquires several read locks atomically. Blocks.</summary>
    /// <inheritdoc cref="AcquireAllReadLocksAsync"/>
    public IDistributedSynchronizationHandle AcquireAllReadLocks(IReadOnlyList<string> names, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => Blocking.Run(() => AcquireAllReadLocksAsync(names, timeout, cancellationToken));

    /// <summary>
    /// Like <see cref="AcquireAllReadLocksAsync"/>, but returns null, and acquires nothing, if others still hold one after the timeout.
    /// </summary>
    public ValueTask<IDistributedSynchronizationHandle?> TryAcquireAllReadLocksAsync(IReadOnlyList<string> names,
        TimeSpan timeout = default,
        CancellationToken cancellationToken = default) => AllReadLocks(names).TryAcquireAsync(timeout, cancellationToken);

    /// <summary>
    /// Like <see cref="AcquireAllReadLocksAsync"/>, but returns null, and acquires nothing, if others still hold one after the timeout.
    /// Blocks.
    /// </summary>
    public IDistributedSynchronizationHandle? TryAcquireAllReadLocks(IReadOnlyList<string> names, TimeSpan timeout = default,
        CancellationToken cancellationToken = default) =>
            Blocking.Run(() => TryAcquireAllReadLocksAsync(names, timeout, cancellationToken));

    /// <summary>Acquires several write locks atomically.</summary>
    /// <param name="names">1 to 64 names, each only once.</param>
    /// <param name="timeout">How long to wait; null for no limit.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="TimeoutException">Others held one of the locks for the whole timeout.</exception>
    /// <exception cref="ArgumentException">The number of names is not 1 to 64, a name is repeated, or a name is invalid.</exception>
    public ValueTask<IDistributedSynchronizationHandle> AcquireAllWriteLocksAsync(IReadOnlyList<string> names, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => AllWriteLocks(names).AcquireAsync(timeout, cancellationToken);

    /// <summary>Acquires several write locks atomically. Blocks.</summary>
    /// <inheritdoc cref="AcquireAllWriteLocksAsync"/>
    public IDistributedSynchronizationHandle AcquireAllWriteLocks(IReadOnlyList<string> names, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => Blocking.Run(() => AcquireAllWriteLocksAsync(names, timeout, cancellationToken));

    /// <summary>
    /// Like <see cref="AcquireAllWriteLocksAsync"/>, but returns null, and acquires nothing, if others still hold one after the timeout.
    /// </summary>
    public ValueTask<IDistributedSynchronizationHandle?> TryAcquireAllWriteLocksAsync(IReadOnlyList<string> names,
        TimeSpan timeout = default,
        CancellationToken cancellationToken = default) => AllWriteLocks(names).TryAcquireAsync(timeout, cancellationToken);

    /// <summary>
    /// Like <see cref="AcquireAllWriteLocksAsync"/>, but returns null, and acquires nothing, if others still hold one after the timeout.
    /// Blocks.
    /// </summary>
    public IDistributedSynchronizationHandle? TryAcquireAllWriteLocks(IReadOnlyList<string> names, TimeSpan timeout = default,
        CancellationToken cancellationToken = default) =>
            Blocking.Run(() => TryAcquireAllWriteLocksAsync(names, timeout, cancellationToken));

    /// <summary>Acquires one permit of each of several semaphores atomically.</summary>
    /// <param name="names">1 to 64 names. A repeated name takes a further permit of that semaphore.</param>
    /// <param name="maxCount">The number of permits of each semaphore.</param>
    /// <param name="timeout">How long to wait; null for no limit.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="TimeoutException">Others held the permits for the whole timeout.</exception>
    /// <exception cref="ArgumentException">The number of names is not 1 to 64, a name is invalid, or a name is repeated more often than its
    /// semaphore has permits.</exception>
    public ValueTask<IDistributedSynchronizationHandle> AcquireAllSemaphoresAsync(IReadOnlyList<string> names, int maxCount,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) => AllSemaphores(names, maxCount).AcquireAsync(timeout, cancellationToken);

    /// <summary>Acquires one permit of each of several semaphores atomically. Blocks.</summary>
    /// <inheritdoc cref="AcquireAllSemaphoresAsync"/>
    public IDistributedSynchronizationHandle AcquireAllSemaphores(IReadOnlyList<string> names, int maxCount, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default) =>
            Blocking.Run(() => AcquireAllSemaphoresAsync(names, maxCount, timeout, cancellationToken));

    /// <summary>
    /// Like <see cref="AcquireAllSemaphoresAsync"/>, but returns null, and acquires nothing, if a permit is still missing after the
    /// timeout.
    /// </summary>
    public ValueTask<IDistributedSynchronizationHandle?> TryAcquireAllSemaphoresAsync(IReadOnlyList<string> names, int maxCount,
        TimeSpan timeout = default,
        CancellationToken cancellationToken = default) => AllSemaphores(names, maxCount).TryAcquireAsync(timeout, cancellationToken);

    /// <summary>
    /// Like <see cref="AcquireAllSemaphoresAsync"/>, but returns null, and acquires nothing, if a permit is still missing after the
    /// timeout. Blocks.
    /// </summary>
    public IDistributedSynchronizationHandle? TryAcquireAllSemaphores(IReadOnlyList<string> names, int maxCount, TimeSpan timeout = default,
        CancellationToken cancellationToken = default) =>
            Blocking.Run(() => TryAcquireAllSemaphoresAsync(names, maxCount, timeout, cancellationToken));

    private Acquisition<IDistributedSynchronizationHandle> AllLocks(IReadOnlyList<string> names) =>
        AllOf(InMode(names, LockMode.Exclusive), _former.Locks(names));

    private Acquisition<IDistributedSynchronizationHandle> AllReadLocks(IReadOnlyList<string> names) =>
        AllOf(InMode(names, LockMode.Shared), _former.ReadLocks(names));

    private Acquisition<IDistributedSynchronizationHandle> AllWriteLocks(IReadOnlyList<string> names) =>
        AllOf(InMode(names, LockMode.Exclusive), _former.WriteLocks(names));

    private IEnumerable<LockDemand> InMode(IReadOnlyList<string> names, LockMode mode)
    {
        var safe = NamesOf(names);
        var each = mode == LockMode.Shared ? safe.Distinct(StringComparer.Ordinal) : safe;
        return each.Select(name => new LockDemand(name, mode));
    }

    private Acquisition<IDistributedSynchronizationHandle> AllSemaphores(IReadOnlyList<string> names, int maxCount)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maxCount, 1);
        return AllOf(NamesOf(names).CountBy(name => name, StringComparer.Ordinal)
            .Select(asked => new LockDemand(asked.Key, LockMode.Permits) { Count = asked.Value, Permits = maxCount }),
            _former.Semaphores(maxCount, names));
    }

    private Acquisition<IDistributedSynchronizationHandle> AllOf(IEnumerable<LockDemand> demands, FormerLock[] former) =>
        new(_locks.GetAll(demands, _options.Hold), Handles.Plain, former);

    private List<string> NamesOf(IReadOnlyList<string> names)
    {
        ArgumentNullException.ThrowIfNull(names);
        return names.Contains(null!) ? throw new ArgumentException(
            "The names must not contain null.", nameof(names)) : [.. names.Select(NameOf)];
    }
}

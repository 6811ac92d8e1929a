using Akka.Actor;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Names;
using Medallion.Threading;

namespace Akka.Consensus.DistributedLock;

/// <summary>
/// The replicated locks of a cluster, through the interfaces of DistributedLock. Thread-safe; one instance per ActorSystem is enough.
/// </summary>
/// <remarks>
/// <para>A lock and the write lock of a reader-writer lock are the same lock if they have the same name. A semaphore needs its own
/// name.</para>
/// <para>
/// If the cluster does not answer, all methods, including <c>TryAcquire</c>, throw a <see cref="ConsensusUnavailableException"/>. Null, or
/// a plain <see cref="TimeoutException"/>, always means that another owner holds the lock.
/// </para>
/// <para>
/// The blocking methods throw an <see cref="InvalidOperationException"/> on a thread that is processing an actor's message. <c>Dispose</c>
/// of a handle is allowed there, and does not wait.
/// </para>
/// </remarks>
public sealed partial class ConsensusDistributedSynchronizationProvider
    : IDistributedLockProvider, IDistributedUpgradeableReaderWriterLockProvider, IDistributedSemaphoreProvider
{
    private readonly IReplicatedLocks _locks;
    private readonly ConsensusDistributedSynchronizationOptions _options;
    private readonly FormerProvider _former;

    /// <summary>Creates a provider for an ActorSystem.</summary>
    /// <param name="system">A member of the cluster, or an ActorSystem with <c>akka.consensus.client.contact-points</c>.</param>
    /// <param name="options">How to name and hold locks; null for the defaults.</param>
    /// <exception cref="ArgumentException">The options set a mode or an owner.</exception>
    /// <exception cref="ConsensusConfigurationException">A setting below <c>akka.consensus</c> is invalid.</exception>
    public ConsensusDistributedSynchronizationProvider(ActorSystem system, ConsensusDistributedSynchronizationOptions? options = null)
        : this(ReplicatedLocks.Get(system), options)
    {
    }

    /// <summary>Creates a provider for existing locks.</summary>
    /// <param name="locks">The locks.</param>
    /// <param name="options">How to name and hold locks; null for the defaults.</param>
    /// <exception cref="ArgumentException">The options set a mode or an owner.</exception>
    public ConsensusDistributedSynchronizationProvider(IReplicatedLocks locks, ConsensusDistributedSynchronizationOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(locks);
        _locks = locks;
        _options = options ?? new ConsensusDistributedSynchronizationOptions();
        _former = new FormerProvider(_options.FormerProvider);
        if (_options.Hold is not { Owner: null, Mode: LockMode.Exclusive })
            throw new ArgumentException("The options must not set an owner or a mode. "
                + "Each acquire has its own owner, and the called method sets the mode.", nameof(options));
    }

    /// <summary>
    /// Converts any text into the name of a lock: the text itself if it is 1 to 512 bytes of UTF-8 and not reserved for a lease; otherwise
    /// its beginning, followed by a hash of the whole text. Case-sensitive.
    /// </summary>
    public static string GetSafeName(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return SafeName.Of(name);
    }

    /// <summary>Returns an exclusive lock. Not reentrant: each acquire excludes every other.</summary>
    /// <param name="name">Any text, unless the options require exact names.</param>
    /// <exception cref="ArgumentException">The options require exact names, and this one is invalid.</exception>
    public IDistributedLock CreateLock(string name) => new ExclusiveLock(_locks.Get(NameOf(name), _options.Hold), _former.Locks(name));

    /// <summary>Returns a lock that has either many readers or one writer. New readers do not overtake a waiting writer.</summary>
    /// <inheritdoc cref="CreateLock"/>
    public IDistributedReaderWriterLock CreateReaderWriterLock(string name) => CreateUpgradeableReaderWriterLock(name);

    /// <summary>
    /// Like <see cref="CreateReaderWriterLock"/>, but one reader at a time can hold an upgradeable lock, and upgrade it to write.
    /// </summary>
    /// <inheritdoc cref="CreateLock"/>
    public IDistributedUpgradeableReaderWriterLock CreateUpgradeableReaderWriterLock(string name)
    {
        var safe = NameOf(name);
        return new ReaderWriterLock(mode => _locks.Get(safe, _options.Hold with { Mode = mode }),
            _former.ReadLocks(name), _former.WriteLocks(name));
    }

    /// <summary>Returns a semaphore with <paramref name="maxCount"/> permits. Each acquire takes one.</summary>
    /// <param name="name">Any text, unless the options require exact names. Not the name of a lock.</param>
    /// <param name="maxCount">At least 1. If the semaphore is in use with another number, an acquire throws an
    /// <see cref="InvalidOperationException"/>.</param>
    /// <exception cref="ArgumentException">The options require exact names, and this one is invalid.</exception>
    public IDistributedSemaphore CreateSemaphore(string name, int maxCount)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maxCount, 1);
        return new Semaphore(_locks.GetSemaphore(NameOf(name), maxCount, options: _options.Hold), maxCount,
            _former.Semaphores(maxCount, name));
    }

    private string NameOf(string name) => _options.ExactNames ? name : GetSafeName(name);
}

using Akka.Actor;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Locks;

namespace Akka.Consensus;

/// <summary>The replicated locks of one group. Thread-safe; one instance per ActorSystem.</summary>
/// <remarks>
/// Timeouts: null is the default of the method. <see cref="Timeout.InfiniteTimeSpan"/> is no limit. Zero does not wait for lock holders,
/// but still waits for the cluster's answer, up to <c>request-timeout</c>. Other negative timeouts throw
/// <see cref="ArgumentOutOfRangeException"/>, and no request is sent. After the ActorSystem has terminated, every request throws
/// <see cref="ObjectDisposedException"/>.
/// </remarks>
public interface IReplicatedLocks
{
    /// <summary>The present state of this process's session with the cluster. Sends no request.</summary>
    SessionState Session { get; }

    /// <summary>
    /// What this process has seen so far, through this interface or <see cref="IReplicatedStateMachines"/>. Another process that gets this
    /// token can read with <see cref="Consistency.Causal"/>. Sends no request.
    /// </summary>
    CausalToken Seen { get; }

    /// <summary>Returns the lock of this name. This costs nothing: a lock exists only while it has a holder or a waiter.</summary>
    /// <param name="name">1 to 512 bytes of UTF-8. The same name is the same lock, whatever the options.</param>
    /// <param name="options">How to hold the lock; null for exclusive mode without a time limit.</param>
    /// <exception cref="ArgumentException">The name is empty, longer than 512 bytes of UTF-8, or reserved; or an option is
    /// invalid.</exception>
    IReplicatedLock Get(string name, LockOptions? options = null);

    /// <summary>Returns a semaphore. Its owners together hold at most <paramref name="permits"/> permits.</summary>
    /// <param name="name">1 to 512 bytes of UTF-8. While the semaphore is in use, no lock can have this name.</param>
    /// <param name="permits">The total number of permits. The first acquire sets it. While the semaphore is in use, an acquire with another
    /// number fails.</param>
    /// <param name="count">How many permits each acquire takes, all or none.</param>
    /// <param name="options">How to hold the permits. The mode is ignored.</param>
    /// <exception cref="ArgumentException">The name is invalid, a number is less than 1, or <paramref name="count"/> exceeds
    /// <paramref name="permits"/>.</exception>
    IReplicatedLock GetSemaphore(string name, int permits, int count = 1, LockOptions? options = null);

    /// <summary>
    /// Combines several locks into one. An acquire takes all of them atomically, in one log entry, or none. Owners that acquire several
    /// locks in this way cannot deadlock each other, whatever the order of the names.
    /// </summary>
    /// <param name="demands">1 to 64 locks, each with its mode. Each name once.</param>
    /// <param name="options">How to hold the locks. The mode is ignored.</param>
    /// <exception cref="ArgumentException">A name or mode is invalid, a name is repeated, or the number of locks is not 1 to
    /// 64.</exception>
    IReplicatedLock GetAll(IEnumerable<LockDemand> demands, LockOptions? options = null);

    /// <summary>
    /// Returns an election: campaign, observe, resign, hand over. This costs nothing: an election exists only while it has a leader or a
    /// candidate.
    /// </summary>
    /// <param name="name">1 to 488 bytes of UTF-8. Elections and locks have separate names.</param>
    /// <exception cref="ArgumentException">The name is empty, or too long.</exception>
    IElection GetElection(string name);

    /// <summary>The actor through which actors of this ActorSystem use locks. Its messages are those of <see cref="LockBroker"/>.</summary>
    IActorRef Broker { get; }

    /// <summary>Lists the locks that are held now, in the order of their names.</summary>
    /// <remarks>
    /// A long list is read in pages. Each page is consistent, but two pages may show different moments. A lock that is held throughout is
    /// listed exactly once. To know several locks at the same moment, acquire them together: <see cref="GetAll"/>.
    /// </remarks>
    /// <param name="name">Only the lock of this name; null for all.</param>
    /// <param name="consistency">How old the answer may be. The default is <see cref="Consistency.Linearizable"/>: up to date.</param>
    /// <param name="timeout">How long to wait for the answer; null for the configured <c>request-timeout</c>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="ConsensusUnavailableException">No answer arrived in time.</exception>
    /// <exception cref="ConsensusOverloadedException">The maximum number of this process's queries is in progress.</exception>
    Task<IReadOnlyList<LockStatus>> ListAsync(string? name = null, Consistency consistency = default,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Returns the holders and the waiters of a lock, in order (a linearizable read). If there are many, only the first are listed.
    /// </summary>
    /// <exception cref="ConsensusUnavailableException">No answer arrived in time.</exception>
    Task<LockDetails> DescribeAsync(string name, TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Lists the open sessions, oldest first. Each process that has used a lock has one. After a crash it stays open for its time to live.
    /// A long list is read in pages, as in <see cref="ListAsync"/>.
    /// </summary>
    /// <exception cref="ConsensusUnavailableException">No answer arrived in time.</exception>
    Task<IReadOnlyList<SessionStatus>> ListSessionsAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Returns one page of the events of all locks and sessions, or of one lock, as far as the answering node remembers them.
    /// </summary>
    /// <param name="after">Only events after this position; null for all that the node remembers.</param>
    /// <param name="name">Only events of this lock; null for all.</param>
    /// <param name="consistency">How old the answer may be. The default is <see cref="Consistency.Linearizable"/>: up to date.</param>
    /// <param name="timeout">How long to wait for the answer; null for the configured <c>request-timeout</c>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="ConsensusUnavailableException">No answer arrived in time.</exception>
    Task<EventPage> ListEventsAsync(EventPosition? after = null, string? name = null, Consistency consistency = default,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <summary>Returns the outcome of a request for which no answer arrived (a linearizable read).</summary>
    /// <exception cref="ConsensusUnavailableException">No answer arrived in time.</exception>
    Task<RequestOutcome> ResolveAsync(RequestId request, TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Revokes a lock from the owner that holds it with this token. The handle becomes lost, and names who revoked it, as soon as the
    /// owner's process learns of it. Until then that process still considers the lock held, and only fencing tokens protect the resource.
    /// If the lock was acquired with a <see cref="LockOptions.Delay"/>, it is not granted until the delay has passed. Only
    /// <see cref="EndDelayAsync"/> shortens that.
    /// </summary>
    /// <param name="name">The lock.</param>
    /// <param name="token">The token of the holder: see <see cref="DescribeAsync"/>. A call that arrives late does not affect a later
    /// holder.</param>
    /// <param name="by">Who revokes the lock, for the holder and the event history: at most 1024 characters.</param>
    /// <param name="timeout">How long to wait for the answer; null for the configured <c>request-timeout</c>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>False if the lock was not held with that token.</returns>
    /// <exception cref="ConsensusUnavailableException">No answer arrived in time. The lock may have been revoked. It is safe to call
    /// again.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The token is negative, or larger than any token.</exception>
    Task<bool> ForceReleaseAsync(string name, FencingToken token, string by, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default);

    /// <summary>
    /// Ends the <see cref="LockOptions.Delay"/> of a lost grant, so that the next waiter gets the lock. If the former holder is still
    /// working, only fencing tokens protect the resource.
    /// </summary>
    /// <param name="name">The lock.</param>
    /// <param name="token">The token of the lost grant: see <see cref="DescribeAsync"/>.</param>
    /// <param name="by">Who ends the delay, for the event history: at most 1024 characters.</param>
    /// <param name="timeout">How long to wait for the answer; null for the configured <c>request-timeout</c>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>False if no delay was in effect for that token.</returns>
    /// <exception cref="ConsensusUnavailableException">No answer arrived in time. The delay may have ended.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The token is negative, or larger than any token.</exception>
    Task<bool> EndDelayAsync(string name, FencingToken token, string by, TimeSpan? timeout = null,
        CancellationToken cancellationToken = default);

    /// <summary>
    /// Closes a session and releases all that it holds or waits for. Use it for a session that takes up room, or whose process is
    /// unreachable. The process learns of it, and who did it. Until then it still considers its locks held, and only fencing tokens protect
    /// the resources. Its next request opens a new session.
    /// </summary>
    /// <param name="session">The session: see <see cref="ListSessionsAsync"/>.</param>
    /// <param name="by">Who closes the session, for the client and the event history: at most 1024 characters.</param>
    /// <param name="timeout">How long to wait for the answer; null for the configured <c>request-timeout</c>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>False if the session was not open.</returns>
    /// <exception cref="ConsensusUnavailableException">No answer arrived in time. The session may have been closed.</exception>
    /// <exception cref="ArgumentOutOfRangeException">The number is negative, or larger than that of any session.</exception>
    Task<bool> EndSessionAsync(long session, string by, TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <summary>Returns the leader, and what the answering node knows of the other voters.</summary>
    /// <exception cref="ConsensusUnavailableException">No node answered in time.</exception>
    /// <exception cref="ConsensusOverloadedException">The maximum number of this process's queries is in progress.</exception>
    Task<GroupStatus> GetStatusAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <summary>
    /// Closes the client's session. First every handle becomes lost, then the cluster frees the session's locks: immediately, or after
    /// their <see cref="LockOptions.Delay"/>. This ActorSystem can acquire no lock afterwards. Waits at most <c>request-timeout</c>.
    /// CoordinatedShutdown closes the session too, after singletons and shards have been handed over.
    /// </summary>
    Task CloseAsync();
}

/// <summary>A lock, a semaphore, or several locks combined. Thread-safe.</summary>
public interface IReplicatedLock
{
    /// <summary>The lock's name; of several locks, the first name.</summary>
    string Name { get; }

    /// <summary>
    /// Waits until the caller holds the lock. Each call is a new owner, unless the options name one, so two tasks of one process exclude
    /// each other. The wait survives an outage and the loss of the client's session, but then continues at a new place in the queue.
    /// </summary>
    /// <param name="timeout">How long to wait while others hold the lock; null for no limit. Even with a short timeout, the cluster has up
    /// to <c>request-timeout</c> to answer whether the lock is free.</param>
    /// <param name="cancellationToken">Stops waiting. If the lock is granted meanwhile, it is released.</param>
    /// <exception cref="TimeoutException">Others held the lock for the whole timeout. Or calls of this process keep timing out in the
    /// lock's queue, and this one would too.</exception>
    /// <exception cref="ConsensusUnavailableException">The cluster did not answer, or was overloaded, for the whole timeout and for at
    /// least <c>request-timeout</c>. Under lasting overload, a call that would time out fails early.</exception>
    /// <exception cref="ConsensusOverloadedException">The maximum number of acquires in progress or of held locks is reached, or the owner
    /// holds this lock too many times.</exception>
    /// <exception cref="OutcomeUnknownException">The timeout was zero, and the client's session was lost before the answer arrived. The
    /// lock is not held.</exception>
    /// <exception cref="DeadlockException">Waiting would cause a deadlock between owners.</exception>
    /// <exception cref="LockLostException">The owner has lost a lock, before the call or while it waited.</exception>
    /// <exception cref="InvalidOperationException">The name is in use for something else: a lock, or a semaphore with another number of
    /// permits.</exception>
    Task<LockHandle> AcquireAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default);

    /// <summary>Acquires the lock if it is free, or becomes free within the timeout.</summary>
    /// <param name="timeout">How long to wait while others hold the lock; zero, the default, does not wait. Even with a short timeout, the
    /// cluster has up to <c>request-timeout</c> to answer whether the lock is free.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>Null if another owner holds the lock. Also if calls of this process keep timing out in the lock's queue, and this one
    /// would too.</returns>
    /// <exception cref="ConsensusUnavailableException">The cluster did not answer, or was overloaded, for the whole timeout and for at
    /// least <c>request-timeout</c>. Under lasting overload, a call that would time out fails early.</exception>
    /// <exception cref="ConsensusOverloadedException">The maximum number of acquires in progress or of held locks is reached, or the owner
    /// holds this lock too many times.</exception>
    /// <exception cref="OutcomeUnknownException">The timeout was zero, and the client's session was lost before the answer arrived. The
    /// lock is not held.</exception>
    /// <exception cref="DeadlockException">Waiting would cause a deadlock between owners.</exception>
    /// <exception cref="LockLostException">The owner has lost a lock, before the call or while it waited.</exception>
    /// <exception cref="InvalidOperationException">The name is in use for something else: a lock, or a semaphore with another number of
    /// permits.</exception>
    Task<LockHandle?> TryAcquireAsync(TimeSpan timeout = default, CancellationToken cancellationToken = default);
}

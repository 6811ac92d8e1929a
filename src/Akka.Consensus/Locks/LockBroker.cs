using Akka.Actor;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;

namespace Akka.Consensus;

/// <summary>
/// The messages between actors and <see cref="IReplicatedLocks.Broker"/>, through which actors use locks. The owner of a lock is the actor
/// that sends <see cref="Acquire"/>. When the actor stops, its locks are released immediately, and its waiting acquires are cancelled. A
/// restart changes nothing.
/// </summary>
/// <remarks>
/// Only for actors of this ActorSystem: an actor elsewhere uses its own system's broker. Do not use Ask: its temporary actor stops after
/// the first reply. An actor holds a lock at most once. A second acquire of the same name gets the same answer as the first, and one
/// release is enough.
/// </remarks>
public static class LockBroker
{
    /// <summary>
    /// Acquires a lock, or several atomically. The answer is <see cref="Granted"/>, <see cref="Denied"/> or <see cref="Failed"/>, preceded
    /// by <see cref="Queued"/> if the actor has to wait. While the lock is held, <see cref="Suspended"/>, <see cref="Resumed"/> and
    /// <see cref="Lost"/> may follow.
    /// </summary>
    public sealed record Acquire : INoSerializationVerificationNeeded
    {
        /// <summary>Acquires one lock.</summary>
        /// <param name="name">1 to 512 bytes of UTF-8.</param>
        /// <param name="options">How to hold the lock; null for exclusive mode without a time limit.</param>
        public Acquire(string name, LockOptions? options = null)
            : this([new LockDemand(name, options?.Mode ?? LockMode.Exclusive)], options)
        {
        }

        /// <summary>Acquires several locks or permits of semaphores, all or none; or permits of one semaphore.</summary>
        /// <param name="demands">1 to 64 locks, each with its mode.</param>
        /// <param name="options">How to hold the locks. The mode is ignored.</param>
        /// <exception cref="ArgumentException">The list is empty, or a name is null.</exception>
        public Acquire(IEnumerable<LockDemand> demands, LockOptions? options = null)
        {
            Demands = [.. demands];
            Options = options ?? LockOptions.Default;
            if (Demands.Count == 0 || Demands.Any(d => d.Name is null))
                throw new ArgumentException("At least one lock is required, and every lock needs a name.", nameof(demands));
        }

        /// <summary>The lock's name. Several locks are released by the first name.</summary>
        public string Name => Demands[0].Name;

        /// <summary>The locks to acquire.</summary>
        public IReadOnlyList<LockDemand> Demands { get; }

        /// <summary>How to hold them.</summary>
        public LockOptions Options { get; }

        /// <summary>How long to wait while others hold the lock. Zero does not wait; null is no limit.</summary>
        public TimeSpan? Timeout { get; init; }
    }

    /// <summary>
    /// Releases the lock, or cancels the wait for it. The answer is <see cref="Released"/>; for a held lock, it comes when the cluster has
    /// confirmed the release. No further message about this acquire follows. Releasing again is not an error.
    /// </summary>
    /// <param name="Name">The lock's name; of several locks, the first name.</param>
    /// <param name="Message">A message to the next holder, if one waits: at most 1024 characters.</param>
    public sealed record Release(string Name, string? Message = null) : INoSerializationVerificationNeeded;

    /// <summary>
    /// Others hold the lock. The position is the actor's place in the queue when it began to wait; 1 is the next in line. Sent again if the
    /// actor waits at a new place after an outage.
    /// </summary>
    public sealed record Queued(string Name, int Position) : INoSerializationVerificationNeeded;

    /// <summary>The actor holds the lock.</summary>
    /// <param name="Name">The lock's name; of several locks, the first name.</param>
    /// <param name="Token">A fencing token, higher than that of every earlier grant; of several locks, the first one's.</param>
    public sealed record Granted(string Name, FencingToken Token) : INoSerializationVerificationNeeded
    {
        /// <summary>The token of each acquired lock, by name.</summary>
        public IReadOnlyDictionary<string, FencingToken> Tokens { get; init; } = new Dictionary<string, FencingToken> { [Name] = Token };

        /// <summary>The message that the previous holder left with its release; null if there is none.</summary>
        public string? Message { get; init; }

        /// <summary>
        /// Cancelled when the lock is lost. The message <see cref="LockBroker.Lost"/> says the same, but may wait in the mailbox.
        /// </summary>
        public CancellationToken LostToken { get; init; }
    }

    /// <summary>Another owner held the lock for the whole timeout.</summary>
    /// <param name="Name">The lock's name.</param>
    /// <param name="Holder">The client that holds it: host, process and a random part. Null if unknown, because the actor waited until the
    /// timeout.</param>
    public sealed record Denied(string Name, string? Holder) : INoSerializationVerificationNeeded;

    /// <summary>
    /// The lock is held, but the cluster has not responded for half the session's time to live: start no new work under the lock.
    /// </summary>
    public sealed record Suspended(string Name, FencingToken Token) : INoSerializationVerificationNeeded;

    /// <summary>The cluster answers again, and the lock is still held.</summary>
    public sealed record Resumed(string Name, FencingToken Token) : INoSerializationVerificationNeeded;

    /// <summary>The lock is lost: another owner may hold it. No release is necessary.</summary>
    /// <param name="Name">The lock's name.</param>
    /// <param name="Token">The token with which it was held.</param>
    /// <param name="Reason">Why it was lost.</param>
    public sealed record Lost(string Name, FencingToken Token, Loss Reason) : INoSerializationVerificationNeeded;

    /// <summary>The actor no longer holds the lock or waits for it.</summary>
    public sealed record Released(string Name) : INoSerializationVerificationNeeded;

    /// <summary>The request failed and changed nothing.</summary>
    /// <param name="Name">The lock's name.</param>
    /// <param name="Reason">The reason, as a sentence.</param>
    public sealed record Failed(string Name, string Reason) : INoSerializationVerificationNeeded
    {
        /// <summary>The exception that <see cref="IReplicatedLock.AcquireAsync"/> would have thrown; null if there is none.</summary>
        public Exception? Cause { get; init; }
    }
}

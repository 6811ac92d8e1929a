using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus;

/// <summary>No quorum, or no node at all, answered in time. No lock is held. It is safe to retry.</summary>
public sealed class ConsensusUnavailableException(string message) : TimeoutException(message);

/// <summary>
/// Too many requests are in progress, in this process or in the whole cluster. The request acquired nothing and is not queued. Retry when
/// others have completed.
/// </summary>
public sealed class ConsensusOverloadedException(string message) : Exception(message)
{
    internal static ConsensusOverloadedException OfQuestions(LockClientSettings client) => new(client.Names.In(
        $"{client.Core.MaxQueries} queries of this process are unanswered. Wait for some to complete, or raise "
        + "akka.consensus.client.max-queries."));
}

/// <summary>No answer arrived before the session was lost or the timeout passed, so the outcome of the request is unknown.</summary>
/// <remarks>
/// The cluster frees the locks of a lost session when the session's time to live has passed. To learn the outcome, pass
/// <see cref="Request"/> to <see cref="IReplicatedLocks.ResolveAsync"/>.
/// </remarks>
public sealed class OutcomeUnknownException(string message, RequestId? request) : Exception(message)
{
    /// <summary>The request; null if it was never sent.</summary>
    public RequestId? Request { get; } = request;
}

/// <summary>
/// The owner has lost a lock. It can acquire no further lock, and its waiting acquires fail, because its work under the lost lock may be
/// inconsistent. Create a new owner.
/// </summary>
public sealed class LockLostException(string message) : Exception(message);

/// <summary>
/// Waiting for the lock would cause a deadlock. The message shows the cycle. Nothing was changed: the caller keeps the locks that it holds.
/// </summary>
public sealed class DeadlockException(string message, string cycle) : Exception(message)
{
    /// <summary>The cycle of owners that wait for each other.</summary>
    public string Cycle { get; } = cycle;
}

/// <summary>The group has refused what an operator asked for. The message says why, and what to do.</summary>
public sealed class OperationRefusedException(string message) : InvalidOperationException(message);

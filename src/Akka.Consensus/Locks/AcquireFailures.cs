using Akka.Consensus.Client;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;

namespace Akka.Consensus.Locks;

/// <summary>Converts a failed acquire into an exception that says why it failed, and what to do.</summary>
internal static class AcquireFailures
{
    /// <summary>Whether the only reason is that another owner holds the lock.</summary>
    public static bool IsHeldByAnother(NotAcquired failure) =>
        failure.Reason is AcquireFailure.Denied or AcquireFailure.TimedOut or AcquireFailure.QueueTooLong;

    public static Exception Of(NotAcquired failure, string name, TimeSpan? timeout, LockClientSettings client,
        CancellationToken cancellationToken) =>
        failure.Reason switch
        {
            AcquireFailure.Unavailable => client.NoResponse($"'{name}' was not acquired. The cluster did not respond, or has no quorum."),
            AcquireFailure.Overloaded => new ConsensusUnavailableException(
                $"'{name}' was not acquired, because the cluster is overloaded. Use a longer timeout, or fewer concurrent clients."),
            AcquireFailure.QueueTooLong => new TimeoutException(
                $"'{name}' was not requested, because more callers of this process wait for it than can get it within the timeout. "
                + "Use a longer timeout, or acquire this lock less often."),
            AcquireFailure.NotPermitted => new UnauthorizedAccessException(
                $"'{name}' was refused, because that lock removes a member of an Akka cluster. Use akka-consensus cluster down, "
                + "with the operator secret."),
            AcquireFailure.TooManyHere => new ConsensusOverloadedException(
                $"'{name}' was not requested: {client.Core.MaxOperations} acquires are pending or held in this process. "
                + client.Names.In("Wait for some to finish, or raise akka.consensus.client.max-operations.")),
            AcquireFailure.TooManyInGroup => new ConsensusOverloadedException($"'{name}' was refused. {LimitTexts.Of(failure.Limit)}"),
            AcquireFailure.TooManySessions =>
                new ConsensusOverloadedException($"'{name}' was not acquired. {LimitTexts.Of(failure.Limit)}"),
            AcquireFailure.TooManyReentries => new ConsensusOverloadedException(
                $"'{name}' was refused, because its owner already holds '{failure.Detail}' {TableLimits.Standard.Reentries} times. "
                + "Release some of those handles first."),
            AcquireFailure.SessionLost => new OutcomeUnknownException(
                failure.Detail is { } by
                    ? $"'{name}' was not acquired, because the client's session was closed by {by}."
                    : $"'{name}' was not acquired, because the client's session expired while it was waiting. "
                      + "The session's locks will be released within its time to live.",
                failure.Unresolved),
            AcquireFailure.Closed => SystemTermination.Failure,
            AcquireFailure.Cancelled => new OperationCanceledException(cancellationToken),
            AcquireFailure.BadName => new ArgumentException($"The cluster refuses the name '{name}'."),
            AcquireFailure.Deadlock => new DeadlockException(
                $"'{name}' was refused, because waiting for it would deadlock: {failure.Detail}.", failure.Detail ?? ""),
            AcquireFailure.Mismatch => new InvalidOperationException(
                $"'{name}' was refused, because {failure.Detail} and is in use. Request it as that kind, or use another name."),
            AcquireFailure.Revoked => new TimeoutException(
                $"'{name}' was force-released by {failure.Detail} before the caller received it."),
            AcquireFailure.OwnerLost => new LockLostException(
                $"'{name}' was not acquired, because its owner has lost a lock. Create a new owner."),
            _ => new TimeoutException(timeout is { Ticks: > 0 } waited
                ? $"'{name}' was held by another owner for {Durations.Text(waited)}." : $"'{name}' is held by another owner."),
        };
}

using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;

namespace Akka.Consensus.Core.Client;

/// <summary>Why an acquire failed.</summary>
internal enum AcquireFailure
{
    /// <summary>Another owner holds the lock, and the caller did not want to wait.</summary>
    Denied,

    /// <summary>Another owner held the lock until the timeout.</summary>
    TimedOut,

    /// <summary>The group did not answer until the timeout.</summary>
    Unavailable,

    /// <summary>The group was overloaded until the timeout, or would have been: see <see cref="AcquireAdmission"/>.</summary>
    Overloaded,

    /// <summary>
    /// This client has reached its limit of pending acquires and held locks: see <see cref="ClientSettings.MaxOperations"/>.
    /// </summary>
    TooManyHere,

    /// <summary>
    /// A limit of the group on held and awaited locks is reached, for this client or for all clients: see <see cref="TableLimits"/>.
    /// </summary>
    TooManyInGroup,

    /// <summary>Until the timeout the group had no room for another session of this client: see <see cref="TableLimits"/>.</summary>
    TooManySessions,

    /// <summary>The caller cancelled the acquire.</summary>
    Cancelled,

    /// <summary>The session ended before the lock was granted.</summary>
    SessionLost,

    /// <summary>The client has been closed.</summary>
    Closed,

    /// <summary>The group refused the lock's name.</summary>
    BadName,

    /// <summary>Waiting would cause a deadlock.</summary>
    Deadlock,

    /// <summary>The name is in use for another kind: a lock, or a semaphore with a different number of permits.</summary>
    Mismatch,

    /// <summary>The owner has acquired the lock as often as allowed: see <see cref="TableLimits.Reentries"/>.</summary>
    TooManyReentries,

    /// <summary>An operator revoked this lock, or another lock of the same owner, before the caller learned of the grant.</summary>
    Revoked,

    /// <summary>Only operators may make this request.</summary>
    NotPermitted,

    /// <summary>The owner has lost another lock, so it gets no further ones.</summary>
    OwnerLost,

    /// <summary>Other waiters of this client would have had the lock until the timeout: see <see cref="AcquireAdmission"/>.</summary>
    QueueTooLong,
}

/// <summary>Why a lock was lost.</summary>
public enum LossReason
{
    /// <summary>The session has expired or was closed, or may have been.</summary>
    SessionEnded,

    /// <summary>An operator revoked the lock.</summary>
    Revoked,

    /// <summary>The lock was held for the maximum time that its owner had set.</summary>
    HeldTooLong,
}

/// <summary>The lock was granted.</summary>
/// <param name="Operation">The acquire.</param>
/// <param name="Token">The lock's fencing token; for several locks, the token of the first.</param>
/// <param name="Session">The session that holds it.</param>
internal sealed record Acquired(long Operation, FencingToken Token, SessionId Session) : IOutcome
{
    /// <summary>The number of the request in the session.</summary>
    public long Sequence { get; init; }

    /// <summary>The tokens of the other locks, in the order of the request.</summary>
    public IReadOnlyList<FencingToken> Others { get; init; } = [];

    /// <summary>The previous holder's message; null for none.</summary>
    public string? Note { get; init; }
}

/// <summary>The acquire waits in the lock's queue.</summary>
/// <param name="Operation">The acquire.</param>
/// <param name="Position">The position in the queue: 1 is next.</param>
internal sealed record AcquireQueued(long Operation, int Position) : IOutcome;

/// <summary>The acquire will fail at its timeout, and no longer counts towards <see cref="ClientSettings.MaxOperations"/>.</summary>
internal sealed record RefusalPostponed(long Operation) : IOutcome;

/// <summary>The acquire failed. If the lock is granted later, it is released.</summary>
internal sealed record NotAcquired(long Operation, AcquireFailure Reason) : IOutcome
{
    /// <summary>
    /// The lock's holder, the cycle of owners, the operator who revoked the lock or ended the session, or the like; null if the reason says
    /// it all.
    /// </summary>
    public string? Detail { get; init; }

    /// <summary>The group's limit that was reached; null if the failure has another reason.</summary>
    public TableLimit? Limit { get; init; }

    /// <summary>The request whose outcome is unknown; null if the outcome is known.</summary>
    public RequestId? Unresolved { get; init; }
}

/// <summary>An operator's request is done: whether it revoked a lock with the given token, or ended an open session.</summary>
internal sealed record ForceReleaseEnded(long Operation, bool IsDone) : IOutcome;

/// <summary>The caller certainly no longer holds the lock.</summary>
internal sealed record ReleaseConfirmed(long Operation) : IOutcome;

/// <summary>A held lock is lost.</summary>
internal sealed record Lost(long Operation, LossReason Reason) : IOutcome
{
    /// <summary>The operator who revoked the lock or ended the session; null if it was not an operator.</summary>
    public string? By { get; init; }
}

/// <summary>The client is closed and has no session.</summary>
/// <param name="IsConfirmed">False if the group may still keep a session that has expired by the client's clock.</param>
internal sealed record Closed(bool IsConfirmed) : IOutcome;

/// <summary>A query was answered.</summary>
internal sealed record Answered(long Query, IQueryAnswer Answer) : IOutcome;

/// <summary>A query was not sent because too many are unanswered: see <see cref="ClientSettings.MaxQueries"/>.</summary>
internal sealed record NotAsked(long Query) : IOutcome;

/// <summary>A query was not answered in time, or was cancelled.</summary>
internal sealed record Unanswered(long Query) : IOutcome;

/// <summary>A command to a state machine of the application was answered.</summary>
/// <param name="Operation">The command.</param>
/// <param name="Answer">A <see cref="CommandResult"/>, a <see cref="CommandFailed"/> or a <see cref="NoSuchStateMachine"/>.</param>
internal sealed record CommandAnswered(long Operation, Answer Answer) : IOutcome;

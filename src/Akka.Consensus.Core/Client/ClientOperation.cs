using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Client;

/// <summary>The state of an operation, as the client sees it.</summary>
internal enum OperationState
{
    /// <summary>Not sent: no session is open, or it waits for its turn.</summary>
    New,

    /// <summary>Sent, not answered.</summary>
    Asked,

    /// <summary>In the lock's queue.</summary>
    Waiting,

    /// <summary>The lock is held.</summary>
    Held,

    /// <summary>The release was sent, not answered.</summary>
    Releasing,
}

/// <summary>One acquire, from the call to the release; or another request, such as a revocation, from the call to the answer.</summary>
/// <param name="id">The caller's number for it.</param>
/// <param name="body">The request.</param>
/// <param name="deadline">When the caller stops waiting in the queue; null for never.</param>
/// <param name="answerBy">Until when the caller waits for the first answer, even after the deadline.</param>
internal sealed class ClientOperation(long id, Request body, TimeSpan? deadline, TimeSpan answerBy)
{
    private TimeSpan? _holdUntil;

    public long Id { get; } = id;

    public Request Body { get; } = body;

    /// <summary>When the caller stops waiting in the queue; null for never.</summary>
    public TimeSpan? Deadline { get; } = deadline;

    /// <summary>The lock's name; empty if the request is not about a lock.</summary>
    public string Name => Body is LockRequest about ? about.Name : "";

    /// <summary>The number of the owner, which may have other acquires; 0 for an owner of its own.</summary>
    public long OwnerId { get; init; }

    /// <summary>The caller's timeouts.</summary>
    public AcquireTerms Terms { get; init; }

    public OperationState State { get; set; }

    /// <summary>The number of the acquire in the session.</summary>
    public long Sequence { get; set; }

    /// <summary>The numbers of all its requests: the acquire, its cancellation, the release.</summary>
    public List<long> Requests { get; } = [];

    public FencingToken Token { get; private set; }

    /// <summary>Whether the caller was told that the acquire failed.</summary>
    public bool IsAbandoned { get; set; }

    /// <summary>When a command for a state machine got its number.</summary>
    public TimeSpan AskedAt { get; set; }

    /// <summary>Set while an acquire waits for its first answer, if a session was open at its call.</summary>
    public QueuePace.Ticket? SessionTicket { get; set; }

    /// <summary>Set while the caller waits in the lock's queue, or is on its way there behind others of this client.</summary>
    public QueuePace.Ticket? LockTicket { get; set; }

    /// <summary>Whether the lock was lost before it was released.</summary>
    public bool IsLost { get; set; }

    /// <summary>Whether the acquire was sent, and neither granted nor refused.</summary>
    public bool IsUndecided => State is OperationState.Asked or OperationState.Waiting;

    /// <summary>Whether the granted lock has a maximum hold time.</summary>
    public bool HasHoldLimit => _holdUntil is not null;

    /// <summary>Whether the caller's timeout has expired.</summary>
    public bool IsTimedOut(TimeSpan now) => Deadline is { } end && now >= end && !IsAbandoned
        && (State == OperationState.Waiting || (now >= answerBy && State is OperationState.New or OperationState.Asked));

    /// <summary>Whether the lock has reached its maximum hold time.</summary>
    public bool IsPastMaxHold(TimeSpan now) => State == OperationState.Held && now >= _holdUntil;

    /// <summary>The lock was granted.</summary>
    public void Hold(TimeSpan now, FencingToken token)
    {
        State = OperationState.Held;
        Token = token;
        _holdUntil = Terms.EndOfHold(now);
    }
}

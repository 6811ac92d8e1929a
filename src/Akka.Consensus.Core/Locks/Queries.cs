using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Locks;

/// <summary>Asks for the held locks.</summary>
/// <param name="Client">The client that asks.</param>
/// <param name="Id">The number of the query. The answer repeats it.</param>
/// <param name="Name">Only this lock; null for all.</param>
/// <param name="After">Only locks with names after this one. A long answer is split into pages.</param>
/// <param name="IsLinearizable">Whether the answer must include every change completed before the query.</param>
internal sealed record LockQuery(ClientId Client, long Id, string? Name, string After, bool IsLinearizable)
    : Query(Client, Id, IsLinearizable)
{
    /// <summary>
    /// Whether the answer may use <see cref="HeldLock.Like"/>, and have as many locks as fit.
    /// </summary>
    public bool IsCompact { get; init; }

    /// <summary>Whether the answer should have <see cref="LockQueryAnswer.Unheld"/>.</summary>
    public bool WantsUnheld { get; init; }

    /// <summary>The listing ends before the first name that does not begin with this. A node of 2.0 ignores it, and lists more.</summary>
    public string Prefix { get; init; } = "";

    public override bool IsSound => base.IsSound && (Name is null || ResourceName.IsBounded(Name)) && ResourceName.IsBounded(After)
        && ResourceName.IsBounded(Prefix);
}

/// <summary>Asks for the holders and waiters of one lock.</summary>
internal sealed record QueueQuery(ClientId Client, long Id, string Name, bool IsLinearizable) : Query(Client, Id, IsLinearizable)
{
    public override bool IsSound => base.IsSound && ResourceName.IsBounded(Name);
}

/// <summary>Asks for the events that a node remembers.</summary>
/// <param name="Client">The client that asks.</param>
/// <param name="Id">The number of the query. The answer repeats it.</param>
/// <param name="After">Only events after this position; null for all that the node remembers.</param>
/// <param name="Name">Only events of this lock; null for all.</param>
/// <param name="IsLinearizable">Whether the answer must include every change completed before the query.</param>
internal sealed record EventQuery(ClientId Client, long Id, EventPosition? After, string? Name, bool IsLinearizable)
    : Query(Client, Id, IsLinearizable)
{
    /// <summary>Only events whose lock this <see cref="NameFilter"/> passes; null for all.</summary>
    public Value? Filter { get; init; }

    public override bool IsSound => base.IsSound && (Name is null || ResourceName.IsBounded(Name))
        && Filter is not { Bytes.Length: > NameFilter.MaxAcceptedBytes }
        && (After is not { } after || Command.IsInRange(after.Index.Value) && Command.IsInRange(after.Part));
}

/// <summary>Asks for the state of a request. Its session may be another one, or may have ended.</summary>
internal sealed record RequestQuery(ClientId Client, long Id, RequestId Request) : Query(Client, Id, IsLinearizable: true)
{
    public override bool IsSound => base.IsSound && Command.IsInRange(Request.Session.Value) && Command.IsInRange(Request.Sequence);
}

/// <summary>A held lock.</summary>
/// <param name="Name">The lock.</param>
/// <param name="Token">The token of the first holder.</param>
/// <param name="Session">The session of the first holder.</param>
/// <param name="Holder">The client of that session.</param>
/// <param name="Waiting">The number of waiters.</param>
internal sealed record HeldLock(string Name, FencingToken Token, SessionId Session, string Holder, int Waiting)
{
    /// <summary>The mode in which the first holder holds it.</summary>
    public LockMode Mode { get; init; }

    /// <summary>How many requests hold it.</summary>
    public int Holders { get; init; } = 1;

    /// <summary>The permits of a semaphore; 0 for a lock.</summary>
    public int Permits { get; init; }

    /// <summary>The value that the first holder published.</summary>
    public string? Value { get; init; }

    /// <summary>The caller of the first holder, if this node knows it. It is not replicated state.</summary>
    public Caller? Caller { get; init; }

    /// <summary>
    /// The position, from 1, of an earlier lock in the answer that differs only in its name and token; 0 for none. Only those two are sent.
    /// </summary>
    public int Like { get; init; }
}

/// <summary>The answer to <see cref="LockQuery"/>.</summary>
/// <param name="Id">The number of the query.</param>
/// <param name="Locks">The locks, ordered by name.</param>
/// <param name="IsComplete">False if there may be more.</param>
internal sealed record LockQueryAnswer(long Id, IReadOnlyList<HeldLock> Locks, bool IsComplete) : ReplicaAnswer, IQueryAnswer
{
    /// <summary>The answer contains all held locks up to this name. The next query starts after it.</summary>
    public string UpTo { get; init; } = "";

    /// <summary>The locks in the same range that are in use, but have no holder.</summary>
    public IReadOnlyList<UnheldLock> Unheld { get; init; } = [];
}

/// <summary>A lock without a holder that has a lock delay, or waiters that also wait for another lock.</summary>
internal sealed record UnheldLock(string Name, int Waiting, bool IsDelayed);

/// <summary>A holder of a lock, or a waiter.</summary>
/// <param name="Claim">The claim. Its time is meaningful only on the answering node: use <paramref name="Age"/>.</param>
/// <param name="Client">The client of its session.</param>
/// <param name="Age">How long it has held or waited; null if the answering node does not know.</param>
internal sealed record Claimant(ClaimView Claim, string Client, TimeSpan? Age)
{
    /// <summary>Who asked; null if the answering node does not know.</summary>
    public Caller? Caller { get; init; }

    /// <summary>Without an <see cref="Age"/>, how long the answering node has known of it.</summary>
    public TimeSpan? MinimumAge { get; init; }

    /// <summary>The lock delay that it has asked for.</summary>
    public TimeSpan Delay { get; init; }

    /// <summary>Its largest size in a message, in bytes.</summary>
    public int Size => WireSize.Of(Delay > TimeSpan.Zero ? 8 : 7, Client, Claim.Value) + (Caller?.Size ?? 0);
}

/// <summary>The answer to <see cref="QueueQuery"/>.</summary>
/// <param name="Id">The number of the query.</param>
/// <param name="Name">The lock.</param>
/// <param name="Permits">The permits of a semaphore; 0 for a lock.</param>
/// <param name="Holders">The holders, in the order of their grants. If there are many, only the first.</param>
/// <param name="Waiters">The waiters, in the order of the queue. If there are many, only the first.</param>
/// <param name="Waiting">The total number of waiters.</param>
internal sealed record QueueQueryAnswer(long Id, string Name, int Permits, IReadOnlyList<Claimant> Holders, IReadOnlyList<Claimant> Waiters,
    int Waiting)
    : ReplicaAnswer, IQueryAnswer
{
    /// <summary>The total number of holders.</summary>
    public int Holding { get; init; }

    /// <summary>The lock delays, oldest grant first. If there are many, only the first.</summary>
    public IReadOnlyList<KeptBack> KeptBack { get; init; } = [];
}

/// <summary>A lock delay.</summary>
/// <param name="Token">The token of the grant that was lost.</param>
/// <param name="Client">The client that lost it.</param>
/// <param name="Duration">How long the delay lasts after the loss.</param>
internal sealed record KeptBack(FencingToken Token, string Client, TimeSpan Duration)
{
    /// <summary>How much of it is left; null if the answering node does not know.</summary>
    public TimeSpan? Remaining { get; init; }
}

/// <summary>The answer to <see cref="EventQuery"/>.</summary>
/// <param name="Id">The number of the query.</param>
/// <param name="Since">The node remembers every event after this position, and none before.</param>
/// <param name="UpTo">The answer contains all requested events up to this position. The next query starts after it.</param>
/// <param name="Events">The events, in log order.</param>
/// <param name="IsComplete">False if there may be more.</param>
internal sealed record EventQueryAnswer(long Id, EventPosition Since, EventPosition UpTo, IReadOnlyList<LockEvent> Events, bool IsComplete)
    : ReplicaAnswer, IQueryAnswer
{
    /// <summary>For each event, how long ago the node applied it; null if it was catching up.</summary>
    public IReadOnlyList<TimeSpan?> Ages { get; init; } = [];
}

/// <summary>The answer to <see cref="RequestQuery"/>.</summary>
/// <param name="Id">The number of the query.</param>
/// <param name="State">The state of the request.</param>
/// <param name="Token">Its token; null if it holds no lock.</param>
/// <param name="IsSessionOpen">Whether its session is open. A request of an ended session never holds a lock again.</param>
/// <param name="WasGranted">The token that it was granted; null if the answering node remembers no grant.</param>
/// <param name="IsRemembered">Whether no <paramref name="WasGranted"/> means that the request was never granted. That is so if the node
/// remembers all events since the session was opened, or remembers that the request was withdrawn while it waited.</param>
internal sealed record RequestQueryAnswer(long Id, RequestState State, FencingToken? Token, bool IsSessionOpen, FencingToken? WasGranted,
    bool IsRemembered)
    : ReplicaAnswer, IQueryAnswer;

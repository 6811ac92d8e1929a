using System.Collections.ObjectModel;
using System.Text.Json.Serialization;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Locks;

/// <summary>The status of a held lock.</summary>
/// <param name="Name">The lock's name.</param>
/// <param name="Token">The token of the present grant.</param>
/// <param name="Session">The session that holds it.</param>
/// <param name="Holder">The client of that session: host, process and a random part.</param>
/// <param name="Waiting">The number of waiting requests.</param>
public sealed record LockStatus(string Name, FencingToken Token, long Session, string Holder, int Waiting)
{
    /// <summary>The mode in which the first holder has it.</summary>
    public LockMode Mode { get; init; }

    /// <summary>The number of holders.</summary>
    public int Holders { get; init; } = 1;

    /// <summary>The total permits of a semaphore; 0 for a lock.</summary>
    public int Permits { get; init; }

    /// <summary>The <see cref="LockOptions.Value"/> of the holder.</summary>
    public string? Value { get; init; }

    /// <summary>The <see cref="LockOptions.Label"/> of the first holder; null if the responding node knows none.</summary>
    public string? Label { get; init; }

    /// <summary>The node of the first holder; null if the responding node knows none.</summary>
    public string? Node { get; init; }
}

/// <summary>The holders and the waiters of a lock.</summary>
/// <param name="Name">The lock's name.</param>
/// <param name="Permits">The total permits of a semaphore; 0 for a lock.</param>
/// <param name="Holders">The holders in the order of their grants: at most 128, fewer if their values are long. Empty if the lock is not
/// held.</param>
/// <param name="Waiters">The waiters in the order of the queue: at most 128, fewer if their values are long.</param>
/// <param name="Waiting">The total number of waiters.</param>
public sealed record LockDetails(string Name, int Permits, IReadOnlyList<ClaimStatus> Holders, IReadOnlyList<ClaimStatus> Waiters,
    int Waiting)
{
    /// <summary>The total number of holders.</summary>
    public int Holding { get; init; }

    /// <summary>The losses whose delay keeps the lock unavailable, oldest grant first: at most 128. Empty if there are none.</summary>
    public IReadOnlyList<KeptBackStatus> KeptBack { get; init; } = [];
}

/// <summary>A loss whose delay keeps a lock unavailable: see <see cref="LockOptions.Delay"/>.</summary>
/// <param name="Token">The token of the lost grant. <see cref="IReplicatedLocks.EndDelayAsync"/> with this token ends the
/// delay.</param>
/// <param name="Client">The client that lost the lock.</param>
/// <param name="Delay">The length of the delay, from the loss.</param>
public sealed record KeptBackStatus(FencingToken Token, string Client, TimeSpan Delay)
{
    /// <summary>
    /// How much of the delay is left; null if the answering node does not know. A new leader that has restarted since the loss counts the
    /// delay from its start.
    /// </summary>
    public TimeSpan? Remaining { get; init; }
}

/// <summary>A holder or a waiter of a lock.</summary>
/// <param name="Request">The request.</param>
/// <param name="Client">The client of its session: host, process and a random part.</param>
/// <param name="Owner">The number of the <see cref="LockOwner"/> within that process; 0 for an acquire without an explicit owner.</param>
/// <param name="Mode">The mode that it has or requests.</param>
/// <param name="Count">The number of permits; 0 for a lock.</param>
/// <param name="Token">Its token; null while it waits.</param>
/// <param name="Age">How long it has held the lock or waited; null if longer than the answering node has run.</param>
/// <param name="Value">Its <see cref="LockOptions.Value"/>.</param>
public sealed record ClaimStatus(RequestId Request, string Client, long Owner, LockMode Mode, int Count, FencingToken? Token, TimeSpan? Age,
    string? Value)
{
    /// <summary>Its <see cref="LockOptions.Label"/>; null if it has none, or the answering node does not know it.</summary>
    public string? Label { get; init; }

    /// <summary>The id of the trace in which it was requested; null if there was none, or the answering node does not know it.</summary>
    public string? TraceId { get; init; }

    /// <inheritdoc cref="SessionStatus.Node"/>
    public string? Node { get; init; }

    /// <summary>If <see cref="Age"/> is null, how long the answering node has known of it. Otherwise null.</summary>
    public TimeSpan? MinimumAge { get; init; }

    /// <summary>Its <see cref="LockOptions.Delay"/>.</summary>
    public TimeSpan Delay { get; init; }
}

/// <summary>An open session.</summary>
/// <param name="Session">Its id: the index of the log entry that opened it.</param>
/// <param name="Client">Its client: host, process and a random part.</param>
/// <param name="TimeToLive">How long it stays open after its last keep-alive.</param>
/// <param name="Requests">The number of its requests that hold a lock or wait for one.</param>
public sealed record SessionStatus(long Session, string Client, TimeSpan TimeToLive, int Requests)
{
    /// <summary>
    /// The client's node: its name, id or address, or its seat and host, as in <c>seat-1@shop-x7</c>. Null outside the cluster, or if the
    /// answering node does not know it.
    /// </summary>
    public string? Node { get; init; }

    /// <summary>Some of its requests. Only the console and the commands ask for them.</summary>
    [JsonInclude]
    internal IReadOnlyList<ListedRequest> Examples { get; init; } = [];
}

/// <summary>A page of events.</summary>
/// <param name="Since">The answering node remembers all events after this position, and none before.</param>
/// <param name="UpTo">The page is complete up to this position. Continue from here.</param>
/// <param name="Events">The events in log order.</param>
/// <param name="IsComplete">False if there are more events.</param>
public sealed record EventPage(EventPosition Since, EventPosition UpTo, IReadOnlyList<LockEvent> Events, bool IsComplete)
{
    /// <summary>
    /// When the answering node applied the events, on this process's clock. An event that it applied while catching up has no time.
    /// </summary>
    public IReadOnlyDictionary<EventPosition, DateTimeOffset> Times { get; init; } =
        ReadOnlyDictionary<EventPosition, DateTimeOffset>.Empty;
}

/// <summary>What one node knows of the group.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="Leader">The id of the leader; null if unknown.</param>
/// <param name="Ballot">The leader's ballot, <c>round.node</c>, or <c>configuration:round.node</c>; null if unknown.</param>
/// <param name="AnsweredBy">The id of the node that answered.</param>
/// <param name="Members">The voters, in the order of the configuration.</param>
public sealed record GroupStatus(string Group, string? Leader, string? Ballot, string AnsweredBy, IReadOnlyList<MemberStatus> Members)
{
    /// <summary>The newest version whose formats the members write. It rises once all voters have a new version.</summary>
    public int Level { get; init; }

    /// <summary>
    /// The state machines and Paxos maps on each voter that has reported lately, by name and node. A learner knows only its own. If they
    /// do not all fit into one message, those without a problem are left out first.
    /// </summary>
    public IReadOnlyList<StateMachineStatus> StateMachines { get; init; } = [];

    /// <summary>
    /// The peers of the answering node that are members of a different group, each with its id and address. Locks of two groups do not
    /// exclude each other, so this should be empty.
    /// </summary>
    public IReadOnlyList<string> ForeignMembers { get; init; } = [];

    /// <summary>Whether the voters have seats in a database.</summary>
    internal bool HasSeats { get; init; }

    /// <inheritdoc cref="Core.StatusAnswer.HasJoined"/>
    internal bool HasJoined { get; init; }

    /// <inheritdoc cref="Core.StatusAnswer.LeaderlessFor"/>
    internal TimeSpan? LeaderlessFor { get; init; }

    /// <summary>Stuck transactions and problems of participants, on any member of the cluster.</summary>
    internal IReadOnlyList<string> TransactionProblems { get; init; } = [];

    /// <summary>That the seats' database is unavailable, or has lost rows; empty for neither.</summary>
    internal IReadOnlyList<string> DatabaseProblem { get; init; } = [];

    /// <summary>How many more voters may fail while a majority stays healthy. 0 if no leader is known.</summary>
    public int ToleratedFailures => HealthMonitor.ToleratedFailures([.. Members.Select(m => m.Health)]);
}

/// <summary>What one node knows of a voter.</summary>
/// <param name="Id">The voter's id.</param>
/// <param name="Address">Its address, such as <c>akka.tcp://consensus@127.0.0.1:4053</c>; null if unknown.</param>
/// <param name="Reachable">Whether it responded to the reporting node within an election timeout.</param>
/// <param name="IsMember">Whether it is a cluster member. Only then can clients outside the cluster connect through it.</param>
/// <param name="Role"><c>leader</c> or <c>follower</c>.</param>
public sealed record MemberStatus(string Id, string? Address, bool Reachable, bool IsMember, string Role)
{
    /// <summary>Whether the voter does its part.</summary>
    public MemberHealth Health { get; init; }

    /// <summary>The voter's <c>akka.consensus.zone</c>; null if it has none, or has not reported it.</summary>
    public string? Zone { get; init; }

    /// <inheritdoc cref="GroupMember.IsDrained"/>
    public bool IsDrained { get; init; }

    /// <summary>Whether the voter has reported that its settings allow it to bootstrap a group.</summary>
    internal bool MayBootstrap { get; init; }
}

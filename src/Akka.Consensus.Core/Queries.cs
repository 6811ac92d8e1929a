namespace Akka.Consensus.Core;

/// <summary>A query for the state machine.</summary>
/// <param name="Client">The client that asks.</param>
/// <param name="Id">The number of the query. The answer repeats it.</param>
/// <param name="IsLinearizable">Whether the answer must include every change completed before the query.</param>
internal abstract record Query(ClientId Client, long Id, bool IsLinearizable) : ClientMessage(Client)
{
    /// <summary>
    /// If the query is not linearizable: the log index that the answer must include. A replica that has not applied it leaves the query to
    /// the leader. 0 if any replica may answer.
    /// </summary>
    public LogIndex AtLeast { get; init; }

    /// <summary>
    /// For a query for changes: whether the node may hold it while there are none. If it does, it sends <see cref="QueriesHeld"/>.
    /// </summary>
    public bool MayWait { get; init; }

    /// <summary>
    /// For a query on behalf of watches: the number of the client's feed; 0 for any other. A node holds one query of a feed, and answers
    /// it when a later one arrives.
    /// </summary>
    public long Feed { get; init; }

    /// <summary>Whether it counts towards the client's limit of queries. The senders of the others have only a few at a time.</summary>
    public bool IsOrdinary => Feed == 0 && !MayWait;

    public override bool IsSound => base.IsSound && Command.IsInRange(Id) && Command.IsInRange(AtLeast.Value) && Command.IsInRange(Feed);
}

/// <summary>
/// These queries of the client wait at the sender, and need no resend. Repeated, so that the client notices a failed node or a lost answer.
/// </summary>
internal sealed record QueriesHeld(IReadOnlyList<long> Ids) : IMessage
{
    /// <summary>The largest number of queries in one message.</summary>
    public const int MaxIds = 1024;

    /// <summary>The message is repeated at the node's first tick after this time.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>How long a client relies on the message.</summary>
    public static readonly TimeSpan Validity = 2 * Interval;
}

/// <summary>An answer that shows the state of a replica.</summary>
internal abstract record ReplicaAnswer : IMessage
{
    /// <summary>The log index that the answer includes: the replica had applied it. 0 if it is not known.</summary>
    public LogIndex Applied { get; init; }
}

/// <summary>The answer to a query.</summary>
internal interface IQueryAnswer : IMessage
{
    /// <summary>The number of the query.</summary>
    long Id { get; }
}

/// <summary>Asks a node what it knows about the group.</summary>
internal sealed record StatusQuery(ClientId Client, long Id) : ClientMessage(Client)
{
    public override bool IsSound => base.IsSound && Command.IsInRange(Id);
}

/// <summary>What a node knows about one voter.</summary>
/// <param name="Node">The voter.</param>
/// <param name="IsHeard">Whether the voter was heard from within the election timeout.</param>
/// <param name="Location">Where the voter runs, if that is known. Only the shell can tell, not the cores.</param>
/// <param name="IsMember">Whether the voter is a member of the cluster. Only the shell can tell.</param>
internal sealed record VoterStatus(NodeId Node, bool IsHeard, string? Location, bool IsMember)
{
    /// <summary>The voter's health.</summary>
    public MemberHealth Health { get; init; }

    /// <summary>The voter's failure domain; empty if it is not known.</summary>
    public string Zone { get; init; } = "";

    /// <summary>Whether the voter has reported that its settings allow it to bootstrap a group.</summary>
    public bool MayBootstrap { get; init; }

    /// <summary>Whether the voter is drained, or is shutting down.</summary>
    public bool IsDrained { get; init; }
}

/// <summary>What a node knows about the group.</summary>
internal sealed record StatusAnswer(long Id, NodeId Node, Ballot Leader, bool IsLeaderHeard, IReadOnlyList<VoterStatus> Voters)
    : IQueryAnswer
{
    /// <summary>The newest version whose formats the members may write.</summary>
    public int Level { get; init; } = 1;

    /// <summary>How long the node has had no working leader; null if it has one, or has had none since its start.</summary>
    public TimeSpan? LeaderlessFor { get; init; }

    /// <inheritdoc cref="Members.Membership.HasSeats"/>
    public bool HasSeats { get; init; }

    /// <summary>The health of the answering node, which need not be a voter.</summary>
    public MemberHealth Health { get; init; }

    /// <summary>
    /// The state machines on the voters and on the answering node, as far as they fit into the message. Those of the answering node that
    /// have a problem come first, then the other problems.
    /// </summary>
    public IReadOnlyList<MachineReport> Machines { get; init; } = [];

    /// <summary>Whether the answering node's last attempt to take a snapshot failed.</summary>
    public bool CannotSnapshot { get; init; }

    /// <summary>Members of other groups that the answering node has met lately, as "id at address". Only the shell can tell.</summary>
    public IReadOnlyList<string> ForeignMembers { get; init; } = [];

    /// <summary>Stuck transactions and problems of participants, on any member of the cluster. Only the shell can tell.</summary>
    public IReadOnlyList<string> TransactionProblems { get; init; } = [];

    /// <summary>That the seats' database is unavailable, or has lost rows; null for neither. Only the shell can tell.</summary>
    public string? DatabaseProblem { get; init; }

    /// <summary>Whether the answering process is in an Akka cluster, even if it is not up yet. Only the shell can tell.</summary>
    public bool HasJoined { get; init; }

    /// <summary>The name of the group. Only the shell can tell.</summary>
    public string Group { get; init; } = "";
}

namespace Akka.Consensus.Core.Members;

// An acceptor votes only when every voter has registered its journal. A node with another registered journal never votes, because the
// promises in a lost journal are forgotten.
//
//   new journal    acceptor --RegisterJournal--> every proposer --JournalRegistered--> acceptor    before its first vote
//   lost journal   proposer --JournalMismatch--> acceptor                                          another journal is registered
//   one node       any role --GetVotingStatus--> the log's acceptor on its node --VotingStatus--> it
//
// Later members are registered by the log, which names their journals.
//
//   following      any member --MembershipNotice--> acceptor that lags or does not vote --MemberReport--> proposer
//   handing over   leader --GetReadiness--> roles of registers and transactions --Ready--> leader
//
// Nodes with names bootstrap a group together.
//
//   pledging       proposer --StorePledge--> its acceptor --VotingStatus--> proposer --Hello (pledge)--> every node
//   all pledged    proposer --CommitPledge--> its acceptor

/// <summary>
/// The identity and the length of an acceptor's journal. They show whether a journal was replaced, or has lost events, since it voted.
/// </summary>
/// <param name="Incarnation">The number drawn when the journal was started.</param>
/// <param name="Position">How many events were ever stored in the journal. Never decreases.</param>
internal readonly record struct JournalMark(long Incarnation, long Position);

/// <summary>
/// An acceptor with a new journal asks a proposer to register it. The acceptor does not vote before every node has done so.
/// </summary>
internal sealed record RegisterJournal(long Incarnation) : IMessage;

/// <summary>The journal is durably registered. Votes from another journal of this node will never count here.</summary>
internal sealed record JournalRegistered(long Incarnation) : IMessage;

/// <summary>Another journal of the node is registered, or this one has lost events. The acceptor may have forgotten promises.</summary>
internal sealed record JournalMismatch(JournalMark Known) : IMessage;

/// <summary>From an acceptor to another role on its node: whether the group has registered this node's journals.</summary>
internal sealed record VotingStatus(bool IsAdmitted) : IMessage
{
    /// <summary>The membership, which is durable on this node.</summary>
    public Membership Membership { get; init; } = Membership.Unknown;

    /// <summary>Null if the membership is known.</summary>
    public NewJournal? NewJournal { get; init; }
}

/// <summary>Asks the acceptor of the node's log whether the node's journals may vote.</summary>
internal sealed record GetVotingStatus : IMessage;

/// <summary>The sender's node has the log up to the start of a configuration. The receiver may fetch it from there.</summary>
/// <param name="Configuration">The number of the configuration.</param>
/// <param name="Journal">The incarnation of the receiver's journal according to the log; null if the log names none.</param>
internal sealed record MembershipNotice(long Configuration, long? Journal) : IMessage
{
    /// <summary>Whether the receiver is a voter of that configuration.</summary>
    public bool IsVoter { get; init; }

    /// <summary>Whether the group has removed the receiver.</summary>
    public bool IsRetired { get; init; }
}

/// <summary>How much of the log is durable on a node.</summary>
/// <param name="Journal">The incarnation of its journal.</param>
/// <param name="Applied">The index up to which it has stored and applied the log.</param>
/// <param name="IsMember">Whether it is, or was, a member of some group.</param>
internal sealed record MemberReport(long Journal, LogIndex Applied, bool IsMember) : IMessage
{
    /// <summary>The newest format that it supports.</summary>
    public int Version { get; init; } = Versions.Second;

    /// <summary>Its version of the product; empty before format 4.</summary>
    public string Release { get; init; } = "";

    /// <summary>Whether it takes no more entries, because its log is at the limit and no snapshot shortens it.</summary>
    public bool IsFull { get; init; }
}

/// <summary>Asks a role whether it can do without the voters of earlier configurations. If not, it does not answer.</summary>
internal sealed record GetReadiness(long Configuration) : IMessage;

/// <summary>The role needs no voter of an earlier configuration.</summary>
internal sealed record Ready(long Configuration) : IMessage;

/// <summary>Nodes with a name find each other by this: see <see cref="Roster"/>.</summary>
/// <param name="Voters">How many voters the sender's configuration wants; 0 if it does not say.</param>
/// <param name="IsMember">Whether the sender is, or was, a member of a group.</param>
/// <param name="Founder">
/// Null if the sender waits for a group that exists. A node of format 3 bootstraps alone when the others name it here, so later formats
/// name the sender.
/// </param>
/// <param name="IsReply">Whether it needs no answer.</param>
internal sealed record Hello(int Voters, bool IsMember, NodeId? Founder, bool IsReply) : IMessage
{
    /// <summary>The incarnation of the sender's journal, if it may be a first voter of a new group.</summary>
    public long? Journal { get; init; }

    /// <summary>The sender's durable pledge: see <see cref="Bootstrap"/>.</summary>
    public Membership? Pledge { get; init; }

    /// <summary>The sender's group, if it is a member; 0 from format 3.</summary>
    public long Group { get; init; }

    /// <summary>See <see cref="Membership.RestoredAt"/>.</summary>
    public long RestoredAt { get; init; }

    /// <summary>How many more voters than <see cref="Voters"/> the sender wants if there are enough nodes.</summary>
    public int ExtraVoters { get; init; }

    /// <summary>The sender's failure domain; empty if it names none.</summary>
    public string Zone { get; init; } = "";

    /// <summary>Whether the sender is shutting down, or was drained.</summary>
    public bool IsStopping { get; init; }

    /// <summary>See <see cref="VoterTimes.Probation"/>.</summary>
    public bool IsOnProbation { get; init; }

    /// <summary>From a node without a group: whether it may yet find members of another group.</summary>
    public bool IsSearching { get; init; }

    /// <summary>From a node without a group: of the groups that it reaches, the one that began first; 0 for none.</summary>
    public long OldestGroup { get; init; }

    /// <summary>From a node without a group: the newest format that it supports; 0 before format 6.</summary>
    public int Version { get; init; }

    /// <summary>In a reply: what the receiver should do.</summary>
    public Advice Advice { get; init; }
}

/// <summary>What the leader tells a node that is stopping, or that wants to be added.</summary>
internal enum Advice
{
    /// <summary>Nothing.</summary>
    None,

    /// <summary>A change of voters is under way, or may follow.</summary>
    Wait,

    /// <summary>The node does not vote, and will not be promoted.</summary>
    Released,

    /// <summary>The node stays a voter, because none can take its place.</summary>
    NoSuccessor,

    /// <summary>The group has enough learners. The node serves as a client until it is needed.</summary>
    StandBy,
}

/// <summary>The journal of a node that does not know its group.</summary>
/// <param name="Incarnation">The number drawn when the journal was started.</param>
/// <param name="Pledge">The first entry of a new group, which is not known to be chosen.</param>
/// <param name="HasEntries">Whether it has fetched a part of an existing group's log.</param>
internal sealed record NewJournal(long Incarnation, Membership? Pledge, bool HasEntries);

/// <summary>From the proposer to the acceptor of its node. A pledge is named by its group.</summary>
internal abstract record PledgeRequest : IMessage;

/// <summary>Store a pledge, in place of a void one or of none.</summary>
internal sealed record StorePledge(Membership First, long? Replaces) : PledgeRequest;

/// <summary>All voters of the pledge have stored it.</summary>
internal sealed record CommitPledge(long Group) : PledgeRequest;

/// <summary>The pledge is void, so the node may follow a group that adds it.</summary>
internal sealed record ReleasePledge(long Group) : PledgeRequest;

/// <summary>The sender hears another process with the receiver's id, and takes no message from the receiver.</summary>
/// <param name="Location">Where that process runs.</param>
/// <param name="HeardFor">For how long the sender has heard it.</param>
/// <param name="WinsTies">Whether that process stays if nothing else tells the two apart.</param>
internal sealed record RunsElsewhere(string Location, TimeSpan HeardFor, bool WinsTies) : IMessage;

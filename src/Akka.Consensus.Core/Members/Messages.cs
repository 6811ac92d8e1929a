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
}

/// <summary>How much of the log is durable on a node.</summary>
/// <param name="Journal">The incarnation of its journal.</param>
/// <param name="Applied">The index up to which it has stored and applied the log.</param>
/// <param name="IsMember">Whether it is, or was, a member of some group.</param>
internal sealed record MemberReport(long Journal, LogIndex Applied, bool IsMember) : IMessage
{
    /// <summary>Its version. Version 2 sends none.</summary>
    public int Version { get; init; } = Versions.Second;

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
/// <param name="Founder">The node that may found a group; null if the sender waits for one that exists.</param>
/// <param name="IsReply">Whether it needs no answer.</param>
internal sealed record Hello(int Voters, bool IsMember, NodeId? Founder, bool IsReply) : IMessage;

/// <summary>To the acceptor on this node: begin a group with one voter. The acceptor sends it to itself when that is durable.</summary>
internal sealed record FoundGroup : IMessage;

/// <summary>The sender hears another process with the receiver's id, and takes no message from the receiver.</summary>
/// <param name="Location">Where that process runs.</param>
/// <param name="HeardFor">For how long the sender has heard it.</param>
/// <param name="WinsTies">Whether that process stays if nothing else tells the two apart.</param>
internal sealed record RunsElsewhere(string Location, TimeSpan HeardFor, bool WinsTies) : IMessage;

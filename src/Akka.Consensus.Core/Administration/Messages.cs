using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Core.Administration;

// What operators ask for. Each request may be repeated: the client does so until the answer shows what it wants.
//
//   client --ChangeMembers, TransferLeadership--> leader --MembersAnswer, RequestRefused, Forbidden--> client
//   client --Drain--> that node --DrainAnswer--> client

/// <summary>Asks for a change of members. With an empty change it only asks who they are, which every client may do.</summary>
internal sealed record ChangeMembers(ClientId Client, long Number, MembershipChange Change) : OperatorRequest(Client, Number)
{
    public override bool IsSound => base.IsSound && Change.IsSound;
}

/// <summary>Asks the leader to hand over to a voter.</summary>
internal sealed record TransferLeadership(ClientId Client, long Number, NodeId To) : OperatorRequest(Client, Number)
{
    public override bool IsSound => base.IsSound && To.IsSound;
}

/// <summary>Asks a node to hand over its leadership, and to take no new sessions.</summary>
internal sealed record Drain(ClientId Client, long Number, NodeId Node) : OperatorRequest(Client, Number)
{
    public override bool IsSound => base.IsSound && Node.IsSound;
}

/// <summary>Whether the node follows another leader, and a majority is left without it.</summary>
internal sealed record DrainAnswer(long Number, bool MayStop) : IReply;

/// <summary>What the leader knows about a member.</summary>
/// <param name="Id">The member.</param>
/// <param name="IsHeard">Whether it has answered lately, with its registered journal.</param>
/// <param name="Reached">How much of the log it is known to have.</param>
internal sealed record MemberProgress(NodeId Id, bool IsHeard, LogIndex Reached)
{
    /// <summary>Its health.</summary>
    public MemberHealth Health { get; init; }

    /// <summary>Its version of the product; empty if it does not answer, or the leader does not report that.</summary>
    public string Release { get; init; } = "";

    /// <summary>Whether it is drained, or is shutting down.</summary>
    public bool IsDrained { get; init; }
}

/// <summary>The members, after a quorum round.</summary>
internal sealed record MembersAnswer(long Number, Membership Membership, NodeId Leader, LogIndex Committed,
    IReadOnlyList<MemberProgress> Progress) : IReply
{
    /// <summary>The maps in the leader's configuration that are not in the log.</summary>
    public FounderMaps Maps { get; init; } = FounderMaps.None;

    /// <summary>
    /// The nodes of a change that have not voted for this leader, or have stopped voting. The log may call a node a voter that has
    /// missed the stop-sign, or has lost its journal. A change is done only when there is none (R8).
    /// </summary>
    public IEnumerable<MemberProgress> NotVoting(MembershipChange change) => Progress.Where(p => change.Voters.Contains(p.Id)
        && !(Membership.Find(p.Id) is { Role: MemberRole.Voter } voter && p.IsHeard && p.Reached >= voter.Since
            && p.Health != MemberHealth.NotVoting));

    /// <summary>Whether a majority of the voters answers and has the log up to an index, not counting one node.</summary>
    public bool HasMajorityWithout(NodeId node, LogIndex index) => VoterPolicy.KeepsQuorum(Membership.Voters.Length,
        Progress.Where(p => p.Id != node && Membership.IsVoter(p.Id) && p.IsHeard && p.Reached >= index));
}

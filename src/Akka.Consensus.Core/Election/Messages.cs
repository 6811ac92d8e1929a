using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Core.Election;

/// <summary>Asks another member for its view of the leader.</summary>
internal sealed record Heartbeat(long Configuration = 0) : IMessage;

/// <summary>
/// The answer to <see cref="Heartbeat"/>. A node also sends it unasked, to the nodes that it has just heard. So its arrival shows
/// that the connection works in both directions.
/// </summary>
/// <param name="Ballot">The ballot that the answering node leads, or led last.</param>
/// <param name="Leader">The highest ballot that it knows to have a leader.</param>
/// <param name="IsContent">Whether the answering node is content with that leader. For the leader itself, whether it can lead.</param>
internal sealed record HeartbeatReply(Ballot Ballot, Ballot Leader, bool IsContent) : IMessage
{
    /// <summary>The configuration in which the answering node votes.</summary>
    public long Configuration { get; init; }

    /// <summary>The version of the answering node.</summary>
    public int Version { get; init; } = Versions.Current;

    /// <summary>Whether an operator has drained the answering node, and so may stop it at any moment.</summary>
    public bool IsDrained { get; init; }

    /// <summary>What the answering node knows about health; null from a release that does not report it.</summary>
    public HealthReport? Health { get; init; }
}

/// <summary>What a node tells the others about health. Nothing but the answers to health checks depends on it.</summary>
/// <param name="Applied">The last entry that the node has applied.</param>
/// <param name="IsHalted">Whether the node cannot apply the next one.</param>
/// <param name="Verdicts">The health of every member if the node serves as the leader; otherwise empty.</param>
internal sealed record HealthReport(LogIndex Applied, bool IsHalted, IReadOnlyList<HealthVerdict> Verdicts)
{
    /// <summary>The node's version of the product; empty before format 4.</summary>
    public string Release { get; init; } = "";

    /// <inheritdoc cref="Hello.Zone"/>
    public string Zone { get; init; } = "";

    /// <summary>Whether the node's settings allow it to bootstrap a group.</summary>
    public bool MayBootstrap { get; init; }
}

/// <summary>The health of a member according to the leader.</summary>
internal sealed record HealthVerdict(NodeId Member, MemberHealth Health);

/// <summary>The leader of a ballot is about to stop, and asks the receiver to take over, even if the receiver is content.</summary>
/// <param name="Ballot">The ballot of the leader that hands over. A receiver that knows a later leader refuses.</param>
internal sealed record TakeOver(Ballot Ballot) : IMessage;

/// <summary>The receiver does not take over, because it is itself about to stop, hears from no quorum, or knows a later leader.</summary>
internal sealed record TakeOverRefused(Ballot Ballot) : IMessage;

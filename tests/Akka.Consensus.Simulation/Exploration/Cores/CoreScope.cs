using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Simulation.Exploration.Specs;
using Akka.Consensus.Simulation.Log;

namespace Akka.Consensus.Simulation.Exploration.Cores;

/// <summary>
/// A small model of production cores: the specification that they must refine, and the events that may occur. In every model, any message
/// may be lost, duplicated or delayed, and any acceptor or proposer may crash at any time. What one model omits, another covers: a single
/// model with everything would be too large.
/// </summary>
internal class CoreScope
{
    public CoreScope(PaxosSpec spec)
    {
        Spec = spec;
        Members = [.. Enumerable.Range(1, spec.Acceptors).Select(n => new NodeId($"n{n}"))];
        Quorum = Quorum.Majority(Members);
        Proposable = [.. Enumerable.Range(0, spec.Values).Where(v => !spec.IsEmpty(v)).Select(v => new ProposedValue(v))];
        Leaders = Math.Min(spec.Acceptors, spec.Ballots);
        CountedBallots = spec.Ballots;
    }

    /// <summary>
    /// The specification: the numbers of acceptors, ballots and values, and whether a log may be empty. If it may not, messages that
    /// propose an empty log are lost.
    /// </summary>
    public PaxosSpec Spec { get; }

    /// <summary>The nodes. Each has an acceptor.</summary>
    public IReadOnlyList<NodeId> Members { get; }

    /// <summary>The voters.</summary>
    public Quorum Quorum { get; }

    /// <summary>What leaders may propose.</summary>
    public IReadOnlyList<ProposedValue> Proposable { get; }

    /// <summary>The value that stands for an empty log; <see cref="PaxosMessage.None"/> where there is none.</summary>
    public int NoEntry => Spec.IsEmpty(LogPaxosSpec.Empty) ? LogPaxosSpec.Empty : PaxosMessage.None;

    /// <summary>The number of nodes that lead. Ballots are assigned to them round-robin.</summary>
    public int Leaders { get; init; }

    /// <summary>
    /// The number of ballots, from the first, whose leader receives votes. In the other ballots no role learns what is chosen.
    /// </summary>
    public int CountedBallots { get; init; }

    /// <summary>
    /// Whether a leader receives promises that were sent again after a vote in its ballot. Only a duplicated, late prepare causes them.
    /// </summary>
    public bool HasLatePromises { get; init; } = true;

    /// <summary>How often a proposer may time out while it receives nothing. It then asks again, or asks another acceptor.</summary>
    public int Waits { get; init; }

    /// <summary>
    /// Whether it is a violation (P8) for an acceptor to report what its journal does not hold. If not, only the consequences are detected.
    /// </summary>
    public bool ChecksJournals { get; init; } = true;

    /// <summary>The cores.</summary>
    public LogCores Cores { get; init; } = LogCores.Correct;

    /// <summary>The settings of the cores. The leader holds nothing back, because any message may be late here anyway.</summary>
    public GroupSettings Settings { get => field with { MaxSendDelay = TimeSpan.Zero }; init; } = new();

    /// <summary>The number of roles: first the acceptors of all nodes, then the proposers of the nodes that lead.</summary>
    public int Roles => Members.Count + Leaders;

    /// <summary>The number of a role; null if it is not part of the model.</summary>
    public int? NumberOf(RoleAddress address)
    {
        for (var role = 0; role < Roles; role++)
        {
            if (AddressOf(role) == address)
                return role;
        }

        return null;
    }

    /// <summary>The role with a number.</summary>
    public virtual RoleAddress AddressOf(int role) =>
        role < Members.Count ? RoleAddress.Acceptor(Members[role]) : RoleAddress.Proposer(Members[role - Members.Count]);

    /// <summary>The states of the role with a number.</summary>
    public virtual RoleStates StatesOf(int role, Packets packets) =>
        role < Members.Count ? new AcceptorStates(role, this, packets) : new ProposerStates(role, this, packets);

    /// <summary>The ballot with a number.</summary>
    public Ballot BallotOf(int number) => new(number + 1, Members[number % Leaders]);

    /// <summary>The number of a ballot; <see cref="PaxosMessage.None"/> for the zero ballot.</summary>
    public static int NumberOf(Ballot ballot) => (int)ballot.Round - 1;

    /// <summary>
    /// The journal mark in all messages of a node. The position is omitted: it only matters when a node loses its journal, which does not
    /// happen in these models.
    /// </summary>
    public JournalMark MarkOf(NodeId node) => new(IncarnationOf(node), 0);

    /// <summary>The incarnation number of a node's journal.</summary>
    public long IncarnationOf(NodeId node) => NumberOf(RoleAddress.Acceptor(node))!.Value + 1;
}

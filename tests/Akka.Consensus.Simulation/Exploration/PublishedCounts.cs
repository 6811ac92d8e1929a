using Akka.Consensus.Simulation.Exploration.Engine;
using Akka.Consensus.Simulation.Exploration.Specs;

namespace Akka.Consensus.Simulation.Exploration;

/// <summary>A specification with a known number of distinct states.</summary>
/// <param name="Name">The specification, and its sizes.</param>
/// <param name="Create">Creates the specification.</param>
/// <param name="Distinct">How many distinct states there are.</param>
internal sealed record PublishedCount(string Name, Func<ISpec> Create, int Distinct)
{
    public override string ToString() => Name;
}

/// <summary>The state counts of TLC for the specifications in github.com/tlaplus/Examples, without symmetry.</summary>
internal static class PublishedCounts
{
    public static IReadOnlyList<PublishedCount> All { get; } =
    [
        new("Paxos.tla, 1 acceptor, 2 ballots, 1 value", () => new PaxosSpec(1, 2, 1), 25),
        new("Paxos.tla, 3 acceptors, 1 ballot, 1 value", () => new PaxosSpec(3, 1, 1), 41),
        new("Paxos.tla, 3 acceptors, 1 ballot, 2 values", () => new PaxosSpec(3, 1, 2), 73),
        new("Paxos.tla, 3 acceptors, 2 ballots, 1 value", () => new PaxosSpec(3, 2, 1), 1_681),
        new("Paxos.tla, 3 acceptors, 2 ballots, 2 values", () => new PaxosSpec(3, 2, 2), 3_921),
        new("TwoPhase.tla, 3 resource managers", () => new TwoPhaseSpec(3), 288),
        new("TwoPhase.tla, 6 resource managers", () => new TwoPhaseSpec(6), 50_816),
        new("TCommit.tla, 3 resource managers", () => new TransactionCommitSpec(3), 34),
    ];
}

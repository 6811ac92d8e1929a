using Xunit;

namespace Akka.Consensus.Tests.Structure;

/// <summary>Which folders may refer to which. The listed exceptions should be removed, and no new ones added.</summary>
public sealed class StructureSpec
{
    [Fact]
    public void A_folder_of_the_cores_should_refer_only_to_those_below_it() => Check(
        "Akka.Consensus.Core.dll",
        new Layers("Akka.Consensus.Core",
            ["Support"],
            [""],
            ["Configuration"],
            ["Members"],
            ["Election"],
            ["MultiPaxos", "SinglePaxos"],
            ["Sessions"],
            ["StateMachines"],
            ["Locks"],
            ["Replica", "Format1", "Downing"],
            ["Leader"],
            ["AtomicCommit", "Administration"],
            ["Authorization"],
            ["Client"]));

    [Fact]
    public void A_folder_of_the_library_should_refer_only_to_those_below_it() => Check(
        "Akka.Consensus.dll",
        new Layers("Akka.Consensus",
            ["Security"],
            ["Names", "Threads", "Files", "Telemetry", "Fencing", "Events", "Registers", "Internals"],
            ["Tls"],
            ["Remoting"],
            ["Serialization"],
            ["Journal"],
            ["Actors"],
            ["Client"],
            ["Locks"],
            ["Elections"],
            ["Transactions", "Administration", "Clustering"],
            ["Lease"],
            ["Inspection"]));

    [Fact]
    public void A_folder_of_the_maps_should_refer_only_to_those_below_it() => Check(
        "Akka.Consensus.Replication.dll",
        new Layers("Akka.Consensus.Replication",
            ["Wire"],
            ["State"],
            ["Copies"],
            ["Paxos"],
            ["Commit"],
            ["Primary"],
            ["Masters"],
            ["Serialization"]));

    [Fact]
    public void A_folder_of_the_simulator_should_refer_only_to_those_below_it() => Check(
        "akka-consensus-simulation.dll",
        new Layers("Akka.Consensus.Simulation",
            [""],
            ["Tables"],
            ["Kit", "Wire"],
            ["Checks", "Faults", "Machines"],
            ["Log", "Registers"],
            ["Transactions"],
            ["Together", "Members", "Downing"],
            ["Exploration"],
            ["Campaigns"],
            ["Commands"]));

    [Fact]
    public void A_folder_of_the_test_kit_should_refer_only_to_those_below_it() =>
        Check("Akka.Consensus.TestKit.dll", new Layers("Akka.Consensus.Simulation", [""], ["Kit"]));

    private static void Check(string assembly, Layers layers, params (string From, string To)[] known)
    {
        var problems = layers.Judge(AssemblyArrows.Of(Path.Combine(AppContext.BaseDirectory, assembly)), known);
        Assert.True(problems.Count == 0, string.Join('\n', problems));
    }
}

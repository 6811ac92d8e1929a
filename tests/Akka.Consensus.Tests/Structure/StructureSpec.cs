using Akka.Actor;
using Akka.Annotations;
using Akka.Consensus.Internals;
using Mono.Cecil;
using Xunit;

namespace Akka.Consensus.Tests.Structure;

/// <summary>Which folders may refer to which. The listed exceptions should be removed, and no new ones added.</summary>
public sealed class StructureSpec(AssemblyArrows arrows) : IClassFixture<AssemblyArrows>
{
    private const string Internals = "Akka.Consensus.Internals";
    private const string Workarounds = "Akka.Consensus.Clustering.Workarounds";

    // An executor, a serializer, a journal and a hosted service cannot be written without the types that Akka passes to them.
    private static readonly string[] Plugins =
    [
        "ThreadsExecutorConfigurator", "SystemMessageScreen", "SelectionScreen", "PluginReader", "JournalLog",
        "StopOrder", "SeatJournalTable",
    ];

    [Fact]
    public void A_folder_of_the_cores_should_refer_only_to_those_below_it() => Check(
        "Akka.Consensus.Core.dll",
        new Layers("Akka.Consensus.Core",
            ["Support"],
            [""],
            ["Configuration"],
            ["Members"],
            ["Election", "Seats"],
            ["MultiPaxos", "SinglePaxos"],
            ["Sessions", "Driver"],
            ["StateMachines"],
            ["Locks"],
            ["Replica", "Migrations", "Downing", "Partitions", "Schedules"],
            ["Leader"],
            ["AtomicCommit", "Administration"],
            ["Authorization"],
            ["Client"]));

    [Fact]
    public void A_folder_of_the_library_should_refer_only_to_those_below_it() => Check(
        "Akka.Consensus.dll",
        new Layers("Akka.Consensus",
            ["Security"],
            ["Names", "Threads", "Files", "Telemetry", "Fencing", "Events", "Registers", "Internals", "Maps"],
            ["Tls", "Objects"],
            ["Remoting"],
            ["Serialization"],
            ["Journal", "Clustering.Workarounds"],
            ["Seats.Database"],
            ["Migrations"],
            ["Actors+Seats+Transactions.Runtime"],
            ["Client"],
            ["Locks"],
            ["Feeds"],
            ["Elections"],
            ["Partitions"],
            ["Administration", "Clustering"],
            ["Transactions"],
            ["Lease"],
            ["Inspection"]));

    [Fact]
    public void A_folder_of_the_strategies_should_refer_only_to_those_below_it() => Check(
        "Akka.Consensus.Replication.Strategies.dll",
        new Layers("Akka.Consensus.Replication",
            ["Wire"],
            ["State"],
            ["Copies"],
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
            ["Exploration", "Seats"],
            ["Campaigns"],
            ["Commands"]));

    [Fact]
    public void A_folder_of_the_test_kit_should_refer_only_to_those_below_it() =>
        Check("Akka.Consensus.TestKit.dll", new Layers("Akka.Consensus.Simulation", [""], ["Kit"]));

    [Fact]
    public void Only_two_folders_should_use_the_internal_types_of_Akka()
    {
        string[] packages = ["", ".Hosting", ".Replication", ".Replication.Strategies", ".DistributedLock"];

        var users = packages.SelectMany(package => arrows.Of(PathOf($"Akka.Consensus{package}.dll"), IsInternalToAkka))
            .Where(arrow => arrow.From.Namespace is not (Internals or Workarounds)).Select(arrow => arrow.From.Name);

        Assert.Equal(Plugins.Order(), users.Distinct().Order());
    }

    [Theory]
    [InlineData(nameof(AkkaEndpoints))]
    [InlineData(nameof(ShardingProtocol))]
    public void Only_workarounds_should_use(string privatePart)
    {
        var users = arrows.Of(PathOf("Akka.Consensus.dll"), target => target.Name == privatePart);

        Assert.Equal([Workarounds], users.Select(arrow => arrow.From.Namespace).Distinct());
    }

    [Fact]
    public void The_session_should_know_nothing_of_the_Akka_cluster()
    {
        var users = arrows.Of(PathOf("Akka.Consensus.dll"),
            target => target.Namespace == Internals || target.Scope.Name.StartsWith("Akka.Cluster", StringComparison.Ordinal));

        Assert.DoesNotContain(users, arrow => arrow.From.Namespace == "Akka.Consensus.Locks.Session");
    }

    /// <summary>These types are public only for Akka's own packages. Most say so with an attribute or their namespace.</summary>
    private static bool IsInternalToAkka(TypeReference reference) =>
        reference.Scope.Name.Split('.') is ["Akka"] or ["Akka", not "Consensus", ..]
        && Type.GetType($"{reference.FullName.Replace('/', '+')}, {reference.Scope.Name}", throwOnError: true) is { } type
        && (type.IsDefined(typeof(InternalApiAttribute), inherit: false) || type.Namespace!.Split('.')[^1] is "Internal" or "SysMsg"
            || type == typeof(ActorCell) || type.IsAssignableTo(typeof(ActorRefWithCell)));

    private static string PathOf(string assembly) => Path.Combine(AppContext.BaseDirectory, assembly);

    private void Check(string assembly, Layers layers, params (string From, string To)[] known)
    {
        var problems = layers.Judge(arrows.Of(PathOf(assembly)), known);
        Assert.True(problems.Count == 0, string.Join('\n', problems));
    }
}

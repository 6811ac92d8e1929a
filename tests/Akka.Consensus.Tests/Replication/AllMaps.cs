using Akka.Actor;
using Akka.Consensus.Replication;
using Xunit;

namespace Akka.Consensus.Tests.Replication;

/// <summary>
/// One cluster for the tests of maps that destroy nothing. It has a map of each strategy, named after it. Each test uses its own keys.
/// </summary>
public sealed class AllMaps : IAsyncLifetime
{
    private static readonly string[] Strategies =
        ["paxos", "master-slave", "backups", "multi-master", "two-phase", "three-phase", "paxos-commit"];

    private readonly TestCluster _cluster = TestCluster.With(Settings(""));
    private ActorSystem _member = null!;

    /// <summary>The map of a voter.</summary>
    public IReplicatedMap this[int node, string strategy] => ReplicatedMaps.Get(System(node)).Get(strategy);

    /// <summary>The ActorSystem of a voter.</summary>
    public ActorSystem System(int node) => _cluster.Node(node);

    /// <summary>The map of a member that has no copy, and reads from that of the third voter.</summary>
    public IReplicatedMap OfMember(string strategy) => ReplicatedMaps.Get(_member).Get(strategy);

    /// <summary>A new client outside the cluster, which has only the Paxos map.</summary>
    public ActorSystem Outsider() => _cluster.Outsider("akka.consensus.maps.paxos.strategy = paxos");

    public async Task InitializeAsync()
    {
        _member = _cluster.Member($"akka.consensus {{ {Settings("read-from = node-3")} }}");
        List<ActorSystem> systems = [.. Enumerable.Range(0, 3).Select(System), _member];
        foreach (var system in systems)
            ReplicatedMaps.Get(system);
        await _cluster.InitializeAsync();

        // A multi-master write is sent once, and a copy takes it only from a member that it knows.
        foreach (var peers in systems.Select(system => Consensus.Get(system).Peers))
            await UntilAsync(() => peers.Members.Count() == systems.Count && peers.Known.Length == 3);
    }

    public Task DisposeAsync() => _cluster.DisposeAsync();

    private static string Settings(string further) =>
        $"maps {{ {string.Join('\n', Strategies.Select(name => $"{name} {{ strategy = {name}\n{further} }}"))} }}";
}

[CollectionDefinition(nameof(AllMaps))]
public sealed class AllMapsSpecs : ICollectionFixture<AllMaps>;

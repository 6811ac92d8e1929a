using Akka.Actor;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Replication;
using Akka.Consensus.Serialization;
using Akka.Consensus.Tests.Journal;
using Akka.Consensus.Tests.Replication;
using Akka.Consensus.Tests.Transactions;
using Akka.Consensus.Transactions;
using Akka.Event;
using Xunit;
using AtomicCommit = Akka.Consensus.Transactions.AtomicCommit;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Tests.Actors;

/// <summary>
/// An actor that is created again under its name hears other processes, although Akka.Remote has cached its predecessor for that path.
/// </summary>
public sealed class RestartedActorsSpec : IAsyncLifetime
{
    private const string Group = "/system/consensus/default";
    private const string Maps = "maps { stock.strategy = master-slave, orders.strategy = two-phase }";

    private static readonly Role[] Roles = [.. Enum.GetValues<Role>().Except([Role.Client, Role.Participant])];
    private static readonly string[] Paths = [RolePaths.GatewayOf("default"), .. Roles.Select(role => RolePaths.PathOf("default", role))];

    private readonly TestCluster _cluster = TestCluster.With($"{TestCluster.QuickFailover}, restart.max-backoff = 200ms, {Maps}");

    private IEnumerable<ActorSystem> Nodes => Enumerable.Range(0, 3).Select(_cluster.Node);

    public Task InitializeAsync()
    {
        _cluster.ExpectFailingRoles();
        return _cluster.InitializeAsync();
    }

    public Task DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    [Trait("Tier", "gate")]
    public async Task A_follower_should_vote_again_after_a_failed_write()
    {
        var follower = (await _cluster.LeaderAsync() + 1) % 3;
        var log = new RecordedLog(_cluster.Node(follower));
        await _cluster.EachVoterVotesAsync();

        using (new RefusedWrites(Path.Combine(_cluster.DataOf(follower), "journal.dat")))
        {
            await using var held = await _cluster.Client().Get("a").AcquireAsync(Patience);
            await log.FirstAsync<Error>("could not write to its journal");
        }

        await _cluster.EachVoterVotesAsync();
    }

    [Fact]
    public async Task Each_role_and_the_gateway_should_hear_other_processes_after_a_restart()
    {
        var (outsider, member) = (_cluster.Outsider(), _cluster.Member());
        Consensus.Get(outsider); // registers its serializers
        var warnings = Nodes.ToDictionary(node => node, node => new Recorder<Warning>().Listen(node));
        var gate = StartGate(member, "gate");
        await UntilAsync(() => Consensus.Get(member).Peers.Known.Length == 3);
        await UntilHeardAsync();
        await UseEveryRoleAsync("before");

        // On all nodes, so that no majority can do the work of a deaf one.
        foreach (var (node, path) in Nodes.SelectMany(node => Paths.Select(path => (node, path))))
            node.ActorSelection(path).Tell(PoisonPill.Instance);
        await UntilHeardAsync();
        await UseEveryRoleAsync("after the roles");

        foreach (var node in Nodes)
            node.ActorSelection(Group).Tell(PoisonPill.Instance);
        await UntilHeardAsync();
        await UseEveryRoleAsync("after the group");

        // Each incarnation logs the first message that it refuses, and then nothing for a minute.
        async Task UntilHeardAsync()
        {
            foreach (var (node, path) in Nodes.SelectMany(node => Paths.Select(path => (node, path))))
            {
                var (target, name) = (Provider(outsider).ResolveActorRef(Provider(node).DefaultAddress + path), path[Group.Length..]);
                await UntilAsync(() =>
                {
                    target.Tell(Refused(path));
                    return warnings[node].Any(w => w.LogSource.Contains(name, StringComparison.Ordinal)
                        && $"{w.Message}".Contains("were refused", StringComparison.Ordinal));
                }, () => $"{target} is deaf");
            }

            foreach (var logged in warnings.Values)
                logged.Clear();
        }

        async Task UseEveryRoleAsync(string name)
        {
            Assert.Equal("red", await ConsensusRegister.Get(outsider).DecideAsync(name, "red"));
            Assert.Equal(new Committed(), await CommitAsync(member, CommitProtocol.PaxosCommit, gate));
            await _cluster.EachVoterVotesAsync();
        }
    }

    [Fact]
    public async Task A_participant_should_take_part_again_after_it_was_stopped_and_started_under_its_name()
    {
        var home = (ExtendedActorSystem)_cluster.Node(0);
        foreach (var protocol in Enum.GetValues<CommitProtocol>())
        {
            var gate = StartGate(home, "gate");
            foreach (var node in Nodes.Skip(1))
            {
                var remote = Provider(node).ResolveActorRef($"{home.Provider.DefaultAddress}/user/gate");
                Assert.Equal(new Committed(), await CommitAsync(node, protocol, remote));
            }

            await gate.GracefulStop(Patience);
            await UntilAsync(() => home.Guardian.GetChild(["gate"]).IsNobody());
        }
    }

    [Fact]
    public async Task The_copies_of_maps_should_be_written_from_other_nodes_after_a_restart()
    {
        var maps = Nodes.Select(ReplicatedMaps.Get).ToList();
        foreach (var (map, child) in new[] { ("stock", "copy"), ("orders", "akka-consensus-participant") })
        {
            await maps[1].Get(map).PutAsync("ada", "before");
            foreach (var node in Nodes)
                await (await node.ActorSelection($"/system/consensus-map-{map}/{child}").ResolveOne(Patience)).GracefulStop(Patience);

            Assert.Equal("before", (await maps[2].Get(map).GetAsync("ada", timeout: Patience)).Text());
            await maps[2].Get(map).PutAsync("ada", "after");
            foreach (var node in maps)
                await MapCluster.UntilReadAsync(node.Get(map), "ada", "after");
        }
    }

    [Fact]
    public async Task A_voter_whose_inlet_was_stopped_should_say_so_and_stop_voting()
    {
        var node = _cluster.Node(0);

        node.Stop(await node.ActorSelection(Paths[1]).ResolveOne(Patience));

        Assert.Contains($"{Paths[1]} was stopped", await Consensus.Get(node).Failed.WaitAsync(Patience),
            StringComparison.Ordinal);
    }

    private static IActorRefProvider Provider(ActorSystem system) => ((ExtendedActorSystem)system).Provider;

    private static Packet Refused(string path) => path == RolePaths.GatewayOf("default")
        ? new Packet(RoleAddress.Client(new ClientId("stranger")), new TakeSerial(new ClientId("stranger"), 1))
        : new Packet(RoleAddress.Client(new ClientId("stranger")), new Heartbeat());

    private static IActorRef StartGate(ActorSystem system, string name)
    {
        var gate = system.ActorOf(ParticipantActor.Supervised(Props.Create(() => new Gate(name))), name);
        gate.Tell(Vote.Yes);
        return gate;
    }

    private static Task<TransactionOutcome> CommitAsync(ActorSystem from, CommitProtocol protocol, IActorRef participant)
    {
        var transaction = AtomicCommit.Get(from).Begin(new TransactionOptions { Protocol = protocol });
        transaction.Enlist(participant, new Move("", 1));
        return transaction.CommitAsync(Patience);
    }
}

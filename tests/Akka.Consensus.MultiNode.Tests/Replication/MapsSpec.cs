using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Checkers;
using Akka.Consensus.Checkers.Models;
using Akka.Consensus.Locks;
using Akka.Consensus.Replication;
using Xunit;
using Recording = Akka.Consensus.Checkers.Operation<Akka.Consensus.Checkers.Access<string, long>>;

namespace Akka.Consensus.MultiNode.Tests.Replication;

/// <summary>Replicated maps with each copy in its own process.</summary>
[Collection(Alone.Name)]
[Trait("Tier", "long")]
public sealed class MapsSpec : IAsyncLifetime
{
    private const string Settings = """

        akka.consensus {
          election-timeout = 3s
          maps { news.strategy = paxos, stock.strategy = master-slave, archive { strategy = backups, backup-interval = 200ms } }
        }
        """;

    private readonly List<ActorSystem> _members = [];
    private RealCluster _cluster = null!;
    private long _time;

    private Partition Network { get; } = new() { SparesClients = true };

    public async Task InitializeAsync() => _cluster = await RealCluster.StartNodesAsync(
        (_, port) => $"{Network.Before(port)}{Settings}\nakka.consensus.operator-secret = open-sesame-12345");

    public async Task DisposeAsync()
    {
        _members.ForEach(m => ((ExtendedActorSystem)m).Abort());
        await _cluster.DisposeAsync();
        await Network.DisposeAsync();
    }

    [Fact(DisplayName = "After the loss of the serving node and its disk, an operator should restore a backup and promote a slave")]
    public async Task An_operator_should_restore_maps_by_commands()
    {
        var member = await JoinAsync("node-2");
        IReplicatedMap[] maps = [member.Get("stock"), member.Get("archive")];
        foreach (var map in maps)
        {
            var version = await new TypedMap<int>(map).PutAsync("apples", 7, Patience);
            await UntilAsync(async () => (await map.ListCopiesAsync()).All(c => c.Position == version));
        }

        await _cluster.KillAsync("node-1");
        Directory.Delete(_cluster.FolderOf("node-1"), recursive: true);

        Assert.Matches("AKKA_CONSENSUS_OPERATOR_SECRET", (await _cluster.RunAsync("map", "promote", "stock", "node-2")).Error);
        Assert.Matches("'node-9' has no copy", (await OperateAsync("promote", "stock", "node-9")).Error);
        Assert.Matches("archive, news, stock", (await OperateAsync("copies", "other")).Error);
        Assert.Matches("node-1 +silent", (await OperateAsync("copies", "stock")).Output);
        foreach (var map in maps)
        {
            var promoted = await OperateAsync("promote", map.Name, "node-2");
            Assert.True(promoted.ExitCode == 0, $"{promoted}");
            Assert.Equal(7, (await new TypedMap<int>(map).GetAsync("apples", timeout: Patience)).Value);
        }

        Assert.Matches("Count: 0 writes", (await OperateAsync("discarded", "stock")).Output);
        await _cluster.EachVoterVotesAsync(lost: "node-1");
    }

    [Fact(DisplayName = "Reads at a partitioned copy should pass the checker of their level, and fail a stronger one")]
    public async Task Each_level_should_pass_its_own_checker()
    {
        var behind = await _cluster.LeaderAsync() == "node-1" ? "node-2" : "node-1";
        var (writer, reader) = ((await JoinAsync(behind)).Get("news"), (await JoinAsync(behind)).Get("news"));
        var first = await WriteAsync(writer, 1);
        await UntilAsync(async () => (await ReadAsync(2, reader, Consistency.Eventual)).Content.Value == 1);

        // Once the copy has this write, it has everything that the reader has seen.
        await writer.PutAsync("mark", default, Patience);
        await UntilAsync(async () => (await reader.GetAsync("mark", Consistency.Eventual, Patience)).Version > 0);
        Network.Cut(_cluster.PortOf(behind));
        Recording[] writes = [first, await WriteAsync(writer, 2)];

        var eventual = await ReadAsync(1, writer, Consistency.Eventual);
        var old = await ReadAsync(2, reader, Consistency.Sequential);
        var own = await ReadAsync(1, writer, Consistency.Sequential);

        // For the checker, a client that receives a causal token continues the process that issued the token.
        var causal = await ReadAsync(1, reader, Consistency.Causal(writer.Seen));
        var latest = await ReadAsync(2, reader, Consistency.Linearizable);

        Assert.Equal(Verdict.Legal, Linearizable([.. writes, latest]));
        Assert.Equal(Verdict.Legal, SequentialChecker.Check([.. writes, old, own], 0L).Verdict);
        Assert.Equal(Verdict.Illegal, Linearizable([.. writes, old, own]));
        Assert.Equal(Verdict.Legal, CausalChecker.Check([.. writes, causal], 0L).Verdict);
        Assert.Equal(Verdict.Illegal, CausalChecker.Check([.. writes, eventual], 0L).Verdict);
        Network.Heal();
        await _cluster.EachVoterVotesAsync();
    }

    private static Verdict Linearizable(IEnumerable<Recording> history) => LinearizabilityChecker.Check(new RegisterModel<long>(0),
        [.. history.Select(o => new Operation<RegisterOp<long>>(o.Process,
            o.Content.IsWrite ? RegisterOp.Write(o.Content.Value) : RegisterOp.Read(o.Content.Value), o.Call, o.Return))]).Verdict;

    private async Task<Recording> WriteAsync(IReplicatedMap map, long value)
    {
        await new TypedMap<long>(map).PutAsync("today", value, Patience);
        return new Recording(1, Access.Write("today", value), ++_time, ++_time);
    }

    private async Task<Recording> ReadAsync(int process, IReplicatedMap map, Consistency level) => new(
        process, Access.Read("today", (await new TypedMap<long>(map).GetAsync("today", level, Patience)).Value), ++_time, ++_time);

    private Task<Ended> OperateAsync(params string[] arguments) => Tool.EndAsync(Tool.Start("env",
        ["AKKA_CONSENSUS_OPERATOR_SECRET=open-sesame-12345", Tool.LongTimeout, Tool.Executable, "map", .. arguments],
        contacts: _cluster.Contacts));

    private async Task<ReplicatedMaps> JoinAsync(string readFrom)
    {
        // After the retry interval a read goes to another copy. A stall of the machine must not cause that.
        var member = await _cluster.JoinAsync(ConfigurationFactory.ParseString(
            $"{Settings}\nakka.consensus {{ maps.news.read-from = {readFrom}, client {{ retry-interval = 15s, session-ttl = 10m }} }}"));
        _members.Add(member);
        return ReplicatedMaps.Get(member);
    }
}

using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Tools.Client;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Configuration;
using Akka.Consensus.Hosting;
using Akka.Consensus.Replication.Masters;
using Akka.Consensus.Serialization;
using Akka.Consensus.Tests.Replication;
using Akka.DistributedData;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Google.Protobuf;
using Xunit;

namespace Akka.Consensus.Tests.Security;

/// <summary>Which actor selections a hardened node accepts without being told to, and what it logs about the others.</summary>
public sealed class TrustedSelectionsSpec : TestBed
{
    private const string Quick = """
        akka.cluster {
          gossip-interval = 50ms, leader-actions-interval = 50ms, periodic-tasks-initial-delay = 50ms
          distributed-data.gossip-interval = 100ms
        }
        """;

    [Theory]
    [InlineData("")]
    [InlineData("akka.cluster.distributed-data { name = renamed, recreate-on-failure = on }")]
    public async Task Distributed_Data_should_replicate(string settings)
    {
        var (one, two) = (await StartAsync(settings), await StartAsync(settings));
        foreach (var node in new[] { one, two })
            await Cluster.Cluster.Get(node).JoinAsync(AddressOf(one)).WaitAsync(Patience);
        var key = new GSetKey<string>("set");

        await DistributedData.DistributedData.Get(one).UpdateAsync(key, GSet.Create("a"), Dsl.WriteLocal);

        await UntilAsync(async () => await DistributedData.DistributedData.Get(two).GetAsync(key, Dsl.ReadLocal) is { Count: 1 });
    }

    [Fact]
    public async Task A_map_with_several_masters_should_gossip()
    {
        var hardened = UntrustedMode.With([]).WithFallback(ConfigurationFactory.ParseString($"""
            akka.actor.serializers.json = "{typeof(RefusingSerializer).FullName}, Akka.Consensus"
            {Quick}
            """));
        await using var cluster = await MapCluster.StartAsync("strategy = multi-master", voters: 2, config: hardened);
        await cluster[0].PutAsync("ada", "100");
        await MapCluster.UntilReadAsync(cluster[1], "ada", "100");

        // A write of the map is also sent to the other copies directly. This one is not.
        await new MasterStore(cluster.System(0), "accounts")
            .UpdateAsync("bob", value => value.Write(ByteString.CopyFromUtf8("200"), 0, DateTimeOffset.UtcNow));

        await UntilAsync(async () => await new MasterStore(cluster.System(1), "accounts").GetAsync("bob") is { Version: > 0 });
    }

    [Fact]
    public async Task A_receptionist_and_a_mediator_should_be_reached_under_any_name()
    {
        var (node, other) = (await StartAsync("akka.cluster { pub-sub.name = news, client.receptionist.name = desk }"), await StartAsync());

        foreach (var actor in new[] { ClusterClientReceptionist.Get(node).Underlying, DistributedPubSub.Get(node).Mediator })
        {
            var found = await other.ActorSelection(actor.Path.ToStringWithAddress(AddressOf(node))).ResolveOne(Patience);
            Assert.Equal(actor.Path.Uid, found.Path.Uid);
        }
    }

    [Fact]
    public async Task A_blocked_path_should_be_named_once_and_the_warnings_should_be_limited()
    {
        var (node, other) = (await StartAsync("akka.loglevel = WARNING"), await StartAsync());
        var warnings = new RecordedLog(node).Warnings;
        node.ActorOf(Props.Empty, "orders");
        Consensus.Get(node);
        var patterns = Enumerable.Range(0, 200).Select(i => $"/user/{i}*").ToList();
        string[] paths = ["/user/orders", "/user/orders", "/user/not-started", "/system/consensus", .. patterns];

        foreach (var path in paths)
            other.ActorSelection(AddressOf(node) + path).Tell("hello");

        // The response comes after the earlier messages on its way.
        await other.ActorSelection($"{AddressOf(node)}/system/remote-watcher").ResolveOne(Patience);
        var named = warnings.Where(w => w.Contains("trusted-selection-paths", StringComparison.Ordinal)).Select(w => w.Split('"')[1]);
        Assert.Equal(["/user/orders", .. patterns.Take(99)], named);
    }

    private static Address AddressOf(ActorSystem system) => Cluster.Cluster.Get(system).SelfAddress;

    private async Task<ActorSystem> StartAsync(string settings = "")
    {
        var host = TestHost.Create(akka => akka
            .AddHocon($"{Quick}\n{settings}", HoconAddMode.Prepend)
            .WithRemoting("127.0.0.1", 0)
            .WithClustering()
            .WithHardenedSerialization());
        await StartHostAsync(host);
        return host.System();
    }
}

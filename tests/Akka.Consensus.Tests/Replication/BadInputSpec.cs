using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Locks;
using Akka.Consensus.Maps;
using Akka.Consensus.Replication;
using Akka.Consensus.Replication.Copies;
using Akka.Consensus.Replication.Serialization;
using Akka.Consensus.Replication.Wire;
using Google.Protobuf;
using Xunit;

namespace Akka.Consensus.Tests.Replication;

/// <summary>Invalid input is rejected with a clear one-line message, and no data is lost.</summary>
[Collection(nameof(AllMaps))]
public sealed class BadInputSpec(AllMaps shared)
{
    [Theory(DisplayName = "An invalid configuration should be rejected with an error that names the setting")]
    [InlineData("accounts { strategy = raft }", "strategy must be one of paxos, master-slave")]
    [InlineData("accounts { strategy = paxos, copies = 3 }", "copies is not a setting")]
    [InlineData("accounts { strategy = backups, backup-interval = soon }", "backup-interval must be a time")]
    [InlineData("accounts { strategy = backups, backup-interval = 0s }", "backup-interval must be a time")]
    [InlineData("accounts { strategy = paxos, read-from = node-7 }", "read-from must be one of akka.consensus.members")]
    [InlineData("accounts = paxos", "must be a section")]
    [InlineData("\"a/b\" { strategy = paxos }", "name of the map")]
    public async Task A_configuration_that_cannot_be_used_should_be_refused(string maps, string reason)
    {
        using var system = ActorSystem.Create("shop", ConfigurationFactory.ParseString(
            $"akka.consensus {{ members = [node-1], client.contact-points = [\"akka.tcp://shop@127.0.0.1:1\"], maps {{ {maps} }} }}"));

        var refused = Assert.Throws<ConsensusConfigurationException>(() => ReplicatedMaps.Get(system));

        Assert.Contains(reason, refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain('\n', refused.Message);
        await system.Terminate();
    }

    [Fact(DisplayName = "Keys, values and transactions beyond their limits should be refused at the call")]
    public async Task What_is_too_large_should_be_refused()
    {
        var map = shared[0, "paxos"];

        await Assert.ThrowsAsync<ArgumentException>("key", () => map.GetAsync(""));
        await Assert.ThrowsAsync<ArgumentException>("key", () => map.GetAsync(new string('k', 513)));
        await Assert.ThrowsAsync<ArgumentException>("key", () => map.PutAsync("\ud800", default));
        await Assert.ThrowsAsync<ArgumentException>("value", () => map.PutAsync("ada", new byte[(16 * 1024) + 1]));
        await Assert.ThrowsAsync<ArgumentException>("writes", () => map.TransactAsync([], [new("a", default), new("a", default)]));
        await Assert.ThrowsAsync<ArgumentException>("writes", () =>
            map.TransactAsync([], [new("a", new byte[16 * 1024]), new("b", new byte[16 * 1024])]));
        await Assert.ThrowsAsync<ArgumentException>("reads", () => map.TransactAsync([new("a", -1)], []));
        await Assert.ThrowsAsync<NotSupportedException>(() => map.PromoteAsync("node-2"));
        Assert.Contains("ASCII letters", Assert.Throws<ArgumentException>(() => shared[0, "a/b"]).Message, StringComparison.Ordinal);

        var longest = string.Concat(Enumerable.Repeat('\u20ac', 512));
        await map.PutAsync(longest, new byte[16 * 1024], timeout: Patience);
        Assert.Equal(16 * 1024, (await shared[1, "paxos"].GetAsync(longest, timeout: Patience)).Value.Length);
    }

    [Fact]
    public async Task A_client_should_not_get_a_Paxos_map_in_place_of_one_with_another_strategy()
    {
        var maps = ReplicatedMaps.Get(shared.Outsider());
        var map = maps.Get("master-slave");
        await maps.Get("undeclared").PutAsync("ada", default, Patience);

        var read = await Assert.ThrowsAsync<ConsensusConfigurationException>(() => map.GetAsync("ada", timeout: Patience));
        var write = await Assert.ThrowsAsync<ConsensusConfigurationException>(() => map.PutAsync("ada", default, Patience));

        Assert.All([read, write], refused => Assert.Contains("another strategy", refused.Message, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("paxos")]
    [InlineData("master-slave")]
    public async Task A_transaction_should_count_its_keys_its_values_and_24_bytes_for_each_key(string strategy)
    {
        // A key takes 8 bytes in UTF-8.
        var writes = Enumerable.Range(1000, 640).Select(i => new KeyValue($"\u20ac/{i}", new byte[16])).ToList();
        var map = shared[0, strategy];
        Assert.True((await map.TransactAsync([], writes, Patience)).IsWritten);

        writes[0] = writes[0] with { Value = new byte[17] };
        var refused = await Assert.ThrowsAsync<ArgumentException>(() => map.TransactAsync([], writes));

        Assert.Matches("30721 bytes.*keys and values have 15361 bytes.*each of its 640 .* adds 24. Split it", refused.Message);
    }

    [Fact(DisplayName = "An operation that a strategy does not support should be rejected with the reason")]
    public async Task What_is_not_offered_should_be_refused()
    {
        var map = shared[0, "multi-master"];

        var refused = await Assert.ThrowsAsync<NotSupportedException>(() => map.CompareAndSetAsync("ada", default, 0));

        Assert.Contains("multi-master", refused.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<NotSupportedException>(() => map.GetAsync("ada"));
        await Assert.ThrowsAsync<NotSupportedException>(() => map.TransactAsync([], [new("ada", default)]));
    }

    [Theory(DisplayName = "Timeouts should follow the rule of the whole API: infinite is no limit, and a negative one is rejected")]
    [InlineData("paxos")]
    [InlineData("master-slave")]
    [InlineData("multi-master")]
    [InlineData("two-phase")]
    public async Task Timeouts_should_follow_the_rule_of_the_API(string strategy)
    {
        var map = shared[0, strategy];
        List<Func<TimeSpan, Task>> calls = [t => map.PutAsync("eve", default, t), t => map.GetAsync("eve", Consistency.Eventual, t)];
        if (map.Guarantees.HasTransactions)
            calls.AddRange([t => map.CompareAndSetAsync("eve", default, 0, t), t => map.TransactAsync([], [new("fay", default)], t)]);
        if (map.Guarantees.NeedsPromotion)
            calls.AddRange([t => map.ListCopiesAsync(t), t => map.PromoteAsync("node-1", t), t => map.ListDiscardedAsync(t)]);

        foreach (var call in calls)
        {
            await call(Timeout.InfiniteTimeSpan).WaitAsync(Patience);
            await call(TimeSpan.MaxValue).WaitAsync(Patience);
            await call(TimeSpan.Zero).WaitAsync(Patience);
            await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => call(TimeSpan.FromSeconds(-5)));
        }
    }

    [Fact(DisplayName = "A write that waits for its copy should end when its ActorSystem terminates")]
    public async Task A_write_should_end_with_its_system()
    {
        await using var cluster = await MapCluster.StartAsync("strategy = multi-master", voters: 1);
        var map = cluster[0];
        await map.PutAsync("ada", "100");
        await (await cluster.Copy(0).ResolveOne(Patience)).GracefulStop(Patience);
        var write = map.PutAsync("ada", default, Timeout.InfiniteTimeSpan);

        await cluster.StopAsync(0);

        await Assert.ThrowsAsync<ObjectDisposedException>(() => write.WaitAsync(Patience));
        await Assert.ThrowsAsync<ObjectDisposedException>(() => map.GetAsync("ada", Consistency.Eventual).WaitAsync(Patience));
    }

    [Fact(DisplayName = "An operator's request with a field beyond its limit should be refused when it is read")]
    public void An_operators_request_should_have_limits()
    {
        var request = new AdminRequest { Map = new string('m', 513) };

        Assert.Throws<SerializationException>(() => ReplicationSerializer.Read(request.ToByteArray(), "A1", key: null));
    }

    [Fact(DisplayName = "A message that was meant for another copy, or another map, should have no effect")]
    public async Task A_message_for_another_copy_should_have_no_effect()
    {
        await using var cluster = await MapCluster.StartAsync("strategy = master-slave", voters: 1);
        var version = await cluster[0].PutAsync("ada", "100");
        var system = (ExtendedActorSystem)cluster.System(0);
        var write = new MapMessage { Run = new MapCommand { Writes = { new MapWrite { Key = "ada" } } } };

        cluster.Copy(0).Tell(new CopyPlaces(system, Consensus.Get(system), MapCluster.CopyName).For("node-2", write));
        cluster.Copy(0).Tell(new CopyPlaces(system, Consensus.Get(system), "consensus-map-stock").For("node-1", write));

        Assert.True((await cluster[0].CompareAndSetAsync("ada", default, version, Patience)).IsWritten);
    }

    [Fact(DisplayName = "A node with a different strategy should report the mismatch and not affect the other nodes")]
    [Trait("Tier", "gate")]
    public async Task A_node_with_another_strategy_should_say_so()
    {
        await using var cluster = await MapCluster.StartAsync("strategy = master-slave");
        await cluster[1].PutAsync("ada", "100");
        await CompareStrategiesAsync((ExtendedActorSystem)cluster.System(1), "node-3");
        await cluster.StopAsync(2);
        cluster.StartAgain(2, "strategy = two-phase");

        ConsensusConfigurationException? refused = null;
        await UntilAsync(async () =>
        {
            var thrown = await Record.ExceptionAsync(() => cluster[2].GetAsync("ada", timeout: TimeSpan.FromSeconds(1)));
            refused = thrown as ConsensusConfigurationException;
            return refused is not null;
        });

        Assert.Contains("two-phase here, and master-slave at node-", refused!.Message, StringComparison.Ordinal);
        await cluster[1].PutAsync("ada", "60");
    }

    /// <summary>
    /// Lets a node compare its strategies with another's now, and not at its next tick. Before that, it cannot tell which of them is wrong.
    /// </summary>
    private static async Task CompareStrategiesAsync(ExtendedActorSystem system, string other)
    {
        var checks = new CopyPlaces(system, Consensus.Get(system), StrategyCheck.Name);
        var (own, question) = (await system.ActorSelection($"/system/{StrategyCheck.Name}").ResolveOne(Patience),
            new MapMessage { Status = new StatusRequest() });
        var client = new CopyClient(checks, TimeSpan.FromSeconds(1));
        MapMessage? theirs = null;
        await UntilAsync(async () => (theirs = await client.AskAsync(other, question, TimeSpan.FromSeconds(1), default)) is not null);

        own.Tell(theirs, checks.Find(other));
        await own.Ask<MapMessage>(question, Patience);
    }
}

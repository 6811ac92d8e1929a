using Akka.Consensus.Locks;
using Akka.Consensus.Replication;
using Akka.Consensus.Tests.Replication;
using Manual;
using Xunit;

namespace Akka.Consensus.Tests.Docs;

/// <summary>The manual's code about maps runs.</summary>
public abstract class MapSamplesSpec(int voters)
{
    [Theory(DisplayName = "The manual's transfer should happen")]
    [InlineData("paxos")]
    [InlineData("two-phase")]
    [InlineData("three-phase")]
    [InlineData("paxos-commit")]
    public async Task The_transfer_should_happen(string strategy)
    {
        await using var cluster = await MapCluster.StartAsync($"strategy = {strategy}", voters: voters);
        await cluster[0].PutAsync("all copies", "have started");

        Assert.True(await Samples.TransferAsync(cluster.System(0), default));
        Assert.True(await Samples.TransferAsync(cluster.System(1), default));
        await cluster[0].PutAsync("today", "rain");
        Assert.Equal("rain", (await cluster[2].GetAsync("today", Consistency.Causal(cluster[0].Seen))).Text());
        Assert.Equal(80, BitConverter.ToInt32((await cluster[2].GetAsync("bob", timeout: Patience)).Value.Span));
    }

    [Theory(DisplayName = "The manual's failover should let another copy serve")]
    [InlineData("strategy = master-slave")]
    [InlineData("strategy = backups, backup-interval = 100ms")]
    public async Task The_failover_should_let_another_copy_serve(string map)
    {
        // The list of what was discarded waits this long for the node that is lost.
        await using var cluster = await MapCluster.StartAsync("strategy = paxos", voters: voters,
            further: $"client.request-timeout = 5s, maps.stock {{ {map} }}");
        var stock = Enumerable.Range(0, voters).Select(node => ReplicatedMaps.Get(cluster.System(node)).Get("stock")).ToList();
        var last = await stock[0].PutAsync("ada", "100");
        await UntilAsync(async () => (await stock[1].ListCopiesAsync()).All(c => c.Position == last));
        await cluster.StopAsync(0);

        var copies = await stock[1].ListCopiesAsync(TimeSpan.FromSeconds(5));
        await stock[1].PromoteAsync(copies.Where(c => !c.IsSilent).MaxBy(c => c.Position)!.Node);

        Assert.Empty(await stock[1].ListDiscardedAsync());
        Assert.Equal("100", (await stock[2].GetAsync("ada", timeout: Patience)).Text());
    }

    [Fact(DisplayName = "A single write to a map with several masters should be read, and discard nothing")]
    public async Task The_cart_should_be_filled()
    {
        await using var cluster = await MapCluster.StartAsync("strategy = paxos", voters: voters,
            further: "maps.carts.strategy = multi-master");
        var carts = ReplicatedMaps.Get(cluster.System(2)).Get("carts");

        await carts.PutAsync("cart/ada", "2 apples");

        Assert.Equal("2 apples", (await carts.GetAsync("cart/ada", Consistency.Eventual)).Text());
        Assert.Empty(await carts.ListDiscardedAsync());
    }

    [Trait("Tier", "gate")]
    public sealed class OnThreeNodes() : MapSamplesSpec(3);

    [Trait("Tier", "long")]
    public sealed class OnFiveNodes() : MapSamplesSpec(5);
}

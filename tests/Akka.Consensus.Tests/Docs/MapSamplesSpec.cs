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
        Assert.Equal("rain", await Samples.TellAsync(cluster.System(0), cluster.System(2), default));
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

        Assert.Empty(await Samples.FailOverAsync(cluster.System(1), default));

        Assert.Equal("100", (await stock[2].GetAsync("ada", timeout: Patience)).Text());
    }

    [Fact(DisplayName = "The manual's cart should be filled")]
    public async Task The_cart_should_be_filled()
    {
        await using var cluster = await MapCluster.StartAsync("strategy = paxos", voters: voters,
            further: "maps.carts.strategy = multi-master");

        Assert.Equal("2 apples".Length, await Samples.FillCartAsync(cluster.System(2), default));
    }

    [Trait("Tier", "gate")]
    public sealed class OnThreeNodes() : MapSamplesSpec(3);

    [Trait("Tier", "long")]
    public sealed class OnFiveNodes() : MapSamplesSpec(5);
}

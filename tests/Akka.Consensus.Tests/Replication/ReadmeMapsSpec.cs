using Akka.Consensus.Tests.Docs;
using Xunit;

namespace Akka.Consensus.Tests.Replication;

/// <summary>The README's code about maps runs.</summary>
public abstract class ReadmeMapsSpec(int voters)
{
    [Theory(DisplayName = "The README's transfer should happen")]
    [InlineData("paxos")]
    [InlineData("two-phase")]
    [InlineData("three-phase")]
    [InlineData("paxos-commit")]
    public async Task The_transfer_should_happen(string strategy)
    {
        await using var cluster = await MapCluster.StartAsync($"strategy = {strategy}", voters: voters);
        await cluster[0].PutAsync("all copies", "have started");

        Assert.True(await ReadmeMaps.TransferAsync(cluster.System(0), default));
        Assert.True(await ReadmeMaps.TransferAsync(cluster.System(1), default));
        Assert.Equal("rain", await ReadmeMaps.TellAsync(cluster.System(0), cluster.System(2), default));
        Assert.Equal(80, BitConverter.ToInt32((await cluster[2].GetAsync("bob", timeout: Patience)).Value.Span));
    }

    [Theory(DisplayName = "The README's failover should let another copy serve")]
    [InlineData("strategy = master-slave")]
    [InlineData("strategy = backups, backup-interval = 100ms")]
    public async Task The_failover_should_let_another_copy_serve(string map)
    {
        // The list of what was discarded waits this long for the node that is lost.
        await using var cluster = await MapCluster.StartAsync(map, voters: voters, further: "client.request-timeout = 5s");
        var last = await cluster[0].PutAsync("ada", "100");
        await UntilAsync(async () => (await cluster[1].ListCopiesAsync()).All(c => c.Position == last));
        await cluster.StopAsync(0);

        Assert.Empty(await ReadmeMaps.FailOverAsync(cluster.System(1), default));

        Assert.Equal("100", (await cluster[2].GetAsync("ada", timeout: Patience)).Text());
    }

    [Fact(DisplayName = "The README's cart should be filled")]
    public async Task The_cart_should_be_filled()
    {
        await using var cluster = await MapCluster.StartAsync("strategy = multi-master", voters: voters);

        Assert.Equal("2 apples".Length, await ReadmeMaps.FillCartAsync(cluster.System(2), default));
    }

    [Trait("Tier", "gate")]
    public sealed class OnThreeNodes() : ReadmeMapsSpec(3);

    [Trait("Tier", "long")]
    public sealed class OnFiveNodes() : ReadmeMapsSpec(5);
}

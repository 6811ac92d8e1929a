using Akka.Consensus.Locks;
using Akka.Consensus.Replication;
using Xunit;

namespace Akka.Consensus.Tests.Replication;

/// <summary>The map operations that an application uses, under each strategy.</summary>
[Collection(nameof(AllMaps))]
public sealed class EveryStrategySpec(AllMaps cluster)
{
    [Theory(DisplayName = "A map should support reads, writes, compare-and-set and atomic multi-key writes from every member")]
    [InlineData("paxos")]
    [InlineData("master-slave")]
    [InlineData("backups")]
    [InlineData("two-phase")]
    [InlineData("three-phase")]
    [InlineData("paxos-commit")]
    public async Task A_map_should_be_written_and_read(string strategy)
    {
        var map = cluster.OfMember(strategy);
        var patience = Patience;

        var ada = await map.PutAsync("ada", "100");
        Assert.True(ada > 0);
        Assert.Equal("100", (await cluster[1, strategy].GetAsync("ada", timeout: patience)).Text());
        Assert.Equal(new MapValue(default, 0).Version, (await map.GetAsync("bob", timeout: patience)).Version);

        var first = await cluster[2, strategy].CompareAndSetAsync("bob", Texts.Bytes("0"), expected: 0, timeout: patience);
        var second = await cluster[0, strategy].CompareAndSetAsync("bob", Texts.Bytes("1"), expected: 0, timeout: patience);
        Assert.Equal((true, null), (first.IsWritten, first.Conflict));
        Assert.Equal((false, first.Version, "bob"), (second.IsWritten, second.Version, second.Conflict));

        var moved = await map.TransactAsync([new("ada", ada), new("bob", first.Version)],
            [new("ada", Texts.Bytes("60")), new("bob", Texts.Bytes("40"))], timeout: patience);
        var late = await cluster[1, strategy].TransactAsync([new("ada", ada)], [new("carl", Texts.Bytes("100"))], timeout: patience);
        Assert.True(moved.IsWritten);
        Assert.Equal((false, "ada"), (late.IsWritten, late.Conflict));
        Assert.True((await map.TransactAsync([new("ada", moved.Version), new("carl", 0)], [], timeout: patience)).IsWritten);

        foreach (var consistency in new[] { Consistency.Linearizable, Consistency.Sequential, Consistency.Causal(map.Seen) })
            Assert.Equal("60", (await map.GetAsync("ada", consistency, patience)).Text());
        for (var node = 0; node < 3; node++)
            await MapCluster.UntilReadAsync(cluster[node, strategy], "bob", "40");

        var numbers = new TypedMap<int>(map);
        Assert.Equal((0, 0), await numbers.GetAsync("dora", timeout: patience));
        var set = await numbers.CompareAndSetAsync("dora", 2, await numbers.PutAsync("dora", 1, patience), patience);
        var last = await numbers.TransactAsync([new("dora", set.Version)], [("dora", 3)], patience);
        Assert.Equal((3, last.Version), await numbers.GetAsync("dora", timeout: patience));
    }

    [Theory(DisplayName = "A process should read its own writes, and those covered by a causal token, at any copy")]
    [InlineData("paxos")]
    [InlineData("master-slave")]
    public async Task What_a_client_is_told_it_should_find(string strategy)
    {
        var writer = cluster.OfMember(strategy);
        for (var i = 1; i <= 50; i++)
        {
            await writer.PutAsync("news", $"{i}");

            Assert.Equal($"{i}", (await cluster[2, strategy].GetAsync("news", Consistency.Causal(writer.Seen), Patience)).Text());
            Assert.Equal($"{i}", (await writer.GetAsync("news", Consistency.Sequential, Patience)).Text());
        }
    }
}

using Akka.Consensus.Locks;
using Akka.Consensus.Replication;
using Xunit;

namespace Akka.Consensus.Tests.Replication;

/// <summary>What a read at each consistency level may and may not miss, at a copy that is cut off from the others.</summary>
[Trait("Tier", "gate")]
public sealed class ReadLevelsSpec
{
    private static readonly TimeSpan Short = TimeSpan.FromSeconds(1);

    [Theory(DisplayName = "A lagging copy should answer only the reads whose consistency level allows its state")]
    [InlineData("paxos")]
    [InlineData("master-slave")]
    public async Task A_copy_that_is_behind_should_answer_those_who_may_see_it(string strategy)
    {
        await using var cluster = await MapCluster.StartAsync($"strategy = {strategy}", canBeCut: true);
        var old = await cluster[0].PutAsync("ada", "old");
        await (strategy == "paxos" ? cluster.UntilAppliedAsync(cluster[0].Seen) : MapCluster.UntilShippedAsync(cluster[2], old));
        await cluster.CutAsync(2);
        await cluster[0].PutAsync("ada", "new");
        var told = cluster[0].Seen;
        Task<MapValue> ReadAsync(Consistency consistency, TimeSpan timeout) => cluster[2].GetAsync("ada", consistency, timeout);

        Assert.Equal("old", (await ReadAsync(Consistency.Eventual, Patience)).Text());
        Assert.Equal("old", (await ReadAsync(Consistency.Sequential, Patience)).Text());
        Assert.Equal("old", (await ReadAsync(Consistency.Causal(default), Patience)).Text());
        await Assert.ThrowsAsync<ConsensusUnavailableException>(() => ReadAsync(Consistency.Causal(told), Short));
        await Assert.ThrowsAsync<ConsensusUnavailableException>(() => ReadAsync(Consistency.Linearizable, Short));

        await cluster.HealAsync(2);
        Assert.Equal("new", (await ReadAsync(Consistency.Causal(told), Patience)).Text());
        Assert.Equal("new", (await ReadAsync(Consistency.Linearizable, Patience)).Text());
    }
}

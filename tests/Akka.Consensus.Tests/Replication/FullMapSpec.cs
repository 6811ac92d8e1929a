using Akka.Consensus.Locks;
using Akka.Consensus.Replication;
using Xunit;

namespace Akka.Consensus.Tests.Replication;

/// <summary>A Paxos map that is filled to its real limit.</summary>
[Trait("Tier", "long")]
public sealed class FullMapSpec
{
    // 128 MiB, without the 4 MiB of the history, in entries of a value, a key of 5 bytes, and 20 bytes more.
    private const int Fitting = 124 * 1024 * 1024 / ((16 * 1024) + 5 + 20);

    [Fact(DisplayName = "A full map should refuse a write on all voters alike, and take one again after a removal")]
    public async Task A_full_map_should_refuse_a_write()
    {
        await using var cluster = await MapCluster.StartAsync("strategy = paxos", further: "election-timeout = 5s");
        var (map, value) = (cluster[0], new byte[16 * 1024]);
        await map.RemoveAsync("none", Patience); // waits until the map has its terms

        await Parallel.ForAsync(0, Fitting, new ParallelOptions { MaxDegreeOfParallelism = 16 },
            async (i, token) => await map.PutAsync($"{i:D5}", value, Patience, token));

        await Assert.ThrowsAsync<MapFullException>(() => map.PutAsync("extra", value, Patience));
        for (var node = 0; node < 3; node++)
            Assert.Equal(0, (await cluster[node].GetAsync("extra", Consistency.Causal(map.Seen), Patience)).Version);
        Assert.True(await map.RemoveAsync("00000", Patience));
        Assert.Equal(Fitting + 2, await map.PutAsync("extra", value, Patience));
    }
}

using Akka.Consensus.TestKit;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Consensus.Tests.Kit;

[Trait("Tier", "gate")]
public sealed class PartitionSpec(ITestOutputHelper output) : ConsensusSpec(output)
{
    [Fact]
    public async Task Only_one_of_two_works_in_a_partition()
    {
        var (first, second) = (Roles[0], Roles[1]);
        LockHandle held = await Cluster[first].Locks.Get("nightly").AcquireAsync();

        await Conductor.IsolateAsync(first);
        await RunOnAsync(async node =>
        {
            await using LockHandle next = await node.Locks.Get("nightly").AcquireAsync(TimeSpan.FromMinutes(1));
            Assert.True(held.Lost.IsCancellationRequested);     // the first has stopped before the second begins
        }, second);

        await Conductor.HealAsync();
        await Cluster.EachVoterVotesAsync();
    }
}

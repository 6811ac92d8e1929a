using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Tests.Hosting;
using Akka.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Clustering;

/// <summary>A region stops before all other regions have acknowledged the hand-off of its shard.</summary>
[Trait("Tier", "gate")]
public sealed class InterruptedHandOffSpec : ClusteredHosts
{
    private const string Timeouts = """
        akka.cluster.sharding.handoff-timeout = 1h
        akka.coordinated-shutdown.phases.cluster-sharding-shutdown-region.timeout = 2s
        """;

    [Fact]
    public async Task The_shard_should_move_without_waiting_for_the_hand_off_timeout()
    {
        var staying = await StartAsync(AddRegion, Timeouts);
        var region = (IInternalActorRef)Find<ShardRegion>(staying);
        await region.Ask<IActorRef>("a", Patience);
        var leaving = await StartAsync(AddRegion, Timeouts);
        await UntilUpAsync(staying, leaving);
        Assert.True((await Find<ShardRegion>(leaving).Ask<IActorRef>("b", Patience)).Path.Address.HasLocalScope);

        region.Suspend();
        await leaving.StopAsync();
        await UntilAsync(() => Cluster.Cluster.Get(staying.System()).State.Members.Count == 1);
        region.Resume();

        Assert.True((await region.Ask<IActorRef>("b", Patience)).Path.Address.HasLocalScope);
    }

    private static void AddRegion(AkkaConfigurationBuilder akka) =>
        akka.WithShardRegion<ShardRegion>("orders", _ => Props.Create<Runner>(), ByText, InDistributedData);
}

using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Clustering;
using Akka.Consensus.Tests.Hosting;
using Akka.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Clustering;

/// <summary>A region runs a shard that its coordinator has forgotten. The chaos test's <c>two-clusters</c> has the real cause.</summary>
[Trait("Tier", "gate")]
public sealed class StrayShardsSpec : ClusteredHosts
{
    private const string Stray = "a/b c";

    [Fact]
    public async Task Only_the_forgotten_shard_should_move_to_its_new_region()
    {
        var oldest = await StartAsync(AddRegion);
        await Find<ShardRegion>(oldest).Ask<IActorRef>("first", Patience);
        var other = await StartAsync(AddRegion);
        await UntilUpAsync(oldest, other);
        var region = (ActorRefWithCell)Find<ShardRegion>(other);
        var known = await region.Ask<ActorRefWithCell>("second", Patience);
        var hostShard = typeof(ShardRegion).Assembly.GetType("Akka.Cluster.Sharding.ShardCoordinator+HostShard", throwOnError: true)!;
        await region.Ask(Activator.CreateInstance(hostShard, Stray)!, Patience);
        var forgotten = await region.Ask<ActorRefWithCell>(Stray, Patience);
        var empty = Find<ShardRegion>(await StartAsync(AddRegion));
        var successor = empty.Ask<IActorRef>(Stray, Patience);
        await UntilAsync(() => ((ActorRefWithCell)empty).Children.Any());

        other.System().ActorOf(Props.Create<StrayShards>(Cluster.Cluster.Get(other.System()), region));

        await forgotten.WatchAsync().WaitAsync(Patience);
        Assert.Equal((await successor).Path.Uid, (await region.Ask<IActorRef>(Stray, Patience)).Path.Uid);
        Assert.Same(known, await region.Ask<IActorRef>("second", Patience));
    }

    private static void AddRegion(AkkaConfigurationBuilder akka) =>
        akka.WithShardRegion<ShardRegion>("orders", _ => Props.Create<Runner>(), ByText, InDistributedData);
}

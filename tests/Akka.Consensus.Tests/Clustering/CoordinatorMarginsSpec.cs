using System.Reflection;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Internals;
using Akka.Hosting;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Clustering;

/// <summary>While the library is added or removed, only Akka's margin keeps a shard from running twice on members without leases.</summary>
[Trait("Tier", "gate")]
public sealed class CoordinatorMarginsSpec : ClusteredHosts
{
    private const string Settings = """
        akka.cluster.split-brain-resolver.stable-after = 25s
        akka.cluster.sharding { coordinator-failure-backoff = 100ms, distributed-data.durable.keys = [] }
        """;

    [Fact]
    public async Task A_coordinator_should_have_a_margin_once_a_member_without_leases_hosts_its_shards()
    {
        var upgraded = await StartAsync(AddRegion, Settings);
        await UntilAsync(() => MarginOf(upgraded) == TimeSpan.Zero);

        var seed = await StartMemberAsync(_ => { }, place: 1);
        await UntilUpAsync(upgraded, seed);
        await CoordinatorMargins.Of(upgraded.System()).RefreshAsync(ClusterOf(upgraded).State.Members);
        await Find<ShardRegion>(upgraded).Ask<IActorRef>("first", Patience);
        Assert.Equal(TimeSpan.Zero, MarginOf(upgraded));

        await StartMemberAsync(akka => AddRegion(akka.AddHocon($"{Settings}\nakka.cluster.roles = [any]", HoconAddMode.Prepend)), place: 2);

        await UntilAsync(() => MarginOf(upgraded) == TimeSpan.FromSeconds(25));
        await Find<ShardRegion>(upgraded).Ask<IActorRef>("first", Patience);
        Assert.Equal(TimeSpan.Zero, ClusterOf(upgraded).DowningProvider.DownRemovalMargin);
    }

    private static void AddRegion(AkkaConfigurationBuilder akka) =>
        akka.WithShardRegion<ShardRegion>("orders", _ => Props.Create<Runner>(), ByText,
            new() { StateStoreMode = StateStoreMode.DData, Role = "any" });

    /// <summary>What Akka's coordinator has read; null while none runs. Nothing else shows that without waiting for the margin.</summary>
    private static TimeSpan? MarginOf(IHost host)
    {
        var coordinator = host.System().FindLocal("system", "sharding", "ordersCoordinator", "singleton", "coordinator");
        var actor = Field((coordinator as ActorRefWithCell)?.Underlying as ActorCell, "<Actor>k__BackingField");
        return Field(Field(actor, "_baseImpl"), "_removalMargin") as TimeSpan?;

        static object? Field(object? of, string name) =>
            of?.GetType().GetField(name, BindingFlags.Instance | BindingFlags.NonPublic)!.GetValue(of);
    }
}

using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Clustering;

/// <summary>Two regions start the same shard. In the chaos test's <c>two-clusters</c>, a second cluster causes that.</summary>
[Trait("Tier", "gate")]
public sealed class StrayShardsSpec : ClusteredHosts
{
    private const string Stray = "a/b c";
    private const string Role = "orders";
    private const string NoRebalancing = "akka.cluster.sharding.rebalance-interval = 1h";

    [Fact]
    public async Task Only_a_forgotten_shard_should_be_handed_off_even_between_hardened_members()
    {
        var handedOff = new ConcurrentQueue<IActorRef>();
        var oldest = await StartHardenedAsync();
        await AskAsync(oldest, "first");
        var holder = await StartHardenedAsync();
        await UntilUpAsync(oldest, holder);
        var known = await AskAsync(holder, "second");
        var forgotten = await StartForgottenAsync(holder, Stray);

        // The coordinator allocates no shard to a member that is still joining.
        var newest = await StartHardenedAsync();
        await UntilUpAsync(oldest, holder, newest);
        var successor = await AskAsync(newest, Stray);

        Assert.True(successor.Path.Address.HasLocalScope);
        Assert.Same(forgotten, Assert.Single(handedOff));
        Assert.Equal(successor.Path.Uid, (await AskAsync(holder, Stray)).Path.Uid);
        Assert.Same(known, await AskAsync(holder, "second"));

        Task<IHost> StartHardenedAsync() => StartAsync(akka => akka.WithHardenedSerialization().WithShardRegion<ShardRegion>("orders",
            _ => Props.Create<Entity>(handedOff), ByText,
            new() { StateStoreMode = StateStoreMode.DData, HandOffStopMessage = Done.Instance }), NoRebalancing);
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task A_shard_should_move_if_a_new_coordinator_has_an_empty_journal()
    {
        var voter = await StartAsync();
        var oldest = await StartInRoleAsync();
        await AskAsync(oldest, "first");
        var holder = await StartInRoleAsync();
        await UntilUpAsync(voter, oldest, holder);
        var forgotten = await AskAsync(holder, Stray);
        await oldest.StopAsync();
        await AskAsync(holder, "second");

        var successor = await AskAsync(await StartInRoleAsync(), Stray);

        await forgotten.WatchAsync().WaitAsync(Patience);
        Assert.True(successor.Path.Address.HasLocalScope);
        Assert.Equal(successor.Path.Uid, (await AskAsync(holder, Stray)).Path.Uid);

        Task<IHost> StartInRoleAsync() => StartAsync(
            akka => akka.WithShardRegion<ShardRegion>("orders", _ => Props.Create<Runner>(), ByText, new() { Role = Role }),
            NoRebalancing, Role);
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task A_shard_that_is_allocated_to_the_holder_should_stay_there()
    {
        var holder = await StartAsync(AddRegion, NoRebalancing);
        var entity = await AskAsync(holder, Stray);
        var other = await StartAsync(AddRegion, NoRebalancing);
        await UntilUpAsync(holder, other);

        await StartUnallocatedAsync(other, Stray);

        await UntilAsync(() => !((ActorRefWithCell)Find<ShardRegion>(other)).Children.Any());
        Assert.Equal(entity.Path.Uid, (await AskAsync(other, Stray)).Path.Uid);

        static void AddRegion(AkkaConfigurationBuilder akka) =>
            akka.WithShardRegion<ShardRegion>("orders", _ => Props.Create<Runner>(), ByText, InDistributedData);
    }

    [Fact]
    public async Task A_region_should_not_restart_a_forgotten_shard_that_has_lost_its_lease()
    {
        var former = await StartAsync(AddRegion, NoRebalancing);
        var known = await AskAsync(former, "first");
        var forgotten = await StartForgottenAsync(former, Stray);
        var locks = ReplicatedLocks.Get(former.System());
        var lease = (await locks.ListAsync()).Single(held => held.Name.EndsWith(Stray, StringComparison.Ordinal));
        await locks.ForceReleaseAsync(lease.Name, lease.Token, "test");
        await forgotten.WatchAsync().WaitAsync(Patience);

        var successor = await AskAsync(await StartAsync(AddRegion, NoRebalancing), Stray);

        Assert.Equal(successor.Path.Uid, (await AskAsync(former, Stray)).Path.Uid);
        Assert.Same(known, await AskAsync(former, "first"));

        static void AddRegion(AkkaConfigurationBuilder akka) =>
            akka.WithShardRegion<ShardRegion>("orders", _ => Props.Create<Runner>(), ByText, new());
    }

    private static Task<IActorRef> AskAsync(IHost host, string entity) => Find<ShardRegion>(host).Ask<IActorRef>(entity, Patience);

    /// <summary>Asks the shard itself. Its region would buffer the message during the start, and might ask for an allocation.</summary>
    private static async Task<IActorRef> StartForgottenAsync(IHost host, string entity)
    {
        await StartUnallocatedAsync(host, entity);
        var shard = ((ActorRefWithCell)Find<ShardRegion>(host)).GetSingleChild(Uri.EscapeDataString(entity));
        return await shard.Ask<IActorRef>(entity, Patience);
    }

    private static Task<object> StartUnallocatedAsync(IHost host, string shard)
    {
        var hostShard = typeof(ShardRegion).Assembly.GetType("Akka.Cluster.Sharding.ShardCoordinator+HostShard", throwOnError: true)!;
        return Find<ShardRegion>(host).Ask(Activator.CreateInstance(hostShard, shard)!, Patience);
    }

    private sealed class Entity : ReceiveActor
    {
        public Entity(ConcurrentQueue<IActorRef> handedOff)
        {
            Receive<string>(_ => Sender.Tell(Self));
            Receive<Done>(_ =>
            {
                handedOff.Enqueue(Self);
                Context.Stop(Self);
            });
        }
    }
}

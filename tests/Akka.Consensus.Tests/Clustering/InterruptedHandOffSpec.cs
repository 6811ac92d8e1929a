using Akka.Actor;
using Akka.Actor.Dsl;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Event;
using Akka.Hosting;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Clustering;

/// <summary>A shard whose hand-off is interrupted must move without waiting for Akka's timeout.</summary>
[Trait("Tier", "gate")]
public sealed class InterruptedHandOffSpec : ClusteredHosts
{
    private const string Timeouts = """
        akka.cluster.sharding.handoff-timeout = 1h
        akka.cluster.sharding.rebalance-interval = 200ms
        akka.cluster.sharding.coordinator-failure-backoff = 200ms
        akka.coordinated-shutdown.phases.cluster-sharding-shutdown-region.timeout = 2s
        """;

    private StateStoreMode _mode = StateStoreMode.DData;

    [Theory]
    [InlineData(StateStoreMode.DData)]
    [InlineData(StateStoreMode.Persistence)]
    public async Task A_shard_should_move_if_its_region_stops_before_another_has_acknowledged(StateStoreMode mode)
    {
        _mode = mode;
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

    [Fact]
    public async Task A_shard_should_move_if_it_stops_with_the_request_in_its_mailbox()
    {
        var (host, entity) = await StartWithTwoShardsAsync();
        var shard = (ActorRefWithCell)entity.Parent;
        shard.Suspend();
        await StartAsync(AddRegion, Timeouts);
        await UntilAsync(() => shard.Underlying.HasMessages);

        shard.Stop();

        Assert.False((await Find<ShardRegion>(host).Ask<IActorRef>("a", Patience)).Path.Address.HasLocalScope);
    }

    [Fact]
    public async Task A_shard_should_move_if_it_loses_its_lease_while_it_stops_its_entities()
    {
        var (host, entity) = await StartWithTwoShardsAsync();
        var gate = new TaskCompletionSource();
        await Runner.BlockAsync(entity, gate.Task);
        await StartAsync(AddRegion, Timeouts);
        await UntilAsync(() => entity.Underlying.HasMessages);
        var locks = ReplicatedLocks.Get(host.System());
        var lease = (await locks.ListAsync()).Single(held => held.Name.EndsWith("orders-a", StringComparison.Ordinal));

        await locks.ForceReleaseAsync(lease.Name, lease.Token, "test");
        await UntilAsync(() => ((ActorRefWithCell)entity.Parent).Children.Count() == 1);
        gate.SetResult();

        Assert.False((await Find<ShardRegion>(host).Ask<IActorRef>("a", Patience)).Path.Address.HasLocalScope);
    }

    [Fact]
    public async Task A_shard_should_move_if_its_coordinator_restarts_while_it_stops_its_entities()
    {
        var (host, entity) = await StartWithTwoShardsAsync();
        var gate = new TaskCompletionSource();
        await Runner.BlockAsync(entity, gate.Task);
        await StartAsync(AddRegion, Timeouts);
        await UntilAsync(() => entity.Underlying.HasMessages);
        var system = host.System();
        system.EventStream.Subscribe<UnhandledMessage>(system.ActorOf(actor => actor.Receive<UnhandledMessage>(
            ignored => ignored.Message.GetType().Name == "HandOff", (_, _) => gate.TrySetResult())));

        var path = system.ActorSelection("/system/sharding/ordersCoordinator/singleton/coordinator");
        var coordinator = await path.ResolveOne(Patience);
        system.Stop(coordinator);

        // From 1.5.77 on, Akka handles the repeated request itself. The stop then ends first, and the shard may start here again.
        if (typeof(ShardRegion).Assembly.GetName().Version >= new Version(1, 5, 77))
        {
            await coordinator.WatchAsync().WaitAsync(Patience);
            gate.TrySetResult();
            await entity.WatchAsync().WaitAsync(Patience);
            Assert.NotEqual(entity, await Find<ShardRegion>(host).Ask<IActorRef>("a", Patience));
            return;
        }

        await gate.Task.WaitAsync(Patience);

        Assert.False((await Find<ShardRegion>(host).Ask<IActorRef>("a", Patience)).Path.Address.HasLocalScope);
    }

    /// <returns>The host, and the entity whose shard Akka moves to the next member.</returns>
    private async Task<(IHost Host, ActorRefWithCell Entity)> StartWithTwoShardsAsync()
    {
        var host = await StartAsync(AddRegion, Timeouts);
        var entity = await Find<ShardRegion>(host).Ask<ActorRefWithCell>("a", Patience);
        await Find<ShardRegion>(host).Ask<IActorRef>("b", Patience);
        return (host, entity);
    }

    private void AddRegion(AkkaConfigurationBuilder akka) =>
        akka.WithShardRegion<ShardRegion>("orders", _ => Props.Create<Runner>(), ByText, new ShardOptions { StateStoreMode = _mode });
}

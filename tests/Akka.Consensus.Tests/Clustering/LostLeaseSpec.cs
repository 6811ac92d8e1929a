using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Clustering.Leases;
using Akka.Event;
using Akka.Hosting;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Clustering;

/// <summary>What singletons and entities do when their lease is lost or handed over.</summary>
[Trait("Tier", "gate")]
public sealed class LostLeaseSpec : ClusteredHosts
{
    private const string NoPhaseTimeouts = """
        akka.coordinated-shutdown.phases { cluster-sharding-shutdown-region.timeout = 1h, cluster-exiting.timeout = 1h }
        """;

    private readonly TaskCompletionSource _gate = new();

    [Theory]
    [InlineData(true, false)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false, "off")]
    [InlineData(false, false, "off")]
    public async Task No_queued_message_should_begin_after_a_loss(bool isSingleton, bool isHandingOver, string workarounds = "on")
    {
        var host = await StartAsync(AddActors, $"{NoPhaseTimeouts}\nakka.consensus.akka-workarounds = {workarounds}");
        var actor = await (isSingleton ? Find<Runner>(host) : Find<ShardRegion>(host)).Ask<IActorRef>("a", Patience);
        var child = await actor.Ask<IActorRef>((IActorContext c) => c.Sender.Tell(c.ActorOf<Runner>()), Patience);
        var successor = isHandingOver ? await StartAsync(AddActors) : host;
        await UntilUpAsync([.. new[] { host, successor }.Distinct()]);
        await Runner.BlockAsync(actor, _gate.Task);
        var hasBegun = false;
        actor.Tell((IActorContext _) => { hasBegun = true; });
        if (isHandingOver)
        {
            _ = host.StopAsync();
            await UntilAsync(() => ((ActorRefWithCell)actor).Underlying.NumberOfMessages > 1);
        }

        await ForceReleaseLeasesAsync(host);

        await child.WatchAsync().WaitAsync(Patience);
        _gate.SetResult();
        await actor.WatchAsync().WaitAsync(Patience);
        Assert.False(hasBegun);
        if (isHandingOver)
            return;
        await UntilAsync(() =>
        {
            Find<ShardRegion>(host).Tell("a");
            return Local(host, actor.Path.Elements) is { } next && !next.Equals(actor);
        });
    }

    [Fact]
    public async Task A_singleton_that_had_stopped_before_a_loss_should_start_again_only_with_the_lease()
    {
        var host = await StartAsync(akka => akka.WithSingleton<Runner>("one", Props.Create<Runner>()));
        await (await Find<Runner>(host).Ask<IActorRef>("a", Patience)).GracefulStop(Patience);
        await Log.FirstAsync<Info>("was terminated");
        var manager = Assert.Single(LeaseOwners.Of(host.System()).All);

        // The manager logs this between its new request and its release of the lost lease.
        host.System().EventStream.Subscribe(new Pause(host.System(), "[Oldest -> AcquiringLease]", () => manager.WaitingSince is null),
            typeof(Info));
        await ForceReleaseLeasesAsync(host);

        await UntilAsync(() => Local(host, ["user", "one", "one"]) is not null);
        Assert.True(manager.IsHolding);
    }

    [Fact]
    public async Task A_hand_over_should_wait_neither_for_another_singleton_nor_for_a_retry()
    {
        var first = await StartAsync(AddTwo, NoPhaseTimeouts);
        await Runner.BlockAsync(await Find<LostLeaseSpec>(first).Ask<IActorRef>("a", Patience), _gate.Task);
        await Find<Runner>(first).Ask<IActorRef>("a", Patience);
        var second = await StartAsync(AddTwo, """
            akka { cluster.singleton.lease-retry-interval = 1h, coordination.lease.consensus.lease-operation-timeout = 1m }
            """);
        await UntilUpAsync(first, second);

        _ = first.StopAsync();

        await UntilAsync(() => Local(second, ["user", "one", "one"]) is not null);
        _gate.SetResult();

        static void AddTwo(AkkaConfigurationBuilder akka) => AddActors(akka.WithSingleton<LostLeaseSpec>("slow", Props.Create<Runner>()));
    }

    [Fact]
    public async Task The_last_member_should_stop_without_waiting_for_a_quorum()
    {
        var voter = await StartAsync();
        var last = await StartAsync(hocon: NoPhaseTimeouts);
        await UntilUpAsync(voter, last);
        await voter.StopAsync();
        await UntilUpAsync(last);
        var region = await ClusterSharding.Get(last.System()).StartAsync("many", Props.Create<Runner>(),
            ClusterShardingSettings.Create(last.System()).WithStateStoreMode(StateStoreMode.DData), ByText);
        region.Tell("a");
        await UntilAsync(() => Warnings.Any(line => line.Contains("Trying to register to coordinator", StringComparison.Ordinal)));

        await last.StopAsync().WaitAsync(Patience);

        Assert.True(last.System().WhenTerminated.IsCompleted);
    }

    private static ActorRefWithCell? Local(IHost host, IReadOnlyList<string> path) =>
        ((ExtendedActorSystem)host.System()).Provider.RootGuardian.GetChild(path) as ActorRefWithCell;

    private static void AddActors(AkkaConfigurationBuilder akka) => akka.WithSingleton<Runner>("one", Props.Create<Runner>())
        .WithShardRegion<ShardRegion>("many", _ => Props.Create<Runner>(), ByText, InDistributedData);

    private static async Task ForceReleaseLeasesAsync(IHost host)
    {
        var locks = ReplicatedLocks.Get(host.System());
        foreach (var lease in (await locks.ListAsync()).Where(l => l.Name.EndsWith("/one", StringComparison.Ordinal)
            || l.Name.EndsWith("many-a", StringComparison.Ordinal)))
        {
            await locks.ForceReleaseAsync(lease.Name, lease.Token, "test");
        }
    }

    /// <summary>Holds up the thread that logs a text, until a condition is met.</summary>
    private sealed class Pause(ActorSystem system, string text, Func<bool> until) : MinimalActorRef
    {
        public override ActorPath Path { get; } = ((ExtendedActorSystem)system).Provider.TempPath();

        public override IActorRefProvider Provider => ((ExtendedActorSystem)system).Provider;

        protected override void TellInternal(object message, IActorRef sender)
        {
            if ($"{message}".Contains(text, StringComparison.Ordinal))
                SpinWait.SpinUntil(until, Patience);
        }
    }
}

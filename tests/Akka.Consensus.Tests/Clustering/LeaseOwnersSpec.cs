using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Clustering;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Hosting;
using Akka.Coordination;
using Akka.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Clustering;

/// <summary>No singleton or entity runs without a lease.</summary>
[Trait("Tier", "gate")]
public sealed class LeaseOwnersSpec : ClusteredHosts
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_shutdown_should_not_free_the_lease_of_a_busy_actor(bool isSingleton)
    {
        var host = await StartAsync(AddActors, """
            akka.consensus.client.leave-timeout = 500ms
            akka.coordinated-shutdown.phases {
              cluster-sharding-shutdown-region.timeout = 100ms, cluster-exiting.timeout = 100ms, cluster-shutdown.timeout = 10m
            }
            """);
        var actor = await (isSingleton ? Find<Runner>(host) : Find<ShardRegion>(host)).Ask<IActorRef>("a", Patience);
        var token = LeaseOwners.Of(host.System()).FindToken(actor);
        var isAfterSession = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var mayEnd = new TaskCompletionSource<Done>(TaskCreationOptions.RunContinuationsAsynchronously);
        await Runner.BlockAsync(actor, mayEnd.Task);
        CoordinatedShutdown.Get(host.System()).AddTask(CoordinatedShutdown.PhaseClusterShutdown, "test", () =>
        {
            isAfterSession.SetResult();
            return mayEnd.Task;
        });

        _ = host.StopAsync();

        try
        {
            await isAfterSession.Task.WaitAsync(Patience);
            var owner = Assert.Single(LeaseOwners.Of(host.System()).All, owner => owner.LastGrant?.Token == token);
            Assert.True(owner.IsHolding);
            Assert.False(owner.WhenStoppedAsync().IsCompleted);
            Assert.Contains(await ReplicatedLocks.Get(host.System()).ListAsync(timeout: Patience), held => held.Token == token);
        }
        finally
        {
            mayEnd.SetResult(Done.Instance);
        }
    }

    [Fact]
    public async Task An_unrecognized_actor_of_Akka_should_get_no_lease_under_any_name()
    {
        var host = await StartAsync(AddActors);
        var system = (ExtendedActorSystem)host.System();
        var lease = LeaseProvider.Get(system).GetLease("any", LeaseCheck.LeasePath, "owner").Settings;
        await Find<Runner>(host).Ask<IActorRef>("a", Patience);
        var proxy = new LeaseOwner(system, Find<Runner>(host));

        Assert.Null(LeaseOwners.Of(system).FindRefusal(caller: null, lease, isCreatedByAkka: false));
        Assert.NotNull(LeaseOwners.Of(system).FindRefusal(proxy, lease, isCreatedByAkka: false));
    }

    [Fact]
    public async Task A_member_that_selects_the_provider_without_leases_should_down_itself_with_a_closed_gate()
    {
        var host = await StartMemberAsync(akka => akka.WithConsensusForDevelopment().AddHocon($"""
            akka.cluster.downing-provider-class = "{typeof(ConsensusDowningProvider).AssemblyQualifiedName}"
            """, HoconAddMode.Prepend));
        var (gate, state) = (LeaseGate.Of(host.System()), MemberState.Of(host.System()));

        await host.System().WhenTerminated.WaitAsync(Patience);

        Assert.Contains("requires a lease", state.DownReason, StringComparison.Ordinal);
        Assert.False(gate.IsOpen);
    }

    [Fact]
    public Task Unrecognized_shard_regions_should_be_refused() =>
        new AlteredAkka(("Akka.Cluster.Sharding", "ShardRegion")).RunAsync(AssertShardingIsRefusedAsync);

    private static Task AssertShardingIsRefusedAsync()
    {
        var refusal = Assert.Throws<ConsensusConfigurationException>(() => LeaseCheck.Require(Akka.Configuration.Config.Empty));
        Assert.Contains("does not recognize the shard regions", refusal.Message, StringComparison.Ordinal);
        return Task.CompletedTask;
    }

    private static void AddActors(AkkaConfigurationBuilder akka) => akka.WithSingleton<Runner>("one", Props.Create<Runner>())
        .WithShardRegion<ShardRegion>("many", _ => Props.Create<Runner>(), ByText, InDistributedData);
}

using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Clustering;

/// <summary><c>WithConsensusClustering</c> on a cluster of one.</summary>
public sealed class ClusteringSetupSpec
{
    private static readonly IMessageExtractor ByText = HashCodeMessageExtractor.Create(1, id => id as string);

    [Fact(DisplayName = "A singleton and an entity should get tokens without further options, and another actor should be told why not")]
    public async Task Singletons_and_entities_should_have_tokens()
    {
        using var host = Create(akka => akka.WithSingleton<TokenTeller>("one", Props.Create<TokenTeller>())
            .WithShardRegion<ShardRegion>("many", _ => Props.Create<TokenTeller>(), ByText,
                new() { StateStoreMode = StateStoreMode.DData }));
        await host.StartAsync();
        var (system, actors) = (host.Services.GetRequiredService<ActorSystem>(), host.Services.GetRequiredService<ActorRegistry>());

        var tokens = await Task.WhenAll(actors.Get<TokenTeller>().Ask<long>("a", Patience),
            actors.Get<ShardRegion>().Ask<long>("a", Patience));
        var leases = (await ReplicatedLocks.Get(system).ListAsync()).Where(l => l.Name.StartsWith("akka.coord", StringComparison.Ordinal));

        Assert.Equal(tokens.Order(),
            leases.Where(l => !l.Name.Contains("Coordinator", StringComparison.Ordinal)).Select(l => l.Token.Value).Order());
        Assert.Single(leases, l => l.Name.Contains("manyCoordinator", StringComparison.Ordinal));
        await Assert.ThrowsAsync<InvalidOperationException>(() => system.ActorOf(Props.Create<TokenTeller>()).Ask<long>("a", Patience));
        await host.StopAsync();
    }

    [Fact(DisplayName = "On a downed node, a singleton's lease should stay held until the singleton has stopped")]
    public async Task A_lease_should_outlast_a_slow_singleton()
    {
        using var host = Create(akka => akka.AddHocon("akka.cluster.run-coordinated-shutdown-when-down = off", HoconAddMode.Prepend)
            .WithSingleton<TokenTeller>("one", Props.Create<TokenTeller>()));
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();
        await host.Services.GetRequiredService<ActorRegistry>().Get<TokenTeller>().Ask<long>("a", Patience);
        var (singleton, cluster) = (await system.ActorSelection("/user/one/one").ResolveOne(Patience), Cluster.Cluster.Get(system));

        using var busy = new SemaphoreSlim(0);
        await singleton.Ask<long>(busy, Patience);
        cluster.Down(cluster.SelfAddress);
        await UntilAsync(() => host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested);

        Assert.True(await IsHeldAsync());
        busy.Release();
        await UntilAsync(async () => !await IsHeldAsync());
        await host.StopAsync();

        async Task<bool> IsHeldAsync() =>
            (await ReplicatedLocks.Get(system).ListAsync()).Any(l => l.Name.EndsWith("/user/one", StringComparison.Ordinal));
    }

    [Theory(DisplayName = "The start should fail if a singleton or a region has no lease")]
    [InlineData("/user/one")]
    [InlineData("/system/sharding/many")]
    public async Task An_actor_without_a_lease_should_fail_the_start(string path)
    {
        using var host = Create(akka => akka.WithActors((system, _) =>
        {
            if (path == "/user/one")
            {
                system.ActorOf(ClusterSingletonManager.Props(Props.Create<TokenTeller>(),
                    ClusterSingletonManagerSettings.Create(ClusterSingleton.DefaultConfig().GetConfig("akka.cluster.singleton"))), "one");
                return;
            }

            var settings = ClusterShardingSettings.Create(ClusterSharding.DefaultConfig().GetConfig("akka.cluster.sharding"),
                system.Settings.Config.GetConfig("akka.cluster.singleton"));
            ClusterSharding.Get(system)
                .Start("many", Props.Create<TokenTeller>(), settings.WithStateStoreMode(StateStoreMode.DData), ByText);
        }));

        var refused = await Assert.ThrowsAsync<ConsensusConfigurationException>(() => host.StartAsync());

        Assert.StartsWith($"{path} has no lease", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_actor_that_only_takes_the_settings_of_a_singleton_should_need_no_lease()
    {
        var unleased = ClusterSingletonManagerSettings.Create(ClusterSingleton.DefaultConfig().GetConfig("akka.cluster.singleton"));
        using var host = Create(akka => akka.WithActors((system, _) => system.ActorOf(Props.Create(() => new Starter(unleased)))));

        await host.StartAsync();

        Assert.Null(LeaseCheck.Of(host.System()).FindProblem());
        await host.StopAsync();
    }

    [Theory(DisplayName = "The start should fail if the application also chooses another way of downing")]
    [InlineData(false, "akka.cluster.downing-provider-class is 'Shop.Downing, Shop'")]
    [InlineData(true, "WithConsensusDowning")]
    public async Task An_unsafe_setting_should_fail_the_start(bool hasOurResolver, string named)
    {
        using var host = Create(akka => _ = hasOurResolver
            ? akka.WithConsensusDowning()
            : akka.AddHocon("akka.cluster.downing-provider-class = \"Shop.Downing, Shop\"", HoconAddMode.Append));

        var refused = await Assert.ThrowsAsync<ConsensusConfigurationException>(() => host.StartAsync());

        Assert.Contains(named, refused.Message, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "An interval or a lease that the application has chosen should stay")]
    public void The_applications_settings_should_win()
    {
        var own = ConfigurationFactory.ParseString("""
            akka.cluster { gossip-interval = 3s, singleton.use-lease = other, sharding.retry-interval = 2s }
            """);

        var cluster = ConsensusClusteringExtensions.SettingsOver(own).WithFallback(own).GetConfig("akka.cluster");

        Assert.Equal(("3s", "other", LeaseCheck.LeasePath, "500ms"), (cluster.GetString("gossip-interval"),
            cluster.GetString("singleton.use-lease"), cluster.GetString("sharding.use-lease"),
                cluster.GetString("sharding.retry-interval")));
    }

    private static IHost Create(Action<AkkaConfigurationBuilder> configure)
    {
        var builder = Host.CreateEmptyApplicationBuilder(TestHost.Settings);
        builder.Services.AddAkka("shop", akka => configure(akka
            .AddHocon("akka { loggers = [], stdout-loglevel = OFF, consensus.client.request-timeout = 30s }", HoconAddMode.Prepend)
            .AddHocon(ClusterSharding.DefaultConfig().WithFallback(ClusterSingleton.DefaultConfig()), HoconAddMode.Append)
            .WithConsensusForDevelopment().WithConsensusClustering()));
        return builder.Build();
    }

    private sealed class Starter(ClusterSingletonManagerSettings settings) : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(settings);
    }

    private sealed class TokenTeller : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            try
            {
                Sender.Tell(Context.GetFencingToken().Value);
                (message as SemaphoreSlim)?.Wait(Patience);
            }
            catch (InvalidOperationException unleased)
            {
                Sender.Tell(new Status.Failure(unleased));
            }
        }
    }
}

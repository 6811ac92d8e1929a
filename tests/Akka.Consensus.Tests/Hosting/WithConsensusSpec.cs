using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Manual;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>A voter in a host.</summary>
public sealed class WithConsensusSpec(WithConsensusSpec.Voter voter) : IClassFixture<WithConsensusSpec.Voter>
{
    [Fact(DisplayName = "A host should provide the locks of its ActorSystem through dependency injection, and vote")]
    public async Task A_host_should_hand_out_locks()
    {
        var locks = voter.Host.Services.GetRequiredService<IReplicatedLocks>();

        await using var held = await locks.Get("a").AcquireAsync(Patience);

        Assert.Same(ReplicatedLocks.Get(voter.Host.System()), locks);
        Assert.Equal(["consensus", "consensus-node.node-1", "shop"],
            Cluster.Cluster.Get(voter.Host.System()).SelfRoles.Order(StringComparer.Ordinal));
    }

    [Fact(DisplayName = "A state machine that is registered in the options should apply commands")]
    public async Task A_state_machine_of_the_options_should_count() =>
        Assert.Equal((1, 1), await Samples.CountAsync(voter.Host.System(), CancellationToken.None));

    [Fact(DisplayName = "The health checks should report the quorum and the session")]
    public async Task The_health_checks_should_tell_a_quorum_and_a_session()
    {
        await using var held = await voter.Host.Services.GetRequiredService<IReplicatedLocks>().Get("b").AcquireAsync(Patience);

        var report = await voter.Host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();

        Assert.Equal(HealthStatus.Healthy, report.Status);
        Assert.Equal("A quorum is available. The group cannot tolerate another failure.",
            report.Entries["akka.consensus.quorum"].Description);
        Assert.Equal("Held", report.Entries["akka.consensus.session"].Data["session"]);
        Assert.Contains("ready", report.Entries["akka.consensus.quorum"].Tags);
    }

    [Fact(DisplayName = "A singleton should start with a lease, and the quorum should be logged")]
    public async Task A_singleton_should_start_with_a_lease()
    {
        await voter.SingletonRuns.WaitAsync(Patience);
        await voter.Host.Log().FirstAsync<Event.Info>("A quorum is available");

        var held = await voter.Host.Services.GetRequiredService<IReplicatedLocks>().ListAsync();
        Assert.Contains(held, l => l.Name.StartsWith("akka.coordination.lease/", StringComparison.Ordinal));
    }

    [Fact(DisplayName = "A shard should start with a lease, and its entities should respond")]
    public async Task A_shard_should_start_with_a_lease()
    {
        var region = voter.Host.Services.GetRequiredService<IRequiredActor<Echo>>().ActorRef;

        Assert.Equal("pack", await region.Ask<string>("pack", Patience));

        var held = await voter.Host.Services.GetRequiredService<IReplicatedLocks>().ListAsync();
        Assert.Contains(held, l => l.Name.Contains("shard-orders", StringComparison.Ordinal));
    }

    [Fact(DisplayName = "Without a quorum the host should still start, report Unhealthy and log an error")]
    public async Task Without_a_quorum_the_host_should_start()
    {
        using var host = TestHost.Create(akka => akka
            .WithRemoting("127.0.0.1", 0)
            .WithConsensus(new ConsensusOptions { ContactPoints = [$"akka.tcp://shop@127.0.0.1:{FreePorts.Take(1)}"] })
            .WithConsensusLease(l => l.QuorumTimeout = TimeSpan.FromMilliseconds(200))
            .WithConsensusHealthChecks(TimeSpan.FromMilliseconds(200)));

        await host.StartAsync();

        var report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal(HealthStatus.Unhealthy, report.Entries["akka.consensus.quorum"].Status);
        Assert.Equal("None", report.Entries["akka.consensus.session"].Data["session"]);
        await host.Log().FirstAsync<Event.Error>("No quorum");
        await host.StopAsync();
    }

    [Fact(DisplayName = "A host should fail to start if its voter has no cluster")]
    public async Task A_voter_without_a_cluster_should_keep_the_host_from_starting()
    {
        var options = new ConsensusOptions { NodeId = "node-1", Members = ["node-1"] };
        using var alone = TestHost.Create(akka => akka.WithRemoting("127.0.0.1", 0).WithConsensus(options));

        var noCluster = await Assert.ThrowsAsync<ConsensusConfigurationException>(() => alone.StartAsync());

        Assert.Contains("Call WithClustering", noCluster.Message, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "Options should take precedence over HOCON, and HOCON over the defaults")]
    public void Options_should_go_before_HOCON()
    {
        const string Hocon = "akka.consensus { group = theirs, node-id = theirs, client.session-ttl = 20s, election-timeout = 2s }";

        var plain = TestHost.ConfigurationOf(akka => akka.AddHocon(Hocon, HoconAddMode.Prepend).WithConsensus());
        var settings = Settings(akka => akka.AddHocon(Hocon, HoconAddMode.Prepend).WithConsensus(new ConsensusOptions
        {
            Group = "ours",
            NodeId = "a\"b",
            Members = ["a\"b", "c:1"],
            DataDirectory = @"C:\data dir",
            SessionTimeToLive = TimeSpan.FromMilliseconds(1500.5),
            ElectionTimeout = TimeSpan.FromSeconds(3),
            ContactPoints = ["akka.tcp://shop@10.0.0.1:4053"],
        }));

        var theirs = ConsensusSettings.Create(plain);
        Assert.Equal(("theirs", "theirs"), (theirs.Group, theirs.NodeId.Value));
        Assert.Equal((TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(2)), (theirs.Client.SessionTimeToLive, theirs.Limits.ElectionTimeout));
        Assert.Equal(["consensus", "consensus-node.theirs"], plain.GetStringList("akka.cluster.roles"));
        Assert.Equal(("ours", "a\"b", @"C:\data dir"), (settings.Group, settings.NodeId.Value, settings.DataDirectory));
        Assert.Equal(["a\"b", "c:1"], settings.Members.Select(m => m.Value));
        Assert.Equal(TimeSpan.FromMilliseconds(1500.5), settings.Client.SessionTimeToLive);
        Assert.Equal(TimeSpan.FromSeconds(3), settings.Limits.ElectionTimeout);
        Assert.Equal("akka.tcp://shop@10.0.0.1:4053", Assert.Single(settings.ContactPoints));
    }

    [Theory(DisplayName = "With our threads a silent connection should be dropped quickly, unless the application overrides the setting")]
    [InlineData("", 4)]
    [InlineData("akka.remote.transport-failure-detector.acceptable-heartbeat-pause = 7s", 7)]
    public void A_silent_connection_should_be_given_up_soon(string hocon, int seconds) => Assert.Equal(TimeSpan.FromSeconds(seconds),
        TestHost.ConfigurationOf(akka => akka.WithConsensusThreads().AddHocon(hocon, HoconAddMode.Prepend))
            .GetTimeSpan("akka.remote.transport-failure-detector.acceptable-heartbeat-pause"));

    [Fact(DisplayName = "A node without an id should get no voter roles")]
    public void A_node_without_an_id_should_get_no_roles() =>
        Assert.False(TestHost.ConfigurationOf(akka => akka.WithConsensus(o => o.Members = ["node-1"])).HasPath("akka.cluster.roles"));

    [Theory(DisplayName = "An incomplete journal configuration should be rejected")]
    [InlineData("journal.store = postgres", "postgresql")]
    [InlineData("journal.store = postgresql", "connection-string is empty")]
    [InlineData("journal.connection-string = \"Host=a\"", "store = postgresql")]
    public void A_journal_that_is_half_configured_should_be_refused(string text, string word)
    {
        var config = ConfigurationFactory.ParseString($"akka.consensus {{ {text} }}").WithFallback(Consensus.DefaultConfig());

        Assert.Contains(word, Assert.Throws<ConsensusConfigurationException>(() => ConsensusSettings.Create(config)).Message,
            StringComparison.Ordinal);
    }

    [Fact(DisplayName = "The lease should be available to the downing strategy, with the configured timeouts")]
    public void The_lease_should_be_there_for_the_downing_strategy()
    {
        var lease = new ConsensusLeaseOption { OperationTimeout = TimeSpan.FromSeconds(7), HeartbeatTimeout = TimeSpan.FromSeconds(60) };

        var config = TestHost.ConfigurationOf(akka => akka
            .WithConsensusLease(lease)
            .WithClustering(new ClusterOptions { SplitBrainResolver = new LeaseMajorityOption { LeaseImplementation = lease } }));

        var path = config.GetString("akka.cluster.split-brain-resolver.lease-majority.lease-implementation");
        Assert.Equal(lease.Class, Type.GetType(config.GetString($"{path}.lease-class")));
        Assert.Equal(TimeSpan.FromSeconds(7), config.GetTimeSpan($"{path}.lease-operation-timeout"));
        Assert.Equal(TimeSpan.FromSeconds(60), config.GetTimeSpan($"{path}.heartbeat-timeout"));
    }

    private static ConsensusSettings Settings(Action<AkkaConfigurationBuilder> configure) =>
        ConsensusSettings.Create(TestHost.ConfigurationOf(configure));

    /// <summary>A cluster of one voter, with a singleton and shards that need leases.</summary>
    public sealed class Voter : TestBed
    {
        private readonly TaskCompletionSource _singleton = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public IHost Host => Hosts[0];

        public Task SingletonRuns => _singleton.Task;

        public override Task InitializeAsync() => StartHostAsync(TestHost.Create(akka => akka
            .WithRemoting("127.0.0.1", FirstPort)
            .WithClustering(new ClusterOptions { Roles = ["shop"], SeedNodes = [ShopAt(0)] })
            .WithConsensus(o =>
            {
                (o.NodeId, o.Members, o.DataDirectory) = ("node-1", ["node-1"], Folder);
                o.StateMachines["counter"] = () => new Samples.Counter();
            })
            .WithConsensusLease()
            .WithConsensusHealthChecks(quorumTimeout: TimeSpan.FromMinutes(1), failureStatus: HealthStatus.Degraded)
            .WithHardenedSerialization()
            .AddHocon($"{LongTimeouts}akka.loglevel = INFO", HoconAddMode.Prepend)
            .WithSingleton<Sole>("sole", Props.Create(() => new Sole(_singleton)),
                new ClusterSingletonOptions { LeaseImplementation = new ConsensusLeaseOption() })
            .WithShardRegion<Echo>("orders", _ => Props.Create<Echo>(), HashCodeMessageExtractor.Create(10, _ => "42", m => m),
                new ShardOptions { LeaseImplementation = new ConsensusLeaseOption(), StateStoreMode = StateStoreMode.DData })));
    }

    private sealed class Echo : ReceiveActor
    {
        public Echo() => ReceiveAny(m => Sender.Tell(m));
    }

    private sealed class Sole : ReceiveActor
    {
        public Sole(TaskCompletionSource started) => started.TrySetResult();
    }
}

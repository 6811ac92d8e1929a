using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Consensus.Clustering;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Hosting;
using Akka.Consensus.Journal;
using Akka.Consensus.Remoting;
using Akka.Consensus.Serialization;
using Akka.Consensus.Threads;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>Our calls give the same host wherever they stand among those of Akka.Hosting.</summary>
public sealed class CallOrderSpec : TestBed
{
    private const string Secret = "a secret of this test only";

    public static TheoryData<string, int> Starts => new()
    {
        { "disk", 1 }, { "disk", 2 }, { "seat", 3 }, { "seat", 4 }, { "development", 5 }, { "development", 6 },
    };

    [Theory]
    [InlineData("disk")]
    [InlineData("development")]
    public void Each_order_should_give_the_same_configuration(string setup)
    {
        var file = $$"""
            akka.cluster { roles = [ovens], gossip-interval = 3s, seed-nodes = ["akka.ssl.tcp://shop@127.0.0.1:1"] }
            akka.remote.transport-failure-detector.acceptable-heartbeat-pause = 9s
            akka.coordinated-shutdown.phases.service-stop.timeout = 9s
            akka.consensus {
              operator-secret = "{{Secret}}", group-key = "{{Secret}}", client.session-ttl = 20s
              tls { certificate = node.pem, authority = ca.pem }
            }
            """;
        Action<AkkaConfigurationBuilder>[] calls =
        [
            .. Calls(setup, file), akka => akka.WithHardenedSerialization(), akka => akka.WithConsensusThreads(),
            akka => akka.WithConsensusLease(lease => lease.OperationTimeout = TimeSpan.FromSeconds(7)),
        ];

        var first = Settings(seed: 0);

        Assert.Equal((Secret, "20s", "3s", "9s"), (first["akka.consensus.operator-secret"], first["akka.consensus.client.session-ttl"],
            first["akka.cluster.gossip-interval"], first["akka.remote.transport-failure-detector.acceptable-heartbeat-pause"]));
        Assert.Equal((TcpTransport.ClassName, "off", LeaseCheck.LeasePath), (first["akka.remote.dot-netty.tcp.transport-class"],
            first["akka.persistence.journal.sql.replay-filter.mode"], first["akka.cluster.sharding.use-lease"]));
        Assert.Matches("ovens.*consensus-leases.*consensus-node", first["akka.cluster.roles"]);
        Assert.All(Enumerable.Range(1, 25), seed => Assert.Empty(Settings(seed).Except(first).Concat(first.Except(Settings(seed)))));

        // A node without a journal generates its id each time.
        Dictionary<string, string> Settings(int seed)
        {
            var config = TestHost.ConfigurationOf(Shuffled(calls, seed));
            var id = config.GetString("akka.consensus.node-id");
            return GuestSpec.Flatten(config.Root, "")
                .ToDictionary(s => s.Key, s => $"{s.Value}".Replace(id, "ID", StringComparison.Ordinal));
        }
    }

    [Theory]
    [MemberData(nameof(Starts))]
    public async Task A_host_should_serve_locks_singletons_and_shards_in_any_order(string setup, int seed)
    {
        var file = $"{Silent}{LongTimeouts}{AbruptEnd}akka.cluster.roles = [ovens]\nakka.consensus.operator-secret = \"{Secret}\"";
        Action<AkkaConfigurationBuilder>[] calls =
        [
            .. Calls(setup, file),
            akka => akka.WithSingleton<Echo>("echo", Props.Create<Echo>(), new ClusterSingletonOptions { Role = "ovens" }),
            akka => akka.WithShardRegion<ShardRegion>("shelf", _ => Props.Create<Echo>(), HashCodeMessageExtractor.Create(1, _ => "1"),
                new ShardOptions { Role = "ovens", StateStoreMode = StateStoreMode.DData }),
        ];

        var host = await Task.Run(() => StartHostAsync(TestHost.Build(builder => builder.Services.AddShop(Shuffled(calls, seed)))));

        var (system, actors) = (host.System(), ActorRegistry.For(host.System()));
        Assert.Equal("a", await actors.Get<Echo>().Ask<string>("a", Patience));
        Assert.Equal("b", await actors.Get<ShardRegion>().Ask<string>("b", Patience));
        Assert.Contains(await ReplicatedLocks.Get(system).ListAsync(), held => held.Name.EndsWith("/user/echo", StringComparison.Ordinal));
        Assert.Equal("250ms", system.Settings.Config.GetString("akka.cluster.gossip-interval"));
        Assert.True(ConsensusDowningProvider.IsUsedBy(system));
        Assert.Equal(Secret, system.Settings.Config.GetString("akka.consensus.operator-secret"));
    }

    [Fact]
    public void An_appended_file_should_choose_the_node_and_its_data_directory()
    {
        var config = TestHost.ConfigurationOf(akka => akka.WithConsensus().WithRemoting("127.0.0.1", 0)
            .AddHocon($"akka.consensus {{ name = a, data-dir = {Quoted(Folder)} }}", HoconAddMode.Append)
            .WithClustering(new ClusterOptions { Roles = ["ovens"] }));

        var id = config.GetString("akka.consensus.node-id");
        Assert.Contains(id, File.ReadAllText(Path.Combine(Folder, "node.id")), StringComparison.Ordinal);
        Assert.Equal(["ovens", "consensus", $"consensus-node.{id}", "consensus-group.default"], config.GetStringList("akka.cluster.roles"));
    }

    [Fact]
    public void A_node_should_not_leave_its_journal_behind_in_the_default_directory()
    {
        var (former, chosen) = (Path.Combine(Folder, "former"), Path.Combine(Folder, "chosen"));
        NodeIdentity.Resolve("a", former);
        File.WriteAllText(Path.Combine(former, HighWaterMark.FileName), "");

        var refusal = Assert.Throws<ConsensusConfigurationException>(() => NodeIdentity.RefuseMove("a", former, chosen));

        Assert.Contains(former, refusal.Message, StringComparison.Ordinal);
        Assert.Null(Record.Exception(() => NodeIdentity.RefuseMove("b", former, chosen)));
        Assert.Null(Record.Exception(() => NodeIdentity.RefuseMove("a", former, former)));
    }

    [Fact]
    public void Our_resolver_should_use_the_role_and_the_times_of_a_later_file()
    {
        var resolver = TestHost.ConfigurationOf(akka => akka.WithConsensusDowning()
            .WithClustering(new ClusterOptions { SplitBrainResolver = new KeepMajorityOption() })
            .AddHocon("akka.consensus.role = judges", HoconAddMode.Append)
            .AddHocon("akka.cluster.split-brain-resolver.lease-majority.release-after = 3s", HoconAddMode.Append))
            .GetConfig("akka.cluster.split-brain-resolver");

        Assert.Equal(("lease-majority", "judges", "3s"), (resolver.GetString("active-strategy"),
            resolver.GetString("lease-majority.role"), resolver.GetString("lease-majority.release-after")));
    }

    [Theory]
    [InlineData(HoconAddMode.Append)]
    [InlineData(HoconAddMode.Prepend)]
    public void A_file_that_falls_back_to_Akkas_defaults_should_undo_none_of_our_calls(HoconAddMode mode)
    {
        Config file = "akka { remote.trusted-selection-paths = [/user/mine], actor.internal-dispatcher.executor = thread-pool-executor }";
        using var host = TestHost.Build(builder => builder.Services.AddShop(akka => akka.WithConsensus().WithConsensusThreads()
            .WithHardenedSerialization("/user/worker").AddHocon(file.WithFallback(ConfigurationFactory.Default()), mode)));

        var config = HostSetup.Of(host.Services.GetRequiredService<AkkaConfigurationBuilder>()).Open().GetConfig("akka");

        Assert.False(config.GetBoolean("coordinated-shutdown.run-by-clr-shutdown-hook"));
        Assert.Equal(typeof(RefusingSerializer), Type.GetType(config.GetString("actor.serializers.json")));
        Assert.Equal(typeof(ThreadScheduler), Type.GetType(config.GetString("scheduler.implementation")));
        Assert.Equal("thread-pool-executor", config.GetString("actor.internal-dispatcher.executor"));
        Assert.Equal([.. UntrustedMode.SelectionPaths, "/user/worker", "/user/mine"],
            config.GetStringList("remote.trusted-selection-paths"));
    }

    [Fact]
    public void Development_mode_should_use_a_later_data_directory() => Assert.Equal(Folder, TestHost.ConfigurationOf(akka =>
        akka.WithConsensusForDevelopment().AddHocon($"akka.consensus {{ name = a, data-dir = {Quoted(Folder)} }}", HoconAddMode.Prepend))
        .GetString("akka.consensus.data-dir"));

    [Fact]
    public void A_custom_provider_should_stay_selected()
    {
        const string Provider = "Shop.Provider, Shop";

        var config = TestHost.ConfigurationOf(akka => akka.WithConsensus().WithActorRefProvider(new ProviderSelection.Custom(Provider)));

        Assert.Equal(Provider, config.GetString("akka.actor.provider"));
    }

    private static Action<AkkaConfigurationBuilder> Shuffled(Action<AkkaConfigurationBuilder>[] calls, int seed) => akka =>
    {
        var order = calls.ToArray();
        new Random(seed).Shuffle(order);
        Array.ForEach(order, call => call(akka));
    };

    private Action<AkkaConfigurationBuilder>[] Calls(string setup, Config file) =>
    [
        akka => akka.WithRemoting("127.0.0.1", FirstPort),
        akka => akka.WithClustering(new ClusterOptions { SplitBrainResolver = new KeepMajorityOption() }),
        akka => akka.WithSqlPersistence(SqliteDatabase(), "SQLite.MS"),
        akka => akka.AddHocon(file, HoconAddMode.Append),
        akka => akka.WithConsensusClustering(),
        akka => akka.WithConsensusReadinessCheck(),
        akka => _ = setup switch
        {
            "disk" => akka.WithConsensus(new ConsensusOptions
            {
                Name = "a", Voters = 1, BootstrapNodes = ["a"], Peers = [$"127.0.0.1:{FirstPort}"], DataDirectory = Folder,
            }),
            "seat" => akka.WithConsensus(new ConsensusOptions { InDatabase = true, DataDirectory = Folder }),
            _ => akka.WithConsensusForDevelopment(options => options.DataDirectory = Folder),
        },
    ];

    private sealed class Echo : ReceiveActor
    {
        public Echo() => ReceiveAny(message => Sender.Tell(message));
    }
}

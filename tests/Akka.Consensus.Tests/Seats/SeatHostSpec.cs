using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Consensus.Hosting;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats;
using Akka.Consensus.Tests.Journal;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;
using Akka.Remote.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>When a host chooses its seat, and what a host that does not start leaves behind.</summary>
public sealed class SeatHostSpec : TestBed
{
    private const string Provider = "SQLite.MS";
    private const string Generator = "GetDocument.Insider";
    private const string Reuse = "akka.remote.dot-netty.tcp.tcp-reuse-addr";

    private const string Times = $$"""
        akka.cluster { {{TestCluster.Swift}} }
        akka.consensus.client { request-timeout = 1m, session-ttl = 1m }
        """;

    private string DatabaseFolder => Path.Combine(Folder, "database");

    private string Connection => $"Data Source={DatabaseFolder}/shop.db;Pooling=false";

    [Theory]
    [InlineData(null)]
    [InlineData(Generator)]
    public async Task A_service_before_Akka_should_create_the_database_before_the_seat_is_chosen(string? program)
    {
        var host = await StartAsync(Create(akka => akka.WithConsensusClustering().WithConsensusReadinessCheck().WithConsensusThreads()
            .WithSingleton<SeatHostSpec>("idle", Props.Empty).WithShardRegion<Step>("idle", _ => Props.Empty,
                HashCodeMessageExtractor.Create(1, _ => null), new ShardOptions { StateStoreMode = StateStoreMode.DData }),
            services => services.AddHostedService(_ => new Step(CreateDatabase)), program));

        Assert.True(await TokenAsync(host) > 0);
    }

    [Fact]
    public async Task A_second_call_of_WithConsensus_should_keep_the_seat_of_the_first()
    {
        CreateDatabase();

        var host = await StartAsync(Create(akka => akka.WithConsensus()));

        Assert.True(await TokenAsync(host) > 0);
        Assert.Equal("seat-0", Consensus.Get(host.System()).Settings.Name);
    }

    [Fact]
    public async Task A_holder_should_be_named_by_its_seat_and_its_host()
    {
        CreateDatabase();
        var locks = ReplicatedLocks.Get((await StartAsync(Create(akka => akka.WithConsensus()))).System());

        await using var held = await locks.Get("orders").AcquireAsync(Patience);

        Assert.Equal($"seat-0@{Environment.MachineName}", Assert.Single(await locks.ListAsync("orders", timeout: Patience)).Node);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_host_that_fails_its_validation_should_not_block_the_next(bool createsSystemFirst)
    {
        CreateDatabase();
        using (var invalid = Create(services: all => all.AddOptions<HostOptions>("invalid").Validate(_ => false).ValidateOnStart()))
        {
            if (createsSystemFirst)
                await Task.Run(invalid.System);
            await Assert.ThrowsAsync<OptionsValidationException>(() => Task.Run(() => invalid.StartAsync()));
        }

        Assert.True(await TokenAsync(await StartAsync(Create())) > 0);
    }

    [Fact]
    public async Task A_host_whose_ActorSystem_cannot_be_created_should_not_block_the_next()
    {
        CreateDatabase();
        using (var broken = Create(akka => akka.AddHocon("akka.scheduler.implementation = Missing", HoconAddMode.Prepend)))
            await Assert.ThrowsAnyAsync<TypeLoadException>(() => Task.Run(() => broken.StartAsync()));

        Assert.True(await TokenAsync(await StartAsync(Create())) > 0);
    }

    [Fact]
    public async Task A_stopped_host_should_not_release_the_seat_of_its_successor_when_it_is_disposed_of()
    {
        CreateDatabase();
        var (first, second) = (Create(), Create());
        await Task.Run(() => first.StartAsync());
        await TokenAsync(first);
        var id = Consensus.Get(first.System()).Settings.NodeId;
        await StopAsync(first);
        await Task.Run(second.System);
        Assert.Equal(id.Value, OwnSeat.In(second.System().Settings.Config)!.ToConfig().GetString("akka.consensus.node-id"));

        first.Dispose();

        Assert.True(await TokenAsync(await StartAsync(second)) > 0);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_second_host_on_one_port_should_fail_and_a_restart_should_get_the_port(bool hasOurTransport)
    {
        CreateDatabase();
        var first = await StartAsync(OnFixedPort());
        var held = await ReplicatedLocks.Get(first.System()).Get("kept").AcquireAsync(Patience);

        // The connection that the host closes last stays in the state TIME_WAIT.
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, FirstPort);
        using (var second = OnFixedPort())
        {
            var refusal = await Assert.ThrowsAnyAsync<Exception>(() => Task.Run(() => second.StartAsync()));
            Assert.Contains($"127.0.0.1:{FirstPort}", refusal.Message, StringComparison.Ordinal);
            Assert.Contains(new SocketException((int)SocketError.AddressAlreadyInUse).Message, $"{refusal}", StringComparison.Ordinal);
        }

        Assert.True(await held.ConfirmAsync());
        await StopAsync(first);
        Assert.True(await TokenAsync(await StartAsync(OnFixedPort())) > held.Token.Value);

        IHost OnFixedPort() => Create(akka => _ = hasOurTransport ? akka.WithConsensusThreads() : akka, port: FirstPort);
    }

    [Theory]
    [InlineData("", "off")]
    [InlineData($"{Reuse} = on", "on")]
    [InlineData($"{Reuse} = off-for-windows", "off-for-windows")]
    public async Task Identify_should_refuse_to_share_the_port_unless_the_application_asks_for_that(string setting, string value)
    {
        CreateDatabase();
        Config settings = $"akka.consensus {{ in-database = on, data-dir = {Quoted(Folder)} }}\n{setting}";

        var config = await Task.Run(() => Consensus.Identify(settings.WithFallback(SqlPlugins.For(Provider, Connection))));

        OwnSeat.In(config)!.Dispose();
        Assert.Equal(value, config.GetString(Reuse));
    }

    [Fact]
    public async Task Reading_the_settings_of_a_host_should_open_no_seat()
    {
        CreateDatabase();
        using var host = Create();
        var akka = host.Services.GetRequiredService<AkkaConfigurationBuilder>();

        Assert.True(await Task.Run(() => akka.Setups.OfType<BootstrapSetup>().Single().Config.Value.HasPath("akka.consensus.in-database")));

        Assert.Null(HostSetup.Of(akka).Seat.Opened);
    }

    [Fact]
    public async Task The_result_of_Identify_should_pass_its_seat_to_one_ActorSystem_however_it_is_merged()
    {
        CreateDatabase();
        Config settings = $"akka.consensus {{ in-database = on, data-dir = {Quoted(Folder)}, seats.takeover-wait = 1h }}";
        var identified = await Task.Run(() => Consensus.Identify(settings.WithFallback(SqlPlugins.For(Provider, Connection))));
        Config member = "akka { actor.provider = cluster, remote.dot-netty.tcp { hostname = \"127.0.0.1\", port = 0 } }";
        var merged = Consensus.Identify(member.WithFallback(identified).WithFallback(Times).WithFallback(Silent));

        var host = await StartAsync(Create(akka => akka.AddHocon(merged, HoconAddMode.Prepend)));

        Assert.True(await TokenAsync(host) > 0);
        Assert.Equal("seat-0", Consensus.Get(host.System()).Settings.Name);
        var refusal = Assert.Throws<ConsensusConfigurationException>(() => Consensus.Get(StartSystem("second", merged)));
        Assert.Contains("a new result of Consensus.Identify", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_host_that_is_stopped_before_the_choice_should_not_wait_for_its_database()
    {
        // A file that cannot be opened is an outage. A missing folder would end the start anyway.
        Directory.CreateDirectory(Path.Combine(DatabaseFolder, "shop.db"));
        var host = Create(services: all => all.AddHostedService(provider =>
            new Step(provider.GetRequiredService<IHostApplicationLifetime>().StopApplication)));

        await Assert.ThrowsAsync<JournalException>(() => Task.Run(() => host.StartAsync()).WaitAsync(Patience));

        // Not after a failure, because it would wait for the choice.
        host.Dispose();
    }

    [Fact]
    public async Task A_choice_that_has_failed_should_be_repeated_when_the_application_asks_again()
    {
        CreateDatabase();
        var ofFormerNode = Path.Combine(Folder, HighWaterMark.FileName);
        await File.WriteAllTextAsync(ofFormerNode, "");
        var host = Create(data: Folder);
        await Assert.ThrowsAsync<JournalException>(() => Task.Run(host.System));

        File.Delete(ofFormerNode);

        Assert.True(await TokenAsync(await StartAsync(host)) > 0);
    }

    [Fact]
    public async Task The_OpenAPI_generator_should_start_without_a_database_and_beside_the_running_application()
    {
        using var application = new TcpListener(IPAddress.Loopback, FirstPort);
        application.Start();

        var host = await StartAsync(
            Create(akka => akka.WithConsensusClustering().WithRemoting("127.0.0.1", FirstPort), program: Generator));

        Assert.False(Consensus.Get(host.System()).IsVoter);
        Assert.Equal(["back", "consensus-leases"], Cluster.Cluster.Get(host.System()).SelfRoles.Order(StringComparer.Ordinal));
        await UntilAsync(() => host.Log().Lines(_ => true).Any(line => line.Contains("without a seat", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    [InlineData(false, false, false)]
    public async Task An_application_with_EF_Core_should_be_warned_if_our_tables_come_first(bool hasContext, bool hasTable, bool warns)
    {
        const string Last = "The host has started.";
        Directory.CreateDirectory(DatabaseFolder);
        if (hasTable)
            CreateDatabase();

        var host = await StartAsync(Create(services: services => _ = hasContext ? services.AddDbContext<DbContext>() : services));

        Event.Logging.GetLogger(host.System(), this).Log(Event.LogLevel.WarningLevel, cause: null, Last);
        await UntilAsync(() => host.Problems().Contains(Last));
        Assert.Equal(warns, host.Problems().Any(line => line.Contains("call EnsureCreated before", StringComparison.Ordinal)));
    }

    private static async Task<long> TokenAsync(IHost host)
    {
        await using var held = await ReplicatedLocks.Get(host.System()).Get("a").AcquireAsync(Patience);
        return held.Token.Value;
    }

    private static async Task StopAsync(IHost host)
    {
        var journal = JournalExtension.Get(host.System());
        await host.StopAsync();
        await journal.Closed.WaitAsync(Patience);
    }

    private void CreateDatabase()
    {
        Directory.CreateDirectory(DatabaseFolder);
        SqliteStatement.Execute(Connection, "CREATE TABLE dishes (id INTEGER)");
    }

    private Task<IHost> StartAsync(IHost host) => Task.Run(() => StartHostAsync(host));

    /// <summary>No test can wait for the takeover, and a new data directory has no proof, so each seat must have been released.</summary>
    private IHost Create(Action<AkkaConfigurationBuilder>? further = null, Action<IServiceCollection>? services = null,
        string? program = null, int port = 0, string? data = null) => TestHost.Build(builder =>
    {
        services?.Invoke(builder.Services);
        builder.Services.AddShop(akka =>
        {
            akka.WithRemoting("127.0.0.1", port).WithClustering(new ClusterOptions { Roles = ["back"] })
                .WithSqlPersistence(Connection, Provider)
                .AddHocon($"{Silent}{AbruptEnd}{Times}", HoconAddMode.Prepend);
            var folder = data ?? Path.Combine(Folder, Guid.NewGuid().ToString("N"));
            akka.WithConsensus(new ConsensusOptions { InDatabase = true, DataDirectory = folder, TakeoverWait = TimeSpan.FromHours(1) });
            HostSetup.Of(akka).Seat.Program = program;
            further?.Invoke(akka);
        });
    });

    private sealed class Step(Action start) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken)
        {
            start();
            return Task.CompletedTask;
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}

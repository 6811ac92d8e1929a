using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Hosting;
using Akka.Consensus.Replication;
using Akka.Consensus.Tests.Postgres;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;
using Manual;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Npgsql;
using Xunit;
using Xunit.Abstractions;
using static Manual.Samples;

namespace Akka.Consensus.MultiNode.Tests.Docs;

/// <summary><c>AddConsensusActors</c>, data sources, and the time at which a replica joins the Akka cluster.</summary>
[Trait("Tier", "gate")]
public sealed class StatementActorsSpec(PostgresServer server, ITestOutputHelper output)
    : IClassFixture<PostgresServer>, IAsyncLifetime
{
    private const string Development = $"{Replicas.Section}:Development=true";

    private readonly Replicas _replicas = new(output);

    [Fact]
    public async Task The_transfer_of_the_manual_should_work_in_development_mode()
    {
        var app = _replicas.Build((services, section) =>
            Samples.AddBank(services.AddConsensus(ConsensusDatabase.PostgreSql, null, section)), Development);
        MapBank(app);
        await app.StartAsync();
        await DepositAsync(app, "ada", 50);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri(app.Urls.First()) };

        Assert.Equal("transferred", await TransferAsync("first"));
        Assert.Equal("refused: account ada has only 10", await TransferAsync("second"));

        async Task<string> TransferAsync(string id) => await (await http.PostAsync(
            new Uri($"/transfer/{id}?from=ada&to=bob&amount=40", UriKind.Relative), content: null)).Content.ReadAsStringAsync();
    }

    [Fact]
    public async Task Entities_should_keep_their_state_when_the_connection_string_becomes_a_keyed_data_source()
    {
        var database = server.ConnectionTo(server.CreateDatabase());
        var first = _replicas.Build((services, section) =>
            Samples.AddBank(services.AddConsensus(ConsensusDatabase.PostgreSql, database, section)));
        await first.StartAsync();
        await DepositAsync(first, "ada", 50);

        var second = _replicas.Build((services, section) => Samples.AddBank(services
            .AddKeyedSingleton("shop", (_, _) => NpgsqlDataSource.Create(database))
            .AddConsensus(provider => provider.GetRequiredKeyedService<NpgsqlDataSource>("shop"), section)));
        await second.StartAsync();
        Assert.Equal(51, await DepositAsync(second, "ada", 1));
        await first.StopAsync();

        Assert.Equal(52, await DepositAsync(second, "ada", 1));
    }

    [Fact]
    public async Task Another_database_for_the_actors_should_not_move_the_group()
    {
        var (ofGroup, ofActors) = (server.CreateDatabase(), server.CreateDatabase());
        await using var source = NpgsqlDataSource.Create(server.ConnectionTo(ofGroup));
        var app = _replicas.Build((services, section) => Samples.AddBank(services
            .AddConsensusActors((akka, _) => akka.WithSqlPersistence(server.ConnectionTo(ofActors), "PostgreSQL"))
            .AddConsensus(source, section)));
        await app.StartAsync();

        await DepositAsync(app, "ada", 1);

        const string Owners = "SELECT string_agg(DISTINCT left(persistence_id, 7), ' ') FROM journal";
        Assert.Equal(("akka-co", "account"), (server.Execute(ofGroup, Owners), server.Execute(ofActors, Owners)));
        await app.StopAsync();
    }

    [Fact]
    public async Task Entities_should_keep_the_state_that_they_stored_as_Akkas_JSON()
    {
        var former = _replicas.Build((services, section) => AddSqlite(services.AddConsensusActors((akka, _) => akka
            .AddHocon("akka.consensus.transactions.snapshot-interval = 5", HoconAddMode.Prepend)
            .WithShardRegion<Account>("account", number => Props.Create(() => new Account(number)),
                HashCodeMessageExtractor.Create(50, _ => null), new ShardOptions { StateStoreMode = StateStoreMode.DData })), section),
            $"{Replicas.Section}:Hardened=false");
        await former.StartAsync();
        await DepositAsync(former, "ada", 7);
        for (var i = 0; i < 8; i++)
            await DepositAsync(former, "bob", 1);
        await former.StopAsync();

        var hardened = _replicas.Build(AddBank);
        await hardened.StartAsync();

        Assert.Equal((8, 9), (await DepositAsync(hardened, "ada", 1), await DepositAsync(hardened, "bob", 1)));
    }

    [Fact]
    public async Task A_hardened_entity_should_neither_read_nor_store_the_JSON_of_a_peer()
    {
        var hardened = _replicas.Build(AddBank);
        await hardened.StartAsync();
        await DepositAsync(hardened, "ada", 7);
        var peer = _replicas.Build((services, section) => AddSqlite(services.AddConsensusActors((akka, _) => akka
            .WithShardRegionProxy<Account>("account", roleName: null!, HashCodeMessageExtractor.Create(50, _ => null))), section),
            $"{Replicas.Section}:Hardened=false");
        await peer.StartAsync();
        await UntilAsync(() => ClusterOf(peer).SelfMember.Status == MemberStatus.Up);

        var deposit = peer.Services.GetRequiredService<IAtomicCommit>().Begin(new() { Id = "in-json" });
        deposit.EnlistEntity(peer.Services.GetRequiredService<ActorRegistry>().Get<Account>(), "ada", new Deposit(100));

        Assert.Contains("JSON", Assert.IsType<Aborted>(await deposit.ExecuteAsync(Patience)).Reason, StringComparison.Ordinal);
        await using var database = new Microsoft.Data.Sqlite.SqliteConnection(_replicas.Sqlite);
        await database.OpenAsync();
        await using var search = database.CreateCommand();
        search.CommandText = "SELECT count(*) FROM journal WHERE persistence_id LIKE 'account%' AND instr(message, CAST('$type' AS BLOB))";
        Assert.Equal((0L, 8L), (await search.ExecuteScalarAsync(), await DepositAsync(hardened, "ada", 1)));
    }

    [Fact]
    public async Task A_replica_with_a_region_should_start_the_plugins_before_its_first_entity()
    {
        var app = _replicas.Build(AddBank);

        await app.StartAsync();

        var system = app.Services.GetRequiredService<ActorSystem>();
        foreach (var kind in new[] { "journal", "snapshot-store" })
        {
            var plugin = system.ActorSelection($"/system/{system.Settings.Config.GetString($"akka.persistence.{kind}.plugin")}");
            await UntilAsync(async () => (await plugin.Ask<ActorIdentity>(new Identify(kind), Patience)).Subject is not null);
        }
    }

    [Fact]
    public async Task Actors_without_the_statement_should_be_refused()
    {
        var app = _replicas.Build((services, _) => Samples.AddBank(services));

        var refusal = await Assert.ThrowsAsync<OptionsValidationException>(() => app.StartAsync());

        Assert.Contains("Call AddConsensus too", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("false", false)]
    public async Task A_replica_should_be_hardened_unless_its_section_says_otherwise(string hardened, bool isHardened)
    {
        var app = _replicas.Build(AddSqlite, Development, $"{Replicas.Section}:Hardened={hardened}");

        await app.StartAsync();

        var config = app.Services.GetRequiredService<ActorSystem>().Settings.Config;
        var refusesJson = config.GetString("akka.actor.serializers.json").Contains("RefusingSerializer", StringComparison.Ordinal);
        Assert.Equal((isHardened, isHardened), (config.GetBoolean("akka.remote.untrusted-mode"), refusesJson));
    }

    [Fact]
    public async Task A_replica_that_uses_locks_before_its_start_should_stay_outside_the_cluster_until_then()
    {
        var (early, running) = (_replicas.Build(AddBank, Maps), _replicas.Build(AddBank, Maps));
        await early.Services.GetRequiredService<IReplicatedLocks>().Get("migration").AcquireAsync(Patience);
        await new TypedMap<bool>(early.Services.GetRequiredKeyedService<IReplicatedMap>("flags")).PutAsync("migrating", true, Patience);

        // The early replica is the leader and has the first name, and still the other one must form the cluster.
        await running.StartAsync();
        await DepositAsync(running, "ada", 1);
        await _replicas.LineAsync("joins the Akka cluster when its host starts");
        Assert.Equal(MemberStatus.Removed, ClusterOf(early).SelfMember.Status);

        await early.StartAsync();
        Assert.Equal(2, await DepositAsync(early, "ada", 1));
    }

    [Fact]
    public async Task A_hosted_service_should_be_able_to_wait_for_an_entity()
    {
        var app = _replicas.Build((services, section) =>
        {
            AddBank(services, section);
            services.AddHostedService(provider => new Starter(() => DepositAsync(provider, provider.GetRequiredService<ActorRegistry>()
                .Get<Account>(), "ada", 1)));
        });

        await app.StartAsync().WaitAsync(Patience);
    }

    [Fact]
    public async Task A_region_that_is_started_by_hand_should_work_before_the_host_starts()
    {
        var app = _replicas.Build((services, section) =>
            AddSqlite(services.AddConsensusActors((akka, _) => akka.WithJsonSerializer<IBankData>(7001)), section));
        var system = app.Services.GetRequiredService<ActorSystem>();
        _ = app.Services.GetRequiredService<IReplicatedLocks>();

        var region = await ClusterSharding.Get(system).StartAsync("account", number => Props.Create(() => new Account(number)),
            ClusterShardingSettings.Create(system).WithStateStoreMode(StateStoreMode.DData), HashCodeMessageExtractor.Create(5, _ => null));

        Assert.Equal(1, await DepositAsync(app.Services, region, "ada", 1));
        await app.StartAsync();
    }

    [Fact]
    public async Task A_service_that_precedes_the_statement_should_not_wait_for_the_cluster_forever()
    {
        var app = _replicas.Build((services, section) => AddSqlite(services.AddHostedService(provider => new Starter(() =>
        {
            _ = provider.GetRequiredService<IReplicatedLocks>();
            var up = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Cluster.Cluster.Get(provider.GetRequiredService<ActorSystem>()).RegisterOnMemberUp(up.SetResult);
            return up.Task;
        })), section));

        await app.StartAsync().WaitAsync(2 * Patience);
    }

    [Fact]
    public async Task The_tokens_of_two_hosts_in_development_mode_should_rise_together()
    {
        WebApplication[] apps = [_replicas.Build(AddSqlite, Development), _replicas.Build(AddSqlite, Development)];
        await Task.WhenAll(apps.Select(app => app.StartAsync()));
        List<long> tokens = [];

        foreach (var app in apps.Concat(apps).Concat(apps))
        {
            await using var held = await app.Services.GetRequiredService<IReplicatedLocks>().Get("orders/42").AcquireAsync(Patience);
            tokens.Add(held.Token.Value);
        }

        Assert.Equal(tokens.Order(), tokens);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _replicas.StopAsync();

    private static string Maps => $"{Replicas.Section}:Maps=flags";

    private static Cluster.Cluster ClusterOf(WebApplication app) => Cluster.Cluster.Get(app.Services.GetRequiredService<ActorSystem>());

    private static Task<long> DepositAsync(WebApplication app, string number, long amount) =>
        DepositAsync(app.Services, app.Services.GetRequiredService<ActorRegistry>().Get<Account>(), number, amount);

    private static async Task<long> DepositAsync(IServiceProvider services, IActorRef accounts, string number, long amount)
    {
        await UntilAsync(() => Cluster.Cluster.Get(services.GetRequiredService<ActorSystem>()).SelfMember.Status == MemberStatus.Up);
        var deposit = services.GetRequiredService<IAtomicCommit>().Begin(new() { Id = $"{Guid.NewGuid()}" });
        deposit.EnlistEntity(accounts, number, new Deposit(amount));
        var outcome = await deposit.ExecuteAsync(Patience);
        Assert.True(outcome is Committed, $"{outcome}");
        return ((Committed)outcome).ResultOf<Balance>(number).Amount;
    }

    private void AddSqlite(IServiceCollection services, IConfigurationSection section) =>
        services.AddConsensus(ConsensusDatabase.Sqlite, _replicas.Sqlite, section);

    private void AddBank(IServiceCollection services, IConfigurationSection section)
    {
        AddSqlite(services, section);
        Samples.AddBank(services);
    }

    private sealed class Starter(Func<Task> start) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => start();

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}

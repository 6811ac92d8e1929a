using System.Net;
using Akka.Cluster.Hosting;
using Akka.Consensus.Hosting;
using Akka.Consensus.Replication;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;
using Akka.Remote.Hosting;
using Manual;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Docs;

/// <summary><c>AddConsensus</c>, as docs/start/without-akka.md describes it. <c>.ci/packages</c> runs the README's program.</summary>
public sealed class WithoutAkkaSpec : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-consensus-");
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    private string Database => new SqliteConnectionStringBuilder { DataSource = Path.Combine(_folder.FullName, "shop.db") }.ToString();

    [Theory]
    [InlineData("Host=0.0.0.0", "Consensus:Host is '0.0.0.0'")]
    [InlineData("Host=shop:4053", "Set the port in Consensus:Port")]
    [InlineData("Host=127.0.0.1 Port=70000", "Consensus:Port is 70000")]
    [InlineData("Host=127.0.0.1 Prot=1", "Consensus:Prot is not an option")]
    [InlineData("Host=127.0.0.1 InDatabase=false", "Remove Consensus:InDatabase")]
    [InlineData("Host=127.0.0.1 TablePrefix=a;b", "Consensus:TablePrefix must have")]
    [InlineData("Host=127.0.0.1 TablePrefix=1_", "Consensus:TablePrefix must have")]
    [InlineData("ClientOnly=true Name=a", "Consensus:ClientOnly excludes Consensus:Name")]
    [InlineData("Development=true", "Remove Consensus:Development")]
    public async Task An_unsafe_or_invalid_section_should_be_refused_at_the_start(string settings, string words)
    {
        await using var app = Build("Production", settings, "Host=127.0.0.1;Port=1", database: ConsensusDatabase.PostgreSql);

        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => app.StartAsync());

        Assert.Contains(words, refusal.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Production", "", false, "relative path")]
    [InlineData("Staging", "Host=127.0.0.1", false, "relative path")]
    [InlineData("Production", "", true, "set Consensus:Host to 127.0.0.1")]
    [InlineData("Production", "Host=192.0.2.1", true, "set Consensus:Host to 127.0.0.1")]
    public async Task A_deployment_whose_replicas_could_have_a_file_each_should_be_refused(
        string environment, string settings, bool isAbsolute, string remedy)
    {
        await using var app = Build(environment, settings, isAbsolute ? Database : "Data Source=shop.db");

        var refusal = await Assert.ThrowsAsync<ConsensusConfigurationException>(() => app.StartAsync());

        Assert.Matches($"all replicas must open one file.*{remedy}", refusal.Message);
    }

    [Theory]
    [InlineData("Prod")]
    [InlineData("Staging")]
    public async Task Development_mode_should_be_refused_in_any_deployment(string environment)
    {
        await using var app = Build(environment, "Development=true", connectionString: null);

        var refusal = await Assert.ThrowsAsync<ConsensusConfigurationException>(() => app.StartAsync());

        Assert.Contains("Remove Consensus:Development", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "gate")]
    public async Task A_graceful_stop_of_a_deployed_replica_should_release_its_locks()
    {
        await using var stopped = Build("Production", "Host=127.0.0.1", Database);
        await stopped.StartAsync();
        await stopped.Services.GetRequiredService<IReplicatedLocks>().Get("nightly").AcquireAsync(Patience);

        await stopped.StopAsync();

        await using var next = Build("Production", "Host=127.0.0.1", Database);
        await next.StartAsync();
        Assert.Empty(await next.Services.GetRequiredService<IReplicatedLocks>().ListAsync("nightly", timeout: Patience));
        await next.StopAsync();
    }

    [Fact]
    public async Task A_missing_connection_string_should_be_refused_also_in_development()
    {
        await using var app = Build("Development", "", connectionString: null);

        var refusal = await Assert.ThrowsAsync<ConsensusConfigurationException>(() => app.StartAsync());

        Assert.Contains("connection string of AddConsensus is missing", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_second_ActorSystem_should_be_refused()
    {
        await using var app = Build("Testing", "Development=true", connectionString: null, services => services.AddAkka("own", _ => { }));

        var refusal = await Assert.ThrowsAsync<OptionsValidationException>(() => app.StartAsync());

        Assert.Contains("do not call AddAkka", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_flag_and_the_probes_should_work_without_a_database_and_before_the_routes_of_the_application()
    {
        await using var app = Build("Testing", "Development=true Maps=jobs", connectionString: null, Flags.AddTo);
        app.Run(Results.Unauthorized().ExecuteAsync);
        await app.StartAsync();
        var flags = app.Services.GetRequiredService<Flags>();
        await UntilAsync(() => flags.IsOn("new-checkout") == false);

        await new TypedMap<bool>(app.Services.GetRequiredKeyedService<IReplicatedMap>("flags")).PutAsync("new-checkout", true, Patience);

        await UntilAsync(() => flags.IsOn("new-checkout") == true);
        await UntilAsync(async () => await StatusAsync(app, "/consensus/ready") == HttpStatusCode.OK);
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(app, "/consensus/live"));
        Assert.Equal(HttpStatusCode.Unauthorized, await StatusAsync(app, "/ready"));
        await app.StopAsync();
    }

    [Fact]
    public async Task The_probes_should_answer_at_an_address_that_is_not_among_the_allowed_hosts()
    {
        await using var app = Build("Testing", "Development=true", connectionString: null,
            services => services.AddHostFiltering(filter => filter.AllowedHosts = ["shop.example"]));

        await app.StartAsync();

        Assert.Equal(HttpStatusCode.BadRequest, await StatusAsync(app, "/"));
        Assert.Equal(HttpStatusCode.OK, await StatusAsync(app, "/consensus/live"));
        await app.StopAsync();
    }

    [Fact]
    public void Replicas_with_different_limits_should_share_the_semaphore_of_the_manual() => TestKit.ConsensusSimulation.Run(async sim =>
    {
        var calls = 0;
        var end = new TaskCompletionSource();
        foreach (var (name, limit) in new[] { ("old", 3), ("new", 7) })
        {
            for (var i = 0; i < 10; i++)
                sim.Process(name).Run(p => CallAsync(p.Locks, limit, name == "old" ? end.Task : null));
            await sim.AdvanceAsync(TimeSpan.FromSeconds(1));
            Assert.Equal(3, calls);
        }

        end.SetResult();
        await sim.AdvanceAsync(TimeSpan.FromSeconds(1));

        Assert.Equal(10 + 7, calls);

        async Task CallAsync(IReplicatedLocks locks, int limit, Task? until)
        {
            await using var held = await locks.GetSemaphore("provider", 1_000_000, count: 1_000_000 / limit).AcquireAsync();
            calls++;
            await (until ?? new TaskCompletionSource().Task);
        }
    });

    [Fact]
    [Trait("Tier", "gate")]
    public async Task Three_replicas_should_take_turns_before_they_start_and_leave_the_tables_of_the_application_alone()
    {
        Execute("CREATE TABLE tags (name TEXT); CREATE TABLE journal (amount INTEGER)");
        var apps = Enumerable.Range(0, 3).Select(_ => Build("Development", "TablePrefix=locks_", Database)).ToList();
        var (inside, overlaps, turns) = (0, 0, 0);

        await Task.WhenAll(apps.Select(app => Task.Run(async () =>
        {
            var locks = app.Services.GetRequiredService<IReplicatedLocks>();
            await using (await locks.Get("migration").AcquireAsync())
            {
                Interlocked.Add(ref overlaps, Interlocked.Increment(ref inside) - 1);
                var others = 3 - Interlocked.Increment(ref turns);
                await UntilAsync(async () => (await locks.DescribeAsync("migration", Patience)).Waiting == others);
                Interlocked.Decrement(ref inside);
            }

            await app.StartAsync();
            await UntilAsync(async () => await StatusAsync(app, "/consensus/ready") == HttpStatusCode.OK);
        }))).WaitAsync(2 * Patience);

        Assert.Equal((3, 0), (turns, overlaps));
        Assert.Equal("journal locks_journal locks_journal_tags locks_snapshot tags", Execute(
            "SELECT group_concat(name, ' ' ORDER BY name) FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite%'"));
        await Task.WhenAll(apps.Select(async app =>
        {
            await app.StopAsync();
            await app.DisposeAsync();
        }));
    }

    [Fact]
    [Trait("Tier", "gate")]
    public async Task The_statement_should_find_the_group_of_the_separate_calls()
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddReplicatedLocks().AddAkka("shop", akka => akka.ConfigureLoggers(loggers => loggers.ClearLoggers())
            .WithRemoting("127.0.0.1", 0).WithClustering().WithSqlPersistence(Database, "SQLite.MS").WithConsensusClustering()
            .WithConsensus(options => (options.InDatabase, options.DataDirectory) = (true, Path.Combine(_folder.FullName, "node"))));
        Assert.Equal("first", await DecideAsync(builder.Build(), "first"));

        Assert.Equal("first", await DecideAsync(Build("Development", "SystemName=shop", Database), "second"));

        static async Task<string> DecideAsync(IHost host, string value)
        {
            using (host)
            {
                await host.StartAsync();
                await host.Services.GetRequiredService<IReplicatedLocks>().Get("ready").AcquireAsync(Patience);
                var decided = await host.Services.GetRequiredService<IConsensusRegister>().DecideAsync("who", value).WaitAsync(Patience);
                await host.StopAsync();
                return decided;
            }
        }
    }

    public void Dispose()
    {
        _http.Dispose();
        _folder.Delete(recursive: true);
    }

    private WebApplication Build(string environment, string settings, string? connectionString, Action<IServiceCollection>? add = null,
        ConsensusDatabase database = ConsensusDatabase.Sqlite)
    {
        // The tests' own folder has the sample's appsettings.json.
        var builder = WebApplication.CreateSlimBuilder(
            new WebApplicationOptions { EnvironmentName = environment, ContentRootPath = _folder.FullName });
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Configuration.AddCommandLine([.. settings.Split(' ').Where(one => one.Length > 0).Select(one => $"Consensus:{one}")]);
        builder.Services.AddConsensus(database, connectionString, builder.Configuration.GetSection("Consensus"), options =>
            (options.DataDirectory, options.SessionTimeToLive) = (Path.Combine(_folder.FullName, "node"), Patience));
        add?.Invoke(builder.Services);
        return builder.Build();
    }

    private async Task<HttpStatusCode> StatusAsync(WebApplication app, string path) =>
        (await _http.GetAsync(new Uri(app.Urls.First() + path))).StatusCode;

    private object? Execute(string sql)
    {
        using var connection = new SqliteConnection($"{Database};Pooling=False");
        connection.Open();
        using var command = new SqliteCommand(sql, connection);
        return command.ExecuteScalar();
    }
}

using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Consensus.Hosting;
using Akka.Consensus.Journal;
using Akka.Consensus.Tests.Postgres;
using Akka.Consensus.Transactions.Runtime;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Consensus.MultiNode.Tests.Docs;

/// <summary>A user of <c>AddConsensus</c> can follow each message to the letter, and can filter the log.</summary>
[Trait("Tier", "gate")]
public sealed partial class StatementRemediesSpec(PostgresServer server, ITestOutputHelper output)
    : IClassFixture<PostgresServer>, IAsyncLifetime
{
    private readonly Replicas _replicas = new(output);

    [Fact]
    public async Task The_waiver_of_a_database_that_does_not_sync_should_let_the_replica_start()
    {
        var name = server.CreateDatabase();
        server.Execute(name, "ALTER SYSTEM SET fsync = off");
        server.Execute(name, "SELECT pg_reload_conf()");
        await UntilAsync(() => server.Execute(name, "SHOW fsync") is "off");
        var refusal = await Assert.ThrowsAsync<JournalException>(() => Build(server.ConnectionTo(name)).StartAsync());

        await GrantsAsync(Build(server.ConnectionTo(name), RemedyIn(refusal.Message, "Journal:AssumeDurable=true")));
    }

    [Fact]
    public async Task A_database_in_memory_should_lead_to_development_mode()
    {
        var refusal = await Assert.ThrowsAsync<JournalException>(() => Build("Data Source=:memory:").StartAsync());

        await GrantsAsync(Build("Data Source=:memory:", RemedyIn(refusal.Message, "Development=true")));
    }

    [Fact]
    public async Task A_missing_folder_should_be_refused_with_its_full_path()
    {
        var folder = Path.Combine(_replicas.Folder.FullName, "db");
        var relative = $"Data Source={Path.GetRelativePath(".", folder)}/shop.db";

        var refusal = await Assert.ThrowsAsync<ConsensusConfigurationException>(() => Build(relative).StartAsync());

        Assert.Contains($"'{Path.Combine(folder, "shop.db")}', whose folder does not exist", Plain(refusal.Message),
            StringComparison.Ordinal);
        Directory.CreateDirectory(folder);
        await GrantsAsync(Build(relative));
    }

    [Fact]
    public async Task A_missing_table_should_be_reported_to_the_logger_while_the_replica_waits()
    {
        var waiting = Build(_replicas.Sqlite, $"{Replicas.Section}:CreateTables=false");
        var start = Task.Run(() => waiting.StartAsync());

        var (category, text) = await _replicas.LineAsync("has no seat yet");

        Assert.Equal("Akka.Consensus.Seat", category);
        await GrantsAsync(Build(_replicas.Sqlite, RemedyIn(text, "CreateTables=true")));
        await start;
    }

    [Fact]
    public async Task A_limit_of_the_client_should_be_named_when_it_is_reached()
    {
        const string Development = $"{Replicas.Section}:Development=true";
        var locks = await GrantsAsync(Build(null, Development, $"{Replicas.Section}:CLIENT:MAX_OPERATIONS=1"));
        var overload = await Assert.ThrowsAsync<ConsensusOverloadedException>(() => locks.Get("second").AcquireAsync(Patience));

        locks = await GrantsAsync(Build(null, Development, $"{RemedyIn(overload.Message, "Client:MaxOperations")}=2"));

        await locks.Get("second").AcquireAsync(Patience);
    }

    [Theory]
    [InlineData("Voters=2", "With AddConsensus, Shop:Locks:Voters must be odd. Use 3.")]
    [InlineData("ElectionTimeout=300ms", "Shop:Locks:ElectionTimeout must be at least three times Shop:Locks:HeartbeatInterval.")]
    [InlineData("Client:SessionTtl=1ms", "Shop:Locks:SessionTimeToLive must be between")]
    [InlineData("Transactions:MaxWaiting=0", "Shop:Locks:Transactions:MaxWaiting must be at least 1.")]
    [InlineData("Transactions:MaxWating=1", "Shop:Locks:Transactions:MaxWating is not an option.")]
    [InlineData("StateMachines:tally=Shop.Tally", "Shop:Locks:StateMachines:tally names the type")]
    public async Task A_wrong_setting_should_be_named_by_its_path(string setting, string words)
    {
        var refusal = await Assert.ThrowsAsync<ConsensusConfigurationException>(
            () => Build(_replicas.Sqlite, $"{Replicas.Section}:{setting}").StartAsync());

        Assert.Contains(words, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_URL_should_be_refused_as_such()
    {
        var refusal = await Assert.ThrowsAsync<ConsensusConfigurationException>(
            () => Build($"postgres://shop:secret@127.0.0.1:{server.Port}/shop?sslmode=require").StartAsync());

        Assert.StartsWith("The connection string of AddConsensus is a URL", Plain(refusal.Message), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Each_line_should_have_the_category_of_its_source_and_the_words_of_this_application()
    {
        var app = Build(_replicas.Sqlite);
        await GrantsAsync(app);
        await _replicas.LineAsync("to [Up]");
        var system = app.Services.GetRequiredService<ActorSystem>();
        const string Usual = "Raise akka.consensus.client.max-queries.";

        system.ConsensusLog("quorum").Warning("{0}", Usual);
        ParticipantProblems.Of(system).Report($"Health. {Usual}", degrades: true);

        Assert.Equal(("Akka.Consensus.Quorum", "Raise Shop:Locks:Client:MaxQueries."), await _replicas.LineAsync("Raise"));
        Assert.StartsWith("Akka.Cluster", (await _replicas.LineAsync("to [Up]")).Category, StringComparison.Ordinal);
        Assert.DoesNotContain(_replicas.Log, line => line.Category is "Akka.Actor.ActorSystem");
        var health = await app.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Contains("Raise Shop:Locks:Client:MaxQueries.", health.Entries["akka.consensus.session"].Description,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_replica_in_development_should_outlast_a_breakpoint_and_keep_its_files_out_of_the_project()
    {
        _replicas.Environment = "Development";
        var app = _replicas.Build((services, section) => services.AddConsensus(ConsensusDatabase.Sqlite, _replicas.Sqlite, section,
            options => options.DataDirectory = null));

        await GrantsAsync(app);

        var settings = Consensus.Get(app.Services.GetRequiredService<ActorSystem>()).Settings;
        Assert.True(settings.Client.SessionTimeToLive >= TimeSpan.FromSeconds(40));
        Assert.StartsWith(Path.Combine(Path.GetTempPath(), "akka-consensus-"), settings.DataDirectory, StringComparison.Ordinal);
        await app.StopAsync();
        Directory.GetParent(settings.DataDirectory)!.Parent!.Delete(recursive: true);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _replicas.StopAsync();

    private static string Plain(string message)
    {
        Assert.DoesNotMatch(@"plugin|HOCON|akka\.[a-z]|With[A-Z]|auto-initialize", message);
        return message;
    }

    /// <summary>The last setting that a message names, as on a command line.</summary>
    private static string RemedyIn(string message, string expected)
    {
        var remedy = Setting().Matches(Plain(message))[^1].Value.Replace(" to ", "=", StringComparison.Ordinal);
        Assert.Equal($"{Replicas.Section}:{expected}", remedy);
        return remedy;
    }

    private static async Task<IReplicatedLocks> GrantsAsync(WebApplication app)
    {
        await app.StartAsync();
        var locks = app.Services.GetRequiredService<IReplicatedLocks>();
        await locks.Get("first").AcquireAsync(Patience);
        return locks;
    }

    [GeneratedRegex(@"Shop:Locks[:\w]+((=| to )\w+)?")]
    private static partial Regex Setting();

    private WebApplication Build(string? database, params string[] settings)
    {
        var isSqlite = database?.StartsWith("Data Source", StringComparison.Ordinal) == true;
        var kind = isSqlite ? ConsensusDatabase.Sqlite : ConsensusDatabase.PostgreSql;
        return _replicas.Build((services, section) => services.AddConsensus(kind, database, section), settings);
    }
}

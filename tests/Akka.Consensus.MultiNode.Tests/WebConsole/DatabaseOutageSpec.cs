using System.Diagnostics;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Hosting;
using Akka.Consensus.Tests.Postgres;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Xunit;
using Xunit.Abstractions;
using static Manual.Samples;

namespace Akka.Consensus.MultiNode.Tests.WebConsole;

/// <summary>What the console, the CLI and the health checks of three replicas say while their PostgreSQL server is down.</summary>
[Trait("Tier", "long")]
public sealed class DatabaseOutageSpec(PostgresServer server, ITestOutputHelper output) : IClassFixture<PostgresServer>, IAsyncLifetime
{
    private const int Replicas = 3;
    private const string Incomplete = "No response came from";

    // Longer than Akka's timeouts of a recovery and of a circuit breaker together.
    private static readonly TimeSpan Outage = TimeSpan.FromSeconds(75);

    private static readonly string[] Customers = ["ada", "bob", "eve"];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-consensus-test-");
    private readonly string _connection = server.ConnectionTo(server.CreateDatabase());
    private readonly int _port = FreePorts.Take(Replicas);
    private readonly Dictionary<string, Task<TransactionOutcome>> _orders = [];
    private IHost[] _hosts = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(host => host.StopAsync()));
        Array.ForEach(_hosts, host => host.Dispose());
        _folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_cause_should_be_named_throughout_an_outage_and_no_longer(bool hasSeats)
    {
        await StartAsync(hasSeats, takeoverWait: TimeSpan.FromMinutes(10));
        await using var site = await ConsoleSite.StartAsync(SystemOf(0));
        Assert.IsType<Committed>(await OrderAsync(0, "opening", "ada"));

        server.Stop();
        try
        {
            // The first customer's entity is running. The others must recover, and their orders come from other replicas.
            var outage = Stopwatch.StartNew();
            foreach (var (replica, customer) in Customers.Index())
            {
                var id = $"order-of-{customer}";
                _orders[id] = OrderAsync(replica, id, customer);
                string? lack = null;
                await UntilAsync(async () => (lack = await FindLackAsync(site, excusesSilence: false)) is null, () => lack!);
                do
                    Assert.True((lack = await FindLackAsync(site, excusesSilence: true)) is null, lack);
                while (outage.Elapsed < Outage * (replica + 1) / Replicas);
            }

            await site.UntilShownAsync("transactions", "Connection refused");
            output.WriteLine(string.Join('\n', await CliAsync("transactions"), await CliAsync("status"), await CliAsync("health")));
        }
        finally
        {
            server.Start();
        }

        Assert.All(await Task.WhenAll(_orders.Values).WaitAsync(Patience), outcome => Assert.IsType<Committed>(outcome));
        await site.UntilShownAsync("transactions", "No transaction is in progress");
        await site.UntilShownAsync("", "notice good");
        await UntilHealthyAsync();
        await UntilAsync(async () => await CliAsync("status") is { ExitCode: 0 } status && !NamesCause(status.Output));
    }

    [Fact]
    public async Task The_cause_should_still_be_named_when_the_seats_no_longer_respond()
    {
        await StartAsync(hasSeats: true, takeoverWait: TimeSpan.FromSeconds(20));
        await using var site = await ConsoleSite.StartAsync(SystemOf(0));

        server.Stop();
        try
        {
            foreach (var page in new[] { "transactions", "" })
                await site.UntilShownAsync(page, "No node responded", "Failed to connect");
            var acquire = ReplicatedLocks.Get(SystemOf(0)).Get("order").AcquireAsync(TimeSpan.FromSeconds(1));
            Assert.True(NamesCause((await Assert.ThrowsAsync<ConsensusUnavailableException>(() => acquire)).Message));
        }
        finally
        {
            server.Start();
        }

        await site.UntilShownAsync("", "notice good");
    }

    private static bool NamesCause(string text) => Regex.IsMatch(text, "its journal|database");

    private async Task StartAsync(bool hasSeats, TimeSpan takeoverWait)
    {
        _hosts = [.. Enumerable.Range(0, Replicas).Select(replica => Build(replica, hasSeats, takeoverWait))];
        await Task.WhenAll(_hosts.Select(host => host.StartAsync()));
        await UntilHealthyAsync();
    }

    /// <summary>The first place that does not name the cause, with what it shows; null if all do.</summary>
    /// <param name="site">The console.</param>
    /// <param name="excusesSilence">Whether a list may lack rows if it says that a busy process has not responded.</param>
    private async Task<string?> FindLackAsync(ConsoleSite site, bool excusesSilence)
    {
        (string Text, string Separator)[] lists =
            [((await site.GetAsync("transactions")).Text, "<tr>"), ((await CliAsync("transactions")).Output, "\n")];
        foreach (var (text, separator) in lists.Where(list => !excusesSilence || !list.Text.Contains(Incomplete, StringComparison.Ordinal)))
        {
            foreach (var id in _orders.Keys)
            {
                var rows = Array.FindAll(text.Split(separator), row => row.Contains(id, StringComparison.Ordinal));
                if (rows.Length == 0 || !Array.TrueForAll(rows, NamesCause))
                    return $"The rows of {id} in: {text}";
            }
        }

        (string Place, string Text)[] summaries =
        [
            ("The overview", (await site.GetAsync("")).Text), ("status", $"{await CliAsync("status")}"),
            ("health", $"{await CliAsync("health")}"),
            ("The health checks", string.Join('\n', (await CheckAsync()).Select(check => check.Description))),
        ];
        return summaries.Where(shown => !NamesCause(shown.Text)).Select(shown => $"{shown.Place}: {shown.Text}").FirstOrDefault();
    }

    private Task<Ended> CliAsync(string command) => Tool.RunAsync([command], contacts: $"akka.tcp://shop@127.0.0.1:{_port}");

    private async Task<List<HealthReportEntry>> CheckAsync() =>
    [
        .. (await Task.WhenAll(_hosts.Select(host => host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync())))
            .SelectMany(report => report.Entries.Values),
    ];

    private Task UntilHealthyAsync()
    {
        List<HealthReportEntry> checks = [];
        return UntilAsync(async () => (checks = await CheckAsync()).TrueForAll(check => check.Status == HealthStatus.Healthy),
            () => string.Join('\n', checks.Select(check => check.Description)));
    }

    private async Task<TransactionOutcome> OrderAsync(int replica, string id, string customer)
    {
        var accounts = await ActorRegistry.For(SystemOf(replica)).GetAsync<Account>();
        var order = AtomicCommit.Get(SystemOf(replica)).Begin(new() { Id = id });
        order.EnlistEntity(accounts, customer, new Deposit(1));
        order.EnlistEntity(accounts, "shop", new Deposit(1));
        return await order.ExecuteAsync(Tool.LongWork);
    }

    private ActorSystem SystemOf(int replica) => _hosts[replica].Services.GetRequiredService<ActorSystem>();

    private IHost Build(int replica, bool hasSeats, TimeSpan takeoverWait)
    {
        var options = hasSeats ? new ConsensusOptions { InDatabase = true, TakeoverWait = takeoverWait } : new ConsensusOptions
        {
            Name = $"shop-{replica}",
            BootstrapNodes = [.. Enumerable.Range(0, Replicas).Select(each => $"shop-{each}")],
            Peers = [.. Enumerable.Range(_port, Replicas).Select(port => $"127.0.0.1:{port}")],
        };
        (options.Voters, options.DataDirectory) = (Replicas, Path.Combine(_folder.FullName, $"{replica}"));
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka("shop", akka => akka
            .AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Prepend)
            .WithRemoting("127.0.0.1", _port + replica)
            .WithClustering()
            .WithSqlPersistence(_connection, LinqToDB.ProviderName.PostgreSQL15)
            .WithConsensus(options)
            .WithConsensusClustering()
            .WithConsensusHealthChecks()
            .WithJsonSerializer<IBankData>(identifier: 7001)
            .WithShardRegion<Account>("account", number => Props.Create(() => new Account(number)),
                HashCodeMessageExtractor.Create(maxNumberOfShards: 10, _ => null),
                new ShardOptions { StateStoreMode = StateStoreMode.DData }));
        return builder.Build();
    }
}

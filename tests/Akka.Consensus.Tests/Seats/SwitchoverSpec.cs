using Akka.Consensus.Tests.Postgres;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;
using LinqToDB;
using LinqToDB.DataProvider.PostgreSQL;
using Npgsql;
using Xunit;
using static Akka.Consensus.Tests.Postgres.PostgresWithStandby;

namespace Akka.Consensus.Tests.Seats;

/// <summary>The database's name moves to a promoted standby. The former primary keeps running, and keeps its connections.</summary>
[Collection(PostgresSeats.Name)]
[Trait("Tier", "gate")]
public sealed class SwitchoverSpec : TestBed, IDisposable
{
    private const string Provider = "PostgreSQL";

    private readonly PostgresWithStandby _servers = new();
    private readonly TcpProxy _name;

    public SwitchoverSpec() => _name = new TcpProxy(_servers.PrimaryPort);

    private string Connection => _servers.ConnectionTo(Database, _name.Port);

    public override Task InitializeAsync()
    {
        _servers.MakeSynchronous();
        return Task.CompletedTask;
    }

    [Fact]
    public async Task A_seat_should_leave_a_read_only_server_also_if_only_its_journal_has_found_the_old_address()
    {
        await using var replica = await StartAsync(akka => akka.WithSqlPersistence(Connection, Provider));
        var token = await replica.TokenAsync();
        SwitchOver();
        Assert.True(await replica.TokenAsync() > token);

        _name.Redirect(_servers.StandbyPort);
        _servers.Execute(Database, "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE pid = "
            + "(SELECT pid FROM pg_stat_activity WHERE application_name = 'akka-consensus' ORDER BY backend_start DESC LIMIT 1)");
        var decision = replica.DecideAsync("first");
        await UntilAsync(() => replica.Consensus.JournalProblem?.Contains("read-only", StringComparison.Ordinal) == true);
        _name.Redirect(_servers.PrimaryPort);

        Assert.Equal("first", await decision);
        Assert.Null(replica.Keeper.RecordedLoss);
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task A_seat_should_leave_a_former_primary_that_waits_for_its_standby_forever()
    {
        await using var replica = await StartAsync(akka => akka.WithSqlPersistence(Connection, Provider));
        await replica.TokenAsync();
        _servers.CutOffStandby();
        _servers.Promote();
        _name.Redirect(_servers.PrimaryPort);

        var decision = replica.DecideAsync("first");

        // The drivers' timeouts would do the same after 10 s.
        await UntilAsync(() => decision.IsCompleted || _servers.Execute(Database,
            "SELECT count(pg_cancel_backend(pid)) FROM pg_stat_activity WHERE wait_event = 'SyncRep'", _servers.StandbyPort) is null);
        Assert.Equal("first", await decision);
    }

    [Theory]
    [Trait("Tier", "long")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_seat_should_clear_the_pool_of_data_options_and_name_the_setting(bool hasDataSource)
    {
        await using var source = NpgsqlDataSource.Create(Connection);
        var options = hasDataSource
            ? new DataOptions().UseConnectionFactory(PostgreSQLTools.GetDataProvider(PostgreSQLVersion.v15), _ => source.CreateConnection())
                .UseProvider(Provider)
            : new DataOptions().UseConnectionString(Provider, Connection);

        await using var replica = await StartAsync(akka => akka.WithSqlPersistence(options));
        var token = await replica.TokenAsync();

        _servers.SwitchOver();
        var next = replica.TokenAsync();
        await UntilAsync(() => replica.Log.Any(line => line.Contains(
            "Add 'Connection Lifetime=15' to the connection string of DataOptions.", StringComparison.Ordinal)));
        _name.Redirect(_servers.PrimaryPort);

        Assert.True(await next > token);
    }

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        await _name.DisposeAsync();
    }

    public void Dispose() => _servers.Dispose();

    private void SwitchOver()
    {
        _servers.SwitchOver();
        _name.Redirect(_servers.PrimaryPort);
    }

    private Task<Replica> StartAsync(Action<AkkaConfigurationBuilder> persistence) =>
        Replica.StartAsync(persistence, Path.Combine(Folder, Guid.NewGuid().ToString("N")), settings: "");
}

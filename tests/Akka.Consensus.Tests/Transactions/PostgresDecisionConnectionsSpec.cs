using System.Collections.Concurrent;
using System.Data.Common;
using Akka.Consensus.Tests.Postgres;
using Akka.Consensus.Transactions.Postgres;
using Npgsql;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>The connections for decisions, with each kind of data source.</summary>
[Collection(PostgresSpecs.Name)]
[Trait("Tier", "gate")]
public sealed class PostgresDecisionConnectionsSpec(PostgresServer server)
{
    private readonly string _connection = server.ConnectionTo("postgres") + ";Maximum Pool Size=1;Timeout=0;";
    private readonly ConcurrentQueue<string> _warnings = [];

    [Theory]
    [InlineData("")]
    [InlineData("Host=127.0.0.1,127.0.0.1")]
    public async Task An_extra_connection_should_be_initialized_like_those_of_the_application(string settings)
    {
        await using var shared = new NpgsqlDataSourceBuilder(_connection + settings)
            .UsePhysicalConnectionInitializer(_ => { }, connection => ScalarAsync(connection, "SET search_path = shop")).Build();
        await using var taken = await shared.OpenConnectionAsync();
        await using var decisions = DecisionsOf(shared);

        await using var connection = await decisions.OpenConnectionAsync().AsTask().WaitAsync(Patience);

        Assert.Equal("shop", await ScalarAsync(connection, "SHOW search_path"));
        Assert.Empty(_warnings);
    }

    [Fact]
    public async Task An_extra_connection_should_go_only_to_the_kind_of_host_that_the_application_has_chosen()
    {
        await using var hosts = new NpgsqlDataSourceBuilder(_connection).BuildMultiHost();
        await using var taken = await hosts.OpenConnectionAsync();
        await using var primary = DecisionsOf(hosts.WithTargetSession(TargetSessionAttributes.Primary));

        await using var connection = await primary.OpenConnectionAsync().AsTask().WaitAsync(Patience);

        using var standby = NpgsqlPools.TryCopy(hosts.WithTargetSession(TargetSessionAttributes.Standby))!;
        await Assert.ThrowsAsync<NpgsqlException>(() => standby.OpenConnectionAsync().AsTask());
        Assert.Empty(_warnings);
    }

    [Fact]
    public async Task While_the_pool_stays_exhausted_only_the_first_decision_should_wait_and_no_connection_should_stay()
    {
        var time = new PrunedEventsSpec.ManualTime();
        await using var shared = NpgsqlDataSource.Create(_connection + "Application Name=hot");
        await using var taken = await shared.OpenConnectionAsync();
        await using var decisions = DecisionsOf(shared, time);
        var first = decisions.OpenConnectionAsync().AsTask();
        time.FireTimers();
        await (await first.WaitAsync(Patience)).DisposeAsync();

        await (await decisions.OpenConnectionAsync().AsTask().WaitAsync(Patience)).DisposeAsync();

        await UntilAsync(() => server.Execute("postgres", "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'hot'") is 1L);
    }

    [Fact]
    public async Task A_full_server_should_cause_a_warning_and_a_wait_for_the_pool()
    {
        server.Execute("postgres", "CREATE ROLE single LOGIN CONNECTION LIMIT 1");
        await using var shared = NpgsqlDataSource.Create(_connection + "Username=single");

        await AssertWaitsForPoolAsync(shared, "too many connections");
    }

    [Fact]
    public async Task An_unknown_data_source_should_cause_a_warning_and_a_wait_for_the_pool()
    {
        await using var inner = NpgsqlDataSource.Create(_connection);
        await using var shared = new Wrapper(inner);

        await AssertWaitsForPoolAsync(shared, "cannot be copied");
    }

    [Fact]
    public async Task Decisions_should_take_turns_on_the_last_connection_of_the_server()
    {
        server.Execute("postgres", "CREATE ROLE pair LOGIN CONNECTION LIMIT 2");
        await using var shared = NpgsqlDataSource.Create(_connection + "Username=pair");
        await using var taken = await shared.OpenConnectionAsync();
        await using var decisions = DecisionsOf(shared);
        var busy = await decisions.OpenConnectionAsync().AsTask().WaitAsync(Patience);

        var waiting = decisions.OpenConnectionAsync().AsTask();
        await UntilAsync(() => !_warnings.IsEmpty);
        await busy.DisposeAsync();

        await using var next = await waiting.WaitAsync(Patience);
    }

    /// <summary>A full pooler holds back an extra connection like this.</summary>
    [Fact]
    public async Task An_extra_connection_that_hangs_should_yield_to_the_pool_and_be_closed()
    {
        var (opened, mayGoOn) = (0, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
        await using var shared = new NpgsqlDataSourceBuilder(_connection + "Application Name=hangs")
            .UsePhysicalConnectionInitializer(_ => { }, _ => Interlocked.Increment(ref opened) > 1 ? mayGoOn.Task : Task.CompletedTask)
            .Build();
        await using var decisions = DecisionsOf(shared);
        var taken = await shared.OpenConnectionAsync();
        var waiting = decisions.OpenConnectionAsync().AsTask();
        await UntilAsync(() => Volatile.Read(ref opened) == 2);

        await taken.DisposeAsync();

        await using var connection = await waiting.WaitAsync(Patience);
        mayGoOn.SetResult();
        await UntilAsync(() => server.Execute("postgres", "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'hangs'") is 1L);
        Assert.Empty(_warnings);
    }

    [Fact]
    public async Task An_extra_connection_should_use_a_rotated_password()
    {
        await using var owner = new NpgsqlConnection(_connection + "Pooling=false");
        await owner.OpenAsync();
        var rules = (string)(await ScalarAsync(owner, "SHOW hba_file"))!;
        await File.WriteAllTextAsync(rules, "host all rotating all password\n" + await File.ReadAllTextAsync(rules));
        await ScalarAsync(owner, "CREATE ROLE rotating LOGIN PASSWORD 'new'; SELECT pg_reload_conf()");
        await using var shared = NpgsqlDataSource.Create(_connection + "Username=rotating;Password=old");
        await using var decisions = DecisionsOf(shared);
        await using var former = NpgsqlDataSource.Create(_connection + "Username=rotating;Password=old;Pooling=false");
        await UntilAsync(async () => await Record.ExceptionAsync(async () => await (await former.OpenConnectionAsync()).DisposeAsync())
            is PostgresException { SqlState: PostgresErrorCodes.InvalidPassword });

        shared.Password = "new";

        await using var taken = await shared.OpenConnectionAsync();
        await using var connection = await decisions.OpenConnectionAsync().AsTask().WaitAsync(Patience);
        Assert.Equal("rotating", await ScalarAsync(connection, "SELECT current_user::text"));
        Assert.Empty(_warnings);
    }

    private DecisionConnections DecisionsOf(DbDataSource shared, TimeProvider? time = null) =>
        new(shared, _warnings.Enqueue, time ?? TimeProvider.System);

    private async Task AssertWaitsForPoolAsync(DbDataSource shared, string cause)
    {
        await using var decisions = DecisionsOf(shared);
        var taken = await shared.OpenConnectionAsync();

        var waiting = decisions.OpenConnectionAsync().AsTask();
        await UntilAsync(() => _warnings.Any(warning => warning.Contains(cause, StringComparison.Ordinal)));
        await taken.DisposeAsync();

        await using var connection = await waiting.WaitAsync(Patience);
        Assert.Equal(1, await ScalarAsync(connection, "SELECT 1"));
    }

    private static async Task<object?> ScalarAsync(DbConnection connection, string sql)
    {
        await using var command = new NpgsqlCommand(sql, (NpgsqlConnection)connection);
        return await command.ExecuteScalarAsync();
    }

    private sealed class Wrapper(DbDataSource inner) : DbDataSource
    {
        public override string ConnectionString => inner.ConnectionString;

        protected override DbConnection CreateDbConnection() => inner.CreateConnection();
    }
}

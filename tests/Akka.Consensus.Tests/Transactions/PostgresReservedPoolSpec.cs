using System.Data.Common;
using Akka.Consensus.Tests.Postgres;
using Akka.Consensus.Transactions.Postgres;
using Npgsql;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>The connections for decisions, with each kind of data source.</summary>
[Collection(PostgresSpecs.Name)]
[Trait("Tier", "gate")]
public sealed class PostgresReservedPoolSpec(PostgresServer server)
{
    private readonly string _connection = server.ConnectionTo("postgres") + ";Maximum Pool Size=1;";
    private readonly List<string> _warnings = [];

    [Theory]
    [InlineData("")]
    [InlineData("Pooling=false")]
    [InlineData("Host=127.0.0.1,127.0.0.1")]
    public async Task A_reserved_connection_should_be_initialized_like_those_of_the_application(string settings)
    {
        await using var shared = new NpgsqlDataSourceBuilder(_connection + settings)
            .UsePhysicalConnectionInitializer(_ => { }, connection => ScalarAsync(connection, "SET search_path = shop")).Build();
        await using var taken = await shared.OpenConnectionAsync();
        await using var reserved = new ReservedPool(shared, _warnings.Add);

        await using var connection = await reserved.OpenConnectionAsync();

        Assert.Equal("shop", await ScalarAsync(connection, "SHOW search_path"));
        Assert.Empty(_warnings);
    }

    [Fact]
    public async Task A_reserved_connection_should_go_only_to_the_kind_of_host_that_the_application_has_chosen()
    {
        await using var hosts = new NpgsqlDataSourceBuilder(_connection).BuildMultiHost();
        await using var primary = new ReservedPool(hosts.WithTargetSession(TargetSessionAttributes.Primary), _warnings.Add);
        await using var standby = new ReservedPool(hosts.WithTargetSession(TargetSessionAttributes.Standby), _warnings.Add);

        await using var connection = await primary.OpenConnectionAsync();

        await Assert.ThrowsAsync<NpgsqlException>(() => standby.OpenConnectionAsync().AsTask());
        Assert.Empty(_warnings);
    }

    [Fact]
    public async Task A_full_server_should_cause_a_warning_and_the_use_of_the_shared_pool()
    {
        server.Execute("postgres", "CREATE ROLE single LOGIN CONNECTION LIMIT 1");
        await using var shared = NpgsqlDataSource.Create(_connection + "Username=single");
        await (await shared.OpenConnectionAsync()).DisposeAsync();

        await AssertSharedAsync(shared, "raise max_connections");
    }

    [Fact]
    public async Task On_a_full_server_a_decision_should_wait_for_a_busy_reserved_connection()
    {
        server.Execute("postgres", "CREATE ROLE pair LOGIN CONNECTION LIMIT 2");
        await using var shared = NpgsqlDataSource.Create(_connection + "Username=pair");
        await using var taken = await shared.OpenConnectionAsync();
        await using var reserved = new ReservedPool(shared, _warnings.Add);
        var busy = await reserved.OpenConnectionAsync();

        var waiting = reserved.OpenConnectionAsync().AsTask();
        await busy.DisposeAsync();

        await using var next = await waiting.WaitAsync(Patience);
        Assert.Empty(_warnings);
    }

    [Fact]
    public async Task A_reserved_connection_should_use_a_rotated_password()
    {
        await using var owner = new NpgsqlConnection(_connection + "Pooling=false");
        await owner.OpenAsync();
        var rules = (string)(await ScalarAsync(owner, "SHOW hba_file"))!;
        await File.WriteAllTextAsync(rules, "host all rotating all password\n" + await File.ReadAllTextAsync(rules));
        await ScalarAsync(owner, "CREATE ROLE rotating LOGIN PASSWORD 'new'; SELECT pg_reload_conf()");
        await using var shared = NpgsqlDataSource.Create(_connection + "Username=rotating;Password=old;Pooling=false");
        await using var reserved = new ReservedPool(shared, _warnings.Add);
        await UntilAsync(async () => await Record.ExceptionAsync(async () => await (await shared.OpenConnectionAsync()).DisposeAsync())
            is PostgresException { SqlState: PostgresErrorCodes.InvalidPassword });

        shared.Password = "new";

        await using var connection = await reserved.OpenConnectionAsync();
        Assert.Equal("rotating", await ScalarAsync(connection, "SELECT current_user::text"));
        Assert.Empty(_warnings);
    }

    [Fact]
    public async Task An_unknown_data_source_should_cause_a_warning_and_the_use_of_its_pool()
    {
        await using var inner = NpgsqlDataSource.Create(_connection);
        await using var shared = new Wrapper(inner);

        await AssertSharedAsync(shared, "Pass an NpgsqlDataSource");
    }

    private async Task AssertSharedAsync(DbDataSource shared, string remedy)
    {
        await using var reserved = new ReservedPool(shared, _warnings.Add);
        await using var connection = await reserved.OpenConnectionAsync();
        Assert.Equal(1, await ScalarAsync(connection, "SELECT 1"));
        Assert.Contains(remedy, Assert.Single(_warnings), StringComparison.Ordinal);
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

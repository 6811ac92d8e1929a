using Akka.Consensus.Tests.Journal;
using Akka.Consensus.Tests.Postgres;
using Akka.Persistence.Sql.Hosting;
using MySqlConnector;
using Npgsql;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>A seat's connections get no response any more, as when the primary's host has vanished. New connections work.</summary>
public abstract class SilentConnectionSpec(int port) : TestBed
{
    protected abstract string Provider { get; }

    protected abstract string Connection { get; }

    /// <summary>Turns the driver's timeouts off.</summary>
    protected abstract string NoTimeouts { get; }

    protected abstract string KeepAliveKey { get; }

    [Fact]
    public async Task Locks_should_return_even_if_the_driver_would_wait_forever()
    {
        await using var network = new TcpProxy(port);
        await using var replica = await Replica.StartAsync(
            akka => akka.WithSqlPersistence($"{Connection};Port={network.Port};{NoTimeouts}", Provider), Folder, settings: "");
        var token = await replica.TokenAsync();

        network.FreezeOpen();

        Assert.True(await replica.TokenAsync() > token);
        Assert.Equal("first", await replica.DecideAsync("first"));
    }

    [Fact]
    public void The_voter_should_keep_its_idle_connection_alive()
    {
        Assert.Equal(10, KeepAliveWith(""));
        Assert.Equal(77, KeepAliveWith($"{KeepAliveKey}=77"));
    }

    protected abstract long KeepAliveOf(string connectionString);

    private long KeepAliveWith(string option)
    {
        using var database = SeatStartSpec.DatabaseOf(SqlPlugins.For(Provider, $"{Connection};{option}"));
        return KeepAliveOf(database.Journal.Use(connection => connection.ConnectionString));
    }
}

[Trait("Tier", "gate")]
public sealed class PostgresSilenceSpec(PostgresServer server) : SilentConnectionSpec(server.Port), IClassFixture<PostgresServer>
{
    protected override string Provider => "PostgreSQL";

    protected override string Connection { get; } = server.ConnectionTo(server.CreateDatabase());

    protected override string NoTimeouts => "Timeout=0;Command Timeout=0;Cancellation Timeout=0";

    protected override string KeepAliveKey => "Tcp Keepalive Time";

    protected override long KeepAliveOf(string connectionString) => new NpgsqlConnectionStringBuilder(connectionString).TcpKeepAliveTime;
}

[Trait("Tier", "long")]
public sealed class MariaDbSilenceSpec(MariaDbServer server) : SilentConnectionSpec(server.Port), IClassFixture<MariaDbServer>
{
    protected override string Provider => "MySqlConnector";

    protected override string Connection { get; } = server.CreateDatabase();

    protected override string NoTimeouts => "Connection Timeout=0;Default Command Timeout=0;Cancellation Timeout=0";

    protected override string KeepAliveKey => "Keep Alive";

    protected override long KeepAliveOf(string connectionString) => new MySqlConnectionStringBuilder(connectionString).Keepalive;
}

using System.Data.Common;
using Akka.Actor.Setup;
using Akka.Consensus.Seats.Database;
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

    protected abstract string QuickConnect { get; }

    protected abstract string KeepAliveKey { get; }

    protected virtual bool CreatesTables => true;

    [Fact]
    public async Task Locks_should_return_even_if_the_driver_would_wait_forever()
    {
        await using var network = new TcpProxy(port);
        await using var replica = await Replica.StartAsync(
            akka => akka.WithSqlPersistence($"{Connection};Port={network.Port};{NoTimeouts}", Provider, autoInitialize: CreatesTables),
            Folder, settings: "");
        var token = await replica.TokenAsync();

        network.FreezeOpen();

        Assert.True(await replica.TokenAsync() > token);
        Assert.Equal("first", await replica.DecideAsync("first"));
    }

    [Fact]
    public void The_voter_should_keep_its_idle_connection_alive_and_inherit_no_lifetime()
    {
        Assert.Equal((KeepAlive: 10, Lifetime: 0), Read(OwnConnectionString("Connection Lifetime=15")));
        Assert.Equal(77, Read(OwnConnectionString($"{KeepAliveKey}=77")).KeepAlive);
    }

    [Fact]
    public void A_timeout_of_the_voters_own_pool_should_not_advise_a_larger_pool()
    {
        var config = SqlPlugins.For(Provider, $"{Connection};{QuickConnect}");
        using var seat = new SeatStatements(config);
        using var busy = Connect(seat.Plugins.Database.Pool.ConnectionStringOf(0)!);
        busy.Open();

        string?[] messages =
        [
            seat.Try(SeatStatements.Insert("a", 1)).Failure,
            Assert.Throws<IOException>(() => seat.Plugins.Database.HasRows(PluginDatabase.Prefix)).Message,
        ];

        Assert.All(messages, message => Assert.Contains("still waiting for an earlier statement", message, StringComparison.Ordinal));
        Assert.All(messages, message => Assert.DoesNotContain("pool", message, StringComparison.OrdinalIgnoreCase));
    }

    protected abstract DbConnection Connect(string connectionString);

    protected abstract (long KeepAlive, long Lifetime) Read(string connectionString);

    private string OwnConnectionString(string option) => PluginDatabase.Of(
        $"provider-name = {Provider}, connection-string = {Quoted($"{Connection};{option}")}", ActorSystemSetup.Empty)
        .VoterConnectionString(isJournal: true)!;
}

[Trait("Tier", "gate")]
public sealed class PostgresSilenceSpec(PostgresServer server) : SilentConnectionSpec(server.Port), IClassFixture<PostgresServer>
{
    protected override string Provider => "PostgreSQL";

    protected override string Connection { get; } = server.ConnectionTo(server.CreateDatabase());

    protected override string NoTimeouts => "Timeout=0;Command Timeout=0;Cancellation Timeout=0";

    protected override string QuickConnect => "Timeout=3";

    protected override string KeepAliveKey => "Tcp Keepalive Time";

    protected override DbConnection Connect(string connectionString) => new NpgsqlConnection(connectionString);

    protected override (long, long) Read(string connectionString)
    {
        var read = new NpgsqlConnectionStringBuilder(connectionString);
        return (read.TcpKeepAliveTime, read.ConnectionLifetime);
    }
}

[Trait("Tier", "long")]
public sealed class MariaDbSilenceSpec(MariaDbServer server) : SilentConnectionSpec(server.Port), IClassFixture<MariaDbServer>
{
    protected override string Provider => "MySqlConnector";

    protected override string Connection { get; } = server.CreateDatabase();

    protected override string NoTimeouts => "Connection Timeout=0;Default Command Timeout=0;Cancellation Timeout=0";

    protected override string QuickConnect => "Connection Timeout=3";

    protected override bool CreatesTables => false;

    protected override string KeepAliveKey => "Keep Alive";

    protected override DbConnection Connect(string connectionString) => new MySqlConnection(connectionString);

    protected override (long, long) Read(string connectionString)
    {
        var read = new MySqlConnectionStringBuilder(connectionString);
        return (read.Keepalive, read.ConnectionLifeTime);
    }
}

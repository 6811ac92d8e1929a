using Akka.Consensus.Journal;
using Akka.Consensus.Journal.Postgres;
using Akka.Consensus.Tests.Journal;
using Akka.Consensus.Tests.Postgres;
using Akka.Persistence.Sql.Hosting;
using Npgsql;
using Npgsql.Replication;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>What a start makes of PostgreSQL's settings and standbys. Each spec restores the settings of the shared server.</summary>
[Collection(PostgresSeats.Name)]
[Trait("Tier", "gate")]
public sealed class PostgresDurabilitySpec(PostgresServer server) : TestBed
{
    private const string Vouched = "journal.assume-durable = on";
    private const string Asynchronous = "none is synchronous";

    private readonly string _database = server.CreateDatabase();

    private string Connection => $"{server.ConnectionTo(_database)};Pooling=false";

    [Theory]
    [InlineData("remote_write", false, true)]
    [InlineData("local", false, false)]
    [InlineData("local", true, true)]
    [InlineData("off", true, false)]
    public void A_commit_should_have_to_wait_for_some_storage(string synchronousCommit, bool isVouched, bool isAccepted)
    {
        using var connection = Open($"Options=-c synchronous_commit={synchronousCommit}");

        Assert.Equal(isAccepted, PostgresChecks.FindLoss(connection, isVouched) is null);
    }

    [Fact]
    public async Task A_server_without_fsync_should_be_refused_until_the_operator_vouches_for_it()
    {
        await SetAsync("fsync", "off");

        Assert.Contains(Vouched, (await Assert.ThrowsAsync<JournalException>(() => StartAsync())).Message, StringComparison.Ordinal);
        Assert.Contains(Vouched, PluginVoterSpec.Refusal(() => PluginVoter()), StringComparison.Ordinal);

        await using var replica = await StartAsync(Vouched);
        await replica.TokenAsync();
        await using var voter = PluginVoter(Vouched);
        await voter.LockOnceAsync();
    }

    [Fact]
    public async Task The_store_postgresql_should_warn_of_asynchronous_standbys_and_accept_a_server_that_is_vouched_for()
    {
        var settings = new JournalSettings(JournalSettings.PostgreSql, server.ConnectionTo(_database), Folder, "default/node-1");
        await using var standby = new PhysicalReplicationConnection(Connection);
        await standby.Open();
        using (var store = PostgresStore.Open(settings))
            Assert.Contains(Asynchronous, store.Notice, StringComparison.Ordinal);

        await SetAsync("fsync", "off");

        using var vouched = PostgresStore.Open(settings with { AssumeDurable = true });
        Assert.Null(vouched.Notice);
    }

    [Fact]
    public async Task A_seat_should_warn_once_of_asynchronous_standbys_and_start()
    {
        await using var standby = new PhysicalReplicationConnection(Connection);
        await standby.Open();

        await using var replica = await StartAsync();

        await replica.TokenAsync();
        Assert.Single(replica.Log, line => line.Contains(Asynchronous, StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_ordinary_user_should_be_warned_only_of_standbys_that_can_be_promoted_with_a_loss()
    {
        server.Execute(_database, $"CREATE USER {_database}_user");
        await using var subscriber = new LogicalReplicationConnection(Connection);
        await using var backup = new PhysicalReplicationConnection($"{Connection};Application Name=pg_basebackup");
        await using var standby = new PhysicalReplicationConnection(Connection);
        await Task.WhenAll(subscriber.Open(), backup.Open());

        // The sender of an earlier spec may still be exiting.
        await UntilAsync(() => Warning() is null);

        await standby.Open();
        Assert.Contains(Asynchronous, Warning(), StringComparison.Ordinal);
        Assert.Null(Warning(isVouched: true));

        server.Execute(_database, "REVOKE SELECT ON pg_stat_replication FROM PUBLIC");
        Assert.Null(Warning());
        server.Execute(_database, "GRANT SELECT ON pg_stat_replication TO PUBLIC");

        await SetAsync("synchronous_standby_names", "*");
        Assert.Null(Warning());

        string? Warning(bool isVouched = false)
        {
            using var connection = Open($"Username={_database}_user");
            return PostgresChecks.RequireDurable(connection, _database, isVouched);
        }
    }

    public override async Task DisposeAsync()
    {
        await SetAsync("synchronous_standby_names", "");
        await SetAsync("fsync", "on");
        await base.DisposeAsync();
    }

    private Task SetAsync(string name, string value)
    {
        server.Execute(_database, $"ALTER SYSTEM SET {name} = '{value}'");
        server.Execute(_database, "SELECT pg_reload_conf()");
        return UntilAsync(() => value.Equals(server.Execute(_database, $"SHOW {name}")));
    }

    private NpgsqlConnection Open(string option)
    {
        var connection = new NpgsqlConnection($"{Connection};{option}");
        connection.Open();
        return connection;
    }

    private Task<Replica> StartAsync(string settings = "") =>
        Replica.StartAsync(akka => akka.WithSqlPersistence(server.ConnectionTo(_database), "PostgreSQL"), Folder, settings);

    private SoleVoter PluginVoter(string settings = "") => new(Path.Combine(Folder, "voter"), $"journal.store = plugin, {settings}",
        further: PluginVoterSpec.Plugins("PostgreSQL", server.ConnectionTo(_database)));
}

using Akka.Consensus.Hosting;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats.Database;
using Akka.Consensus.Tests.Postgres;
using Akka.Persistence.Sql.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;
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

        await using var replica = await StartAsync(Vouched);
        await replica.TokenAsync();
    }

    [Fact]
    public async Task A_seat_should_be_refused_beside_an_asynchronous_standby_until_the_operator_vouches_for_it()
    {
        using var pair = new PostgresWithStandby();

        var refusal = await Assert.ThrowsAsync<JournalException>(() => StartAsync(connection: pair.ConnectionTo("postgres")));

        Assert.All([Asynchronous, Vouched, "Consensus:AssumeDurable"],
            words => Assert.Contains(words, refusal.Message, StringComparison.Ordinal));
        await using var replica = await StartAsync(Vouched, pair.ConnectionTo("postgres"));
        await replica.TokenAsync();
        Assert.DoesNotContain(replica.Log, line => line.Contains(Asynchronous, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_standby_that_appears_later_should_degrade_health_until_it_is_synchronous()
    {
        using var pair = new PostgresWithStandby();
        pair.CutOffStandby();
        await using var replica = await StartAsync(connection: pair.ConnectionTo("postgres"));
        await replica.TokenAsync();

        pair.ReattachStandby();

        await UntilAsync(async () => (await HealthAsync()).Status == HealthStatus.Degraded);
        Assert.All([Asynchronous, Vouched], words => Assert.Contains(words, replica.Consensus.JournalProblem, StringComparison.Ordinal));
        await UntilAsync(() => replica.Consensus.Peers.Database.FindProblem(new(replica.Id)) == replica.Consensus.JournalProblem);
        await UntilAsync(async () => (await replica.CheckAsync(ReadinessHealthCheck.Name)).Status != HealthStatus.Unhealthy);
        await replica.TokenAsync();
        pair.MakeSynchronous();
        await UntilAsync(async () => (await HealthAsync()).Status == HealthStatus.Healthy);
        Assert.Single(replica.Log, line => line.Contains(Asynchronous, StringComparison.Ordinal));

        Task<HealthReportEntry> HealthAsync() => replica.CheckAsync(SessionHealthCheck.Name);
    }

    [Fact]
    public async Task A_replica_should_restart_beside_a_standby_that_was_added_later()
    {
        using var pair = new PostgresWithStandby();
        pair.CutOffStandby();
        await using (var first = await StartAsync(connection: pair.ConnectionTo("postgres")))
            await first.TokenAsync();
        pair.ReattachStandby();

        await using var replica = await StartAsync(connection: pair.ConnectionTo("postgres"));

        await replica.TokenAsync();
        Assert.Equal(HealthStatus.Degraded, (await replica.CheckAsync(SessionHealthCheck.Name)).Status);
        await UntilAsync(() => replica.Log.Any(line => line.Contains(Asynchronous, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_client_that_replays_nothing_should_be_no_standby_under_any_name()
    {
        await using var archiver = new PhysicalReplicationConnection($"{Connection};Application Name=archive");
        await archiver.Open();

        await using var replica = await StartAsync();

        await replica.TokenAsync();
        Assert.DoesNotContain(replica.Log, line => line.Contains(Asynchronous, StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_ordinary_user_should_recognize_a_base_backup_under_any_name()
    {
        server.Execute(_database, $"CREATE USER {_database}_user");
        using var connection = Open($"Username={_database}_user");
        var program = PostgresLauncher.Find("pg_basebackup");
        using var backup = System.Diagnostics.Process.Start(program, ["--max-rate=32k", "--checkpoint=fast", "--no-slot", "-D",
            Path.Combine(Folder, "backup"), "-d", $"host=127.0.0.1 port={server.Port} user=postgres application_name=nightly"]);
        try
        {
            await UntilAsync(() => server.Execute(_database,
                "SELECT count(*) = 2 AND min(application_name) = max(application_name) FROM pg_stat_replication") is true);

            Assert.Null(PostgresChecks.FindLossRisk(connection));
        }
        finally
        {
            backup.Kill(entireProcessTree: true);
            await backup.WaitForExitAsync();
        }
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

        server.Execute(_database, "REVOKE SELECT ON pg_stat_replication FROM PUBLIC");
        Assert.Null(Warning());
        server.Execute(_database, "GRANT SELECT ON pg_stat_replication TO PUBLIC");

        foreach (var archivers in (string[])["barman_receive_wal", "FIRST 1 (barman_receive_wal, \"pg_receivewal\")"])
        {
            await SetAsync("synchronous_standby_names", archivers);
            Assert.Contains(Asynchronous, Warning(), StringComparison.Ordinal);
        }

        await subscriber.DisposeAsync();
        foreach (var standbys in (string[])["*", "ANY 1 (barman_receive_wal, second)"])
        {
            await SetAsync("synchronous_standby_names", standbys);
            await UntilAsync(() => Warning() is null);
        }
    }

    [Theory]
    [InlineData("pg_receivewal", "*", true)]
    [InlineData("debezium", "*", true)]
    [InlineData("debezium", "Debezium", true)]
    [InlineData("pg_receivewal", "any 1 (second, \"pg_receivewal\")", true)]
    [InlineData("pg_receivewal", "FIRST 1 (absent, *)", true)]
    [InlineData("pg_receivewal", "ANY 2 (*)", false)]
    [InlineData("pg_receivewal", "second, *", false)]
    [InlineData("debezium", "1 (\"Second\")", false)]
    public async Task A_client_that_is_no_standby_should_not_be_able_to_confirm_commits_alone(string client, string names, bool isRisk)
    {
        server.Execute(_database, $"CREATE USER {_database}_user");
        await UntilAsync(() => server.Execute(_database, "SELECT count(*) FROM pg_stat_replication") is 0L);
        await using ReplicationConnection other = client is "debezium"
            ? new LogicalReplicationConnection($"{Connection};Application Name={client}")
            : new PhysicalReplicationConnection($"{Connection};Application Name={client}");
        await using var standby = new PhysicalReplicationConnection($"{Connection};Application Name=second");
        await Task.WhenAll(other.Open(), standby.Open());

        await SetAsync("synchronous_standby_names", names);

        Assert.Equal(isRisk ? true : null, Warning()?.Contains($"'{client}', which is no standby", StringComparison.Ordinal));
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

    /// <summary>What the ordinary user finds.</summary>
    private string? Warning()
    {
        using var connection = Open($"Username={_database}_user");
        return new DurabilityCheck(new PostgresDialect(), assumeDurable: false).FindRisk(connection);
    }

    private NpgsqlConnection Open(string option)
    {
        var connection = new NpgsqlConnection($"{Connection};{option}");
        connection.Open();
        return connection;
    }

    private Task<Replica> StartAsync(string settings = "", string? connection = null) =>
        Replica.StartAsync(akka => akka.WithSqlPersistence(connection ?? server.ConnectionTo(_database), "PostgreSQL"), Folder, settings);
}

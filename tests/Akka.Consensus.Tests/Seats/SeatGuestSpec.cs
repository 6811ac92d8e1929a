using Akka.Consensus.Hosting;
using Akka.Consensus.Tests.Postgres;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;
using Npgsql;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>Seats in a database that limits its connections, or has rules for its journal.</summary>
[Collection(PostgresSeats.Name)]
[Trait("Tier", "gate")]
public sealed class SeatGuestSpec(PostgresServer server) : TestBed
{
    private const string Provider = "PostgreSQL";
    private const string FrequentSnapshots = "snapshot-interval = 4, log-tail = 0, trim-interval = 1";
    private const string FilteredPublication =
        "CREATE PUBLICATION events FOR TABLE journal WHERE (persistence_id NOT LIKE 'akka-consensus/%')";

    private readonly string _database = server.CreateDatabase();

    [Fact]
    public async Task A_voter_should_have_at_most_three_connections_a_spare_one_and_a_stopped_replica_none()
    {
        var (ofVoter, ofSpare) = (CreateUser("voter"), CreateUser("spare"));
        await using var voter = await StartAsync(ofVoter, FrequentSnapshots);
        await voter.TokenAsync();
        await using var spare = await StartAsync(ofSpare);
        await spare.Keeper.Opened.WaitAsync(Patience);

        await UntilAsync(async () => await voter.TokenAsync() > 0 && Execute("SELECT count(*) > 0 FROM snapshot") is true);

        await UntilAsync(() => ConnectionsOf(ofSpare) == 1);
        Assert.InRange(ConnectionsOf(ofVoter), 2, 3);
        await spare.DisposeAsync();
        await voter.DisposeAsync();
        await UntilAsync(() => ConnectionsOf(ofVoter) + ConnectionsOf(ofSpare) == 0);
    }

    [Fact]
    public async Task A_voter_should_lock_and_store_snapshots_while_the_server_refuses_further_connections()
    {
        var user = CreateUser("shop");
        await using var replica = await StartAsync(user, FrequentSnapshots);
        await UntilAsync(async () => await replica.TokenAsync() > 0 && SnapshotNumber() > 0);

        Execute($"ALTER ROLE {user} CONNECTION LIMIT 0");

        var before = SnapshotNumber();
        await UntilAsync(async () => await replica.TokenAsync() > 0 && SnapshotNumber() > before);
        Assert.True(replica.Keeper.Hold.IsConfirmed);

        long SnapshotNumber() => replica.Keeper.Read(seat => seat.Repair.Snapshots.Whole()) is [.., var latest] ? latest.Last : 0;
    }

    [Fact]
    public async Task An_idle_voter_should_keep_a_pooled_connection_when_the_driver_closes_idle_ones_and_snapshots_get_none()
    {
        const string Prunes = "Connection Idle Lifetime=1;Connection Pruning Interval=1";
        var (user, other) = (CreateUser("shop"), CreateUser("other"));
        await using var replica = await StartAsync($"{user};{Prunes}", FrequentSnapshots);
        await replica.TokenAsync();
        Execute($"ALTER ROLE {user} CONNECTION LIMIT 0");

        // Another pool shows when the driver has closed its idle connections.
        for (var round = 0; round < 3; round++)
        {
            await using (var control = new NpgsqlConnection($"{server.ConnectionTo(_database)};Username={other};{Prunes};Pooling=true"))
                await control.OpenAsync();
            await UntilAsync(() => ConnectionsOf(other) == 0);
        }

        for (var pair = 0; pair < 10; pair++)
            await replica.TokenAsync();
        Assert.InRange(ConnectionsOf(user), 2, 3);
    }

    [Fact]
    public async Task A_snapshot_that_waits_should_not_hold_up_a_vote()
    {
        await using var replica = await StartAsync(CreateUser("shop"), FrequentSnapshots);
        await replica.TokenAsync();
        await using var migration = new NpgsqlConnection($"{server.ConnectionTo(_database)};Pooling=false");
        await migration.OpenAsync();
        await using var transaction = await migration.BeginTransactionAsync();
        await using (var command = new NpgsqlCommand("LOCK TABLE snapshot", migration))
            await command.ExecuteNonQueryAsync();
        await UntilAsync(async () => await replica.TokenAsync() > 0 && Waiting() is not null);
        var snapshot = Waiting();

        Assert.Equal("first", await replica.DecideAsync("first"));

        Assert.Equal(snapshot, Waiting());

        object? Waiting() => Execute($"SELECT query_start FROM pg_stat_activity WHERE datname = '{_database}' AND wait_event = 'relation'");
    }

    [Fact]
    public Task A_filtered_publication_should_be_named_with_the_remedy() => AssertIsExplainedAsync(FilteredPublication, "has a row filter");

    [Theory]
    [Trait("Tier", "long")]
    [InlineData("ALTER TABLE journal REPLICA IDENTITY NOTHING; CREATE PUBLICATION events FOR TABLE journal", "no replica identity")]
    [InlineData("REVOKE UPDATE ON journal FROM PUBLIC, USER_NAME", "lacks a right")]
    [InlineData("""
        CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'The journal is append-only.'; END $$;
        CREATE TRIGGER append_only BEFORE UPDATE ON journal EXECUTE FUNCTION refuse()
        """, "A trigger")]
    public Task Any_other_rule_that_forbids_updates_should_be_named_too(string rule, string cause) => AssertIsExplainedAsync(rule, cause);

    [Fact]
    public async Task Seats_with_tables_of_their_own_should_run_beside_a_journal_that_forbids_updates()
    {
        var user = CreateUser("shop");
        await (await StartAsync(user)).DisposeAsync();
        Execute($"TRUNCATE journal; {FilteredPublication}");

        await using var replica = await StartAsync(user, """
            journal.journal-plugin-id = akka.persistence.journal.seats
            journal.snapshot-plugin-id = akka.persistence.snapshot-store.seats
            """, akka => akka.WithSqlPersistence(server.ConnectionTo(server.CreateDatabase()), Provider, pluginIdentifier: "seats",
            isDefaultPlugin: false));

        Assert.Equal("first", await replica.DecideAsync("first"));
        Assert.Equal(0L, Execute("SELECT count(*) FROM journal"));
    }

    private async Task AssertIsExplainedAsync(string rule, string cause)
    {
        var user = CreateUser("shop");
        await using var replica = await StartAsync(user);
        await replica.TokenAsync();

        // An idle seat would update only every 10 s. A connection that fails makes it do so immediately.
        Execute(rule.Replace("USER_NAME", user, StringComparison.Ordinal));
        Execute($"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = '{user}'");

        await UntilAsync(async () => Explains((await replica.CheckAsync(SessionHealthCheck.Name)).Description!));
        await UntilAsync(() => replica.Log.Any(Explains));
        Execute($"DROP PUBLICATION IF EXISTS events; DROP FUNCTION IF EXISTS refuse CASCADE; GRANT UPDATE ON journal TO {user}");

        bool Explains(string text) => text.Contains(cause, StringComparison.Ordinal)
            && text.Contains("tables of their own", StringComparison.Ordinal);
    }

    /// <summary>Each user has a connection string of its own, and so a pool of its own, like a separate process.</summary>
    private string CreateUser(string name)
    {
        var user = $"{name}_{_database}";
        Execute($"""
            CREATE ROLE {user} LOGIN; GRANT ALL ON SCHEMA public TO {user};
            ALTER DEFAULT PRIVILEGES FOR ROLE {user} GRANT ALL ON TABLES TO PUBLIC;
            ALTER DEFAULT PRIVILEGES FOR ROLE {user} GRANT ALL ON SEQUENCES TO PUBLIC
            """);
        return user;
    }

    private long ConnectionsOf(string user) => (long)Execute($"SELECT count(*) FROM pg_stat_activity WHERE usename = '{user}'")!;

    private object? Execute(string sql) => server.Execute(_database, sql);

    private Task<Replica> StartAsync(string user, string settings = "", Action<AkkaConfigurationBuilder>? further = null) =>
        Replica.StartAsync(akka =>
        {
            akka.WithSqlPersistence($"{server.ConnectionTo(_database)};Username={user}", Provider);
            further?.Invoke(akka);
        }, Path.Combine(Folder, Guid.NewGuid().ToString("N")), settings);
}

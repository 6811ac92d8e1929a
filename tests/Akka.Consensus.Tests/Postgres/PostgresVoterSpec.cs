using Akka.Consensus.Journal;
using Akka.Consensus.Seats.Database;
using Akka.Consensus.Tests.Journal;
using Npgsql;
using Xunit;

namespace Akka.Consensus.Tests.Postgres;

/// <summary>A voter whose journal is a PostgreSQL database.</summary>
[Collection(PostgresVoters.Name)]
[Trait("Tier", "gate")]
public sealed class PostgresVoterSpec(PostgresServer server) : TestBed
{
    private readonly string _database = server.CreateDatabase();

    [Fact(DisplayName = "A voter should store its rows and snapshots in the database, delete old rows, and continue after a restart")]
    public async Task A_voter_should_go_on_in_its_next_life()
    {
        long first;
        await using (var voter = Voter("snapshot-interval = 5, log-tail = 0, trim-interval = 5"))
        {
            for (var i = 0; i < 20; i++)
                await voter.LockOnceAsync();
            await WaitForAsync(
                "SELECT count(*) FROM (SELECT min(sequence_number) AS first FROM journal WHERE persistence_id = 'default-acceptor') r "
                    + "WHERE first > 1");
            await using var held = await ReplicatedLocks.Get(voter.System).Get("a").AcquireAsync(Patience);
            first = held.Token.Value;
        }

        Assert.True(server.Execute(_database, "SELECT count(*) FROM snapshot") is > 0L);
        Assert.Equal([HighWaterMark.FileName, "lock"], Directory.EnumerateFiles(Folder).Select(Path.GetFileName).Order());
        await using var next = Voter();
        await next.LockOnceAsync();
        await using var again = await ReplicatedLocks.Get(next.System).Get("b").AcquireAsync(Patience);
        Assert.True(again.Token.Value > first);
    }

    [Fact(DisplayName = "A voter should start although its server stalls for a few seconds")]
    public async Task A_voter_should_start_on_a_slow_server()
    {
        await using (var voter = Voter())
            await voter.LockOnceAsync();
        var stall = Task.Run(() => server.Execute(_database, "BEGIN; LOCK TABLE akka_consensus_voter; SELECT pg_sleep(8); COMMIT"));
        await UntilAsync(() =>
            stall.IsCompleted || server.Execute(_database, "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'") is > 0L);

        await using var next = Voter();

        await next.LockOnceAsync();
        await stall;
    }

    [Fact(DisplayName = "A voter should refuse to vote from a row that was altered, and name the database")]
    public async Task A_voter_should_refuse_a_row_that_was_altered()
    {
        await using (var voter = Voter())
            await voter.LockOnceAsync();
        server.Execute(_database,
            "UPDATE journal SET message = set_byte(message, 9, get_byte(message, 9) # 1) WHERE persistence_id = 'default-acceptor' AND "
                + "sequence_number = 2");

        await using var next = Voter();
        var reason = await next.FailedAsync();

        Assert.Contains($"'{server.NameOf(_database)}' is damaged: row 2 of 'default-acceptor'", reason, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A voter should survive the loss of its database sessions and still hold the database exclusively")]
    public async Task A_voter_should_outlive_the_end_of_its_sessions()
    {
        await using var voter = Voter();
        voter.Restarts.AreExpected = true;
        await voter.LockOnceAsync();

        server.Restart();
        await voter.LockOnceAsync();
        await WaitForAsync($"SELECT count(*) {Holders}");

        Assert.False(voter.Consensus.Failed.IsCompleted);
        Assert.Contains("in use by another process", Refusal(), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A voter whose database another process has taken should stop voting")]
    public async Task A_voter_whose_database_was_taken_should_vote_no_more()
    {
        await using var voter = Voter();
        voter.Restarts.AreExpected = true;
        await voter.LockOnceAsync();
        await using var thief = new NpgsqlConnection(server.ConnectionTo(_database) + ";Pooling=false");
        thief.Open();
        await using var take = new NpgsqlCommand("SELECT pg_advisory_lock(1097548659)", thief);
        var taken = take.ExecuteNonQueryAsync(); // waits in the queue, so it gets the lock next
        await WaitForAsync("SELECT count(*) FROM pg_locks WHERE locktype = 'advisory' AND NOT granted");

        server.Execute(_database, $"SELECT pg_terminate_backend(pid) {Holders}");

        await taken;
        Assert.Contains("in use by another process", await voter.FailedAsync(), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A second process, another voter, and a database that is not a voter's should be refused")]
    public void What_is_not_this_voters_should_be_refused()
    {
        using (var store = PostgresStore.Open(Settings()))
        {
            Assert.Contains($"'{server.NameOf(_database)}' is in use by another process", Refusal(), StringComparison.Ordinal);
            Assert.Contains("in use by another process", Refusal(Settings() with { Voter = "default/node-2" }), StringComparison.Ordinal);
        }

        Assert.Contains("is the journal of the voter 'default/node-1', and this is 'default/node-2'",
            Refusal(Settings() with { Voter = "default/node-2" }), StringComparison.Ordinal);
        var other = server.CreateDatabase();
        server.Execute(other, "CREATE TABLE journal (x INT)");
        Assert.Contains("tables of another journal", Refusal(Settings(other)), StringComparison.Ordinal);
        using var again = PostgresStore.Open(Settings());
    }

    [Fact(DisplayName = "A database that has lost rows or lacks its unique index should be refused")]
    public async Task A_database_that_was_emptied_should_be_refused()
    {
        await using (var voter = Voter())
            await voter.LockOnceAsync();

        server.Execute(_database, "ALTER TABLE journal DROP CONSTRAINT journal_rows");
        Assert.Contains("unique index", Refusal(), StringComparison.Ordinal);
        server.Execute(_database, "ALTER TABLE journal ADD UNIQUE (sequence_number, persistence_id)");
        PostgresStore.Open(Settings()).Dispose();
        server.Execute(_database, "DELETE FROM journal WHERE sequence_number = (SELECT max(sequence_number) FROM journal)");
        Assert.Contains("it ends with row", Refusal(), StringComparison.Ordinal);
        Assert.Contains("it is empty", Refusal(Settings(server.CreateDatabase())), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A server that does not sync each commit should be refused")]
    public void A_server_that_does_not_sync_should_be_refused()
    {
        server.Execute(_database, $"ALTER DATABASE {_database} SET synchronous_commit = off");
        Assert.Contains("synchronous_commit is 'off'", Refusal(), StringComparison.Ordinal);
        server.Execute(_database, $"ALTER DATABASE {_database} RESET synchronous_commit");

        Assert.NotNull(PostgresChecks.FindLoss("on", "off"));
        Assert.NotNull(PostgresChecks.FindLoss("local", "on"));
        Assert.Null(PostgresChecks.FindLoss("remote_apply", "on"));

        using var store = PostgresStore.Open(Settings());
        server.Execute(_database, $"ALTER DATABASE {_database} SET synchronous_commit = off");
        using var journal = (NpgsqlConnection)store.OpenSnapshots();
        using var show = new NpgsqlCommand("SHOW synchronous_commit", journal);
        Assert.Equal("on", show.ExecuteScalar());
    }

    [Theory(DisplayName = "A connection error at startup should be explained without revealing the password")]
    [InlineData("Database=absent", "Create the database")]
    [InlineData("Port=1", "host and port")]
    [InlineData("Host=nowhere.invalid", "host and port")]
    [InlineData("Username=nobody", "Check user and password")]
    public void What_the_server_says_should_be_explained(string change, string advice)
    {
        var settings = Settings();
        var refusal = Refusal(settings with { ConnectionString = $"{settings.ConnectionString};Password=secret;{change}" });

        Assert.Contains(advice, refusal, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", refusal, StringComparison.Ordinal);
    }

    private SoleVoter Voter(string settings = "") =>
        new(Folder, $"journal.store = postgresql, journal.connection-string = \"{server.ConnectionTo(_database)}\", {settings}");

    private JournalSettings Settings(string? database = null) =>
        new(JournalSettings.PostgreSql, server.ConnectionTo(database ?? _database), Folder, "default/node-1");

    /// <summary>Returns the error that a second process gets. It has its own data directory, unless the first process has ended.</summary>
    private string Refusal(JournalSettings? settings = null)
    {
        var isTaken = server.Execute(_database, $"SELECT count(*) {Holders}") is > 0L;
        var folder = isTaken ? Directory.CreateTempSubdirectory("akka-consensus-").FullName : Folder;
        try
        {
            return Assert.ThrowsAny<JournalException>(
                () => PostgresStore.Open((settings ?? Settings()) with { DataDirectory = folder }).Dispose()).Message;
        }
        finally
        {
            if (isTaken)
                Directory.Delete(folder, recursive: true);
        }
    }

    private Task WaitForAsync(string count) =>
        UntilAsync(() => server.Execute(_database, count) is not 0L);

    private const string Holders = "FROM pg_locks WHERE locktype = 'advisory' AND granted "
        + "AND database = (SELECT oid FROM pg_database WHERE datname = current_database())";
}

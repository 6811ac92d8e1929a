using System.Diagnostics;
using Akka.Configuration;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats.Database;
using Akka.Consensus.Tests.Postgres;
using Npgsql;
using Xunit;
using static Akka.Consensus.Tests.Seats.SeatStatements;

namespace Akka.Consensus.Tests.Seats;

/// <summary>A seat's statements on PostgreSQL without a standby.</summary>
[Collection(PostgresSeats.Name)]
[Trait("Tier", "gate")]
public sealed class PostgresStatementSpec(PostgresServer server) : StatementSpec
{
    private readonly string _database = server.CreateDatabase();

    protected override string Provider => "PostgreSQL";

    protected override string Connection => server.ConnectionTo(_database);

    protected override string OtherMapping => "postgresql";

    protected override string DescribeTables => """
        SELECT string_agg(line, chr(10) ORDER BY line) FROM (
          SELECT concat_ws(' ', table_name, column_name, data_type, character_maximum_length, is_nullable, column_default) AS line
          FROM information_schema.columns WHERE table_schema = 'public'
          UNION ALL SELECT regexp_replace(indexdef, '"PK_\w+"|\w+_pkey', 'key') FROM pg_indexes WHERE schemaname = 'public') lines
        """;

    [Fact]
    public async Task A_vote_should_take_one_round_trip() => Assert.Equal(1, await RoundTripsOfAVoteAsync(server.Port));

    [Fact]
    public void The_read_of_a_vote_should_see_a_take_that_arrives_during_its_commit()
    {
        using var seat = new SeatStatements(Application);
        seat.Run(Insert(Core.Seats.SeatTable.Stream, first: 1));
        Execute("""
            CREATE FUNCTION take() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
              UPDATE journal SET sequence_number = 2 WHERE persistence_id LIKE '%#seats'; RETURN NULL; END $$;
            CREATE CONSTRAINT TRIGGER take AFTER INSERT ON journal INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION take()
            """);

        Assert.Equal(2, seat.Run(Vote("a", 1)).Check!.Number);
    }

    [Fact]
    public void The_loser_of_a_race_for_a_row_should_keep_its_connection()
    {
        using var seat = new SeatStatements(Application);
        seat.Run(Insert("a", first: 1));
        var connections = Connections();

        Assert.NotNull(seat.Try(Insert("a", first: 1)).Failure);

        seat.Run(Insert("a", first: 2));
        Assert.Equal(connections, Connections());

        object? Connections() => Execute("SELECT string_agg(pid::text, ' ' ORDER BY pid) FROM pg_stat_activity "
            + $"WHERE datname = '{_database}' AND application_name = 'akka-consensus'");
    }

    [Fact]
    public async Task A_write_should_end_a_seats_transaction_whose_commit_never_arrives_and_no_other()
    {
        using var seat = new SeatStatements(Application);
        var connector = seat.Database.Journal.Connector;
        await using NpgsqlConnection lost = new($"{Connection};Pooling=false"), application = new($"{Connection};Pooling=false");
        await Task.WhenAll(lost.OpenAsync(), application.OpenAsync());
        application.Query("BEGIN; INSERT INTO tags VALUES (1, 'open', 'entity', 1)");
        var whole = new TableSql(connector.Dialect, connector.Names, "akka-consensus/default/").Insert(Insert("a", first: 1));
        await new SqlSession(lost, connector.Dialect, isKept: false, isOwn: false)
            .ExecuteAsync(lost, whole with { Text = whole.Text[..whole.Text.LastIndexOf("; COMMIT", StringComparison.Ordinal)] }, []);

        Assert.NotNull(seat.Try(Insert("a", first: 1)).Failure);

        seat.Run(Insert("a", first: 1));
        Assert.Equal(1L, application.Query("SELECT count(*) FROM tags"));
    }

    [Fact]
    public void A_connection_that_hides_the_servers_warnings_should_be_refused()
    {
        using var other = new Microsoft.Data.Sqlite.SqliteConnection();

        Assert.Contains(nameof(SeatDataSourceSetup), new PostgresDialect().FindSeatObstacle(other), StringComparison.Ordinal);
    }

    [Fact]
    public void A_write_should_not_leave_after_its_deadline_although_it_was_due_before()
    {
        using var seat = new SeatStatements(Application);
        var insert = Insert("a", first: 1);
        insert.Deadline = JournalHold.Now;

        Assert.Throws<IOException>(() => seat.Events.Insert(insert));

        Assert.Equal(0L, Execute("SELECT count(*) FROM journal"));
    }

    [Fact]
    public void No_statement_should_begin_a_trace_or_have_a_recorded_parent()
    {
        var parents = new System.Collections.Concurrent.ConcurrentQueue<ActivityContext>();
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name is "Npgsql",
            Sample = (ref options) => ActivitySamplingResult.AllData,
            ActivityStopped = activity =>
            {
                if (activity.Tags.Any(tag => tag.Value == _database))
                    parents.Enqueue(activity.Parent?.Context ?? default);
            },
        };
        ActivitySource.AddActivityListener(listener);

        using var seat = new SeatStatements(Application);
        seat.Run(Vote("a", 1));

        Assert.Equal([(true, ActivityTraceFlags.None)],
            parents.Select(parent => (parent != default, parent.TraceFlags & ActivityTraceFlags.Recorded)).Distinct());
    }

    [Fact]
    public void An_index_whose_creation_has_failed_should_not_count_as_the_unique_one()
    {
        using var seat = new SeatStatements(Application);
        Execute("ALTER TABLE journal DROP CONSTRAINT journal_uq");
        seat.Run(Insert("a", first: 1));
        seat.Run(Insert("a", first: 1));

        Assert.Throws<PostgresException>(() => Execute("CREATE UNIQUE INDEX CONCURRENTLY ON journal (persistence_id, sequence_number)"));

        Assert.Throws<JournalException>(seat.Database.Journal.RequireTable);
    }

    [Fact]
    public void An_update_that_a_trigger_skips_should_confirm_nothing()
    {
        using var seat = new SeatStatements(Application);
        seat.Run(Insert("a", first: 1));

        Execute("""
            CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RETURN NULL; END $$;
            CREATE TRIGGER skip BEFORE UPDATE ON journal FOR EACH ROW EXECUTE FUNCTION skip()
            """);

        Assert.False(seat.Run(Update("a", 1)).HasUpdated);
    }

    [Fact]
    public void A_commit_that_fails_after_the_result_should_fail_the_update()
    {
        using var seat = new SeatStatements(Application);
        seat.Run(Insert("a", first: 1));

        Execute("""
            CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE 'The commit is refused.'; END $$;
            CREATE CONSTRAINT TRIGGER refuse AFTER UPDATE ON journal INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION refuse()
            """);

        Assert.Contains("The commit is refused", seat.Try(Update("a", 1)).Failure, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_update_should_have_its_own_timeout_in_place_of_the_applications()
    {
        using var seat = new SeatStatements(SqlPlugins.For(Provider, $"{Connection};Command Timeout=0"));
        seat.Run(Insert("a", first: 1));
        await using var other = new NpgsqlConnection($"{Connection};Pooling=false");
        await other.OpenAsync();
        other.Query("BEGIN; UPDATE journal SET created = created + 1");
        var update = new Core.Seats.CheckSeats([]) { Update = new("a", Number: 1, TimeSpan.FromSeconds(1)) };

        await Task.Run(() => seat.Try(update)).WaitAsync(Patience);

        Assert.NotNull(update.Failure);
    }

    [Theory]
    [InlineData("journal")]
    [InlineData("snapshot-store")]
    public void Each_database_should_have_to_sync_its_commits(string plugin)
    {
        var unsafeDatabase = server.CreateDatabase();
        Execute($"ALTER DATABASE {unsafeDatabase} SET synchronous_commit = off");
        Config changed = $"akka.persistence.{plugin}.sql.connection-string = {Quoted(server.ConnectionTo(unsafeDatabase))}";
        using var database = SeatStartSpec.DatabaseOf(changed.WithFallback(Application));

        Assert.Contains("synchronous_commit", Assert.Throws<JournalException>(database.Prepare).Message, StringComparison.Ordinal);
    }

    protected override object? Execute(string sql) => server.Execute(_database, sql);
}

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

    [Fact]
    public void An_index_whose_creation_has_failed_should_not_count_as_the_unique_one()
    {
        using var seat = new SeatStatements(Application);
        Execute("ALTER TABLE journal DROP CONSTRAINT journal_uq");
        seat.Run(Insert("a", first: 1));
        seat.Run(Insert("a", first: 1));

        Assert.Throws<PostgresException>(() => Execute("CREATE UNIQUE INDEX CONCURRENTLY ON journal (persistence_id, sequence_number)"));

        Assert.Throws<JournalException>(seat.Plugins.Database.RequireUniqueIndex);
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
        using var plugins = SeatStartSpec.PluginsOf(changed.WithFallback(Application));

        Assert.Contains("synchronous_commit", Assert.Throws<JournalException>(plugins.Prepare).Message, StringComparison.Ordinal);
    }

    protected override object? Execute(string sql) => server.Execute(_database, sql);
}

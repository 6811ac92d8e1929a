using Akka.Configuration;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Seats.Database;
using Akka.Consensus.Tests.Seats;
using Microsoft.Data.Sqlite;
using Microsoft.SqlServer.TransactSql.ScriptDom;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>Needs no SQL Server. Microsoft's parser checks the syntax of the statements for it, but not their names or types.</summary>
public sealed class SqlServerDialectSpec
{
    private static readonly SqlServerDialect Dialect = new("SqlServer");

    [Theory]
    [InlineData(null, "journal")]
    [InlineData("dbo", "EventJournal")]
    [InlineData("my schema", "it's")]
    public void Each_statement_should_parse_from_SQL_Server_2014_on_and_in_Azure(string? schema, string name)
    {
        var table = new JournalNames(schema, name, "PersistenceID", "SequenceNr", "Payload");
        var (range, update) = (RowRange.After("log", 7), new CommitTimes().Update("log", 7));
        var events = table with { Deleted = "IsDeleted", Writer = "Writer", Tags = "Tags", TagTable = table with { Table = "tags" } };
        var (journal, snapshots) = (new TableSql(Dialect, events, "prefix"), new TableSql(Dialect, table, "prefix"));
        var definitions = new TableDefinitions(Dialect);
        Sql[] ofSeats =
        [
            journal.Check(new CheckSeats([range, range])), journal.Check(new CheckSeats([]) { Update = update }),
            journal.Check(new CheckSeats([range]) { Update = update }), snapshots.Check(new CheckSnapshots([range]) { Update = update }),
            journal.Insert(SeatStatements.Insert("log", first: 1, count: 3)), journal.Insert(SeatStatements.Vote("log", 1)),
            journal.Highest("log", 7), journal.Read("log", 1, 7), journal.Trim("log", 7), snapshots.Latest("log"),
            snapshots.Read("log", 7, 7), snapshots.Replace("log", 7, [1]), snapshots.Delete("log", 1, 7),
        ];
        string[] statements =
        [
            SqlServerDialect.ReadUpdateability,
            SqlServerDialect.ReadDelayedDurability,
            SqlServerDialect.DisableDelayedDurability,
            SqlServerDialect.ReadSnapshotReads,
            SqlServerDialect.EnableSnapshotReads,
            Dialect.FindTable(table),
            Dialect.FindAnyTable,
            Dialect.ListUniqueColumns(table),
            Dialect.ListIds(table),
            Dialect.HasEventOf(table with { Serializer = "SerializerId" }, 2711),
            Dialect.CreateUniqueIndex(table),
            .. ofSeats.Select(sql => sql.Text),
            .. definitions.Of(events).Concat(definitions.Of(table)).Select(definition => definition.Sql),
            Dialect.Rollback,
            Dialect.ReadPayloadLimit(table),
            Dialect.WidenPayload(table, "NOT NULL"),
        ];

        Assert.All(statements, statement => Assert.Empty(ErrorsOf(statement)));
    }

    [Fact]
    public void The_parsers_should_refuse_another_dialect() =>
        Assert.NotEmpty(ErrorsOf(new PostgresDialect().FindTable(new JournalNames(null, "journal", "id", "number", "bytes"))));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_database_without_snapshot_reads_should_be_refused_even_if_it_is_vouched_for(bool readsSnapshots)
    {
        using var server = new SqliteConnection("Data Source=:memory:");
        server.CreateFunction("DB_NAME", () => "shop");
        server.CreateFunction("DATABASEPROPERTYEX", (string _, string _) => "READ_WRITE");
        server.Open();
        server.Query($"""
            ATTACH ':memory:' AS sys; CREATE TABLE sys.databases AS
            SELECT 'shop' AS name, 'DISABLED' AS delayed_durability_desc, {readsSnapshots} AS is_read_committed_snapshot_on
            """);

        var remedy = Dialect.FindSeatObstacle(server)?.Split(": ")[^1];

        Assert.Equal(readsSnapshots ? null : SqlServerDialect.EnableSnapshotReads, remedy);
    }

    [Fact]
    public void No_pool_should_pause_after_a_failed_login() =>
        Assert.Contains("PoolBlockingPeriod=NeverBlock", Dialect.Adapt("Server=db").Split(';'));

    [Theory]
    [InlineData("SqlServer", "SqlServer", true)]
    [InlineData("SqlServer.2019", "PostgreSQL", true)]
    [InlineData("PostgreSQL", "Microsoft.Data.SqlClient", true)]
    [InlineData("PostgreSQL", "SQLite.MS", false)]
    public void A_start_should_warn_that_SQL_Server_is_untested(string journal, string snapshots, bool warns)
    {
        var config = ConfigurationFactory.ParseString($"akka.persistence.snapshot-store.sql.provider-name = {Quoted(snapshots)}")
            .WithFallback(SqlPlugins.For(journal, "unused"));
        using var database = SeatStartSpec.DatabaseOf(config);

        Assert.Equal(warns, database.UntestedWarning?.Contains(".ci/long sqlserver", StringComparison.Ordinal) == true);
    }

    private static IEnumerable<string> ErrorsOf(string statement)
    {
        TSqlParser[] parsers = [new TSql120Parser(true), new TSql160Parser(true, SqlEngineType.SqlAzure), new TSql170Parser(true)];
        return parsers.SelectMany(parser =>
        {
            using var text = new StringReader(statement);
            parser.Parse(text, out var errors);
            return errors.Select(error => $"{parser.GetType().Name}: {error.Message}");
        });
    }
}

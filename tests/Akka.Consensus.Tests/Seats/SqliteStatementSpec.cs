using Akka.Consensus.Journal;
using Akka.Consensus.Tests.Journal;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>A seat's statements on SQLite, with the cases that do not depend on the database.</summary>
public sealed class SqliteStatementSpec : StatementSpec
{
    protected override string Provider => "SQLite.MS";

    protected override string Connection => SqliteDatabase();

    protected override string OtherMapping => "sqlite";

    protected override string DescribeTables => """
        SELECT group_concat(line, char(10) ORDER BY line) FROM (
          SELECT concat_ws(' ', t.name, c.name, upper(c.type), c."notnull", c.pk > 0) AS line
          FROM sqlite_master t, pragma_table_info(t.name) c WHERE t.type = 'table'
          UNION ALL SELECT concat_ws(' ', i.name, i."unique", c.seqno, c.name)
          FROM sqlite_master t, pragma_index_list(t.name) i, pragma_index_info(i.name) c WHERE t.type = 'table')
        """;

    [Fact]
    public void A_partial_index_should_not_count_as_the_unique_one()
    {
        using var seat = new SeatStatements(Application);

        Execute("DROP INDEX journal_uq; CREATE UNIQUE INDEX part ON journal (persistence_id, sequence_number) WHERE sequence_number > 9");

        Assert.Throws<JournalException>(seat.Database.Journal.RequireTable);
    }

    protected override object? Execute(string sql) => SqliteStatement.Execute(Connection, sql);
}

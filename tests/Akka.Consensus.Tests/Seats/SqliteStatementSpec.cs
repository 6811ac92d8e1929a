using Akka.Consensus.Journal;
using Akka.Consensus.Seats.Database;
using Akka.Consensus.Tests.Journal;
using Xunit;
using static Akka.Consensus.Tests.Seats.SeatStatements;

namespace Akka.Consensus.Tests.Seats;

/// <summary>A seat's statements on SQLite, with the cases that do not depend on the database.</summary>
public sealed class SqliteStatementSpec : StatementSpec
{
    protected override string Provider => "SQLite.MS";

    protected override string Connection => SqliteDatabase();

    [Fact]
    public void A_partial_index_should_not_count_as_the_unique_one()
    {
        using var seat = new SeatStatements(Application);

        Execute("DROP INDEX journal_uq; CREATE UNIQUE INDEX part ON journal (persistence_id, sequence_number) WHERE sequence_number > 9");

        Assert.Throws<JournalException>(seat.Plugins.Database.RequireUniqueIndex);
    }

    [Fact]
    public void A_rejected_insert_should_fail_although_the_plugin_reports_its_batch_as_successful()
    {
        using var seat = new SeatStatements(Application);

        Assert.Throws<IOException>(() => seat.Events.Write("a", (1, new Unserializable("The payload cannot be serialized."))));
    }

    [Fact]
    public void A_statement_without_a_response_should_fail()
    {
        var unresponsive = new StatementInterceptor((_, _) => throw new TimeoutException("The plugin did not respond."));
        using var seat = new SeatStatements(Application, interceptor: unresponsive);

        Assert.Equal("The plugin did not respond.", seat.Try(Insert("a", first: 1)).Failure);
    }

    protected override object? Execute(string sql) => SqliteStatement.Execute(Connection, sql);

    private sealed class Unserializable(string reason)
    {
        public int Value => throw new InvalidOperationException(reason);
    }
}

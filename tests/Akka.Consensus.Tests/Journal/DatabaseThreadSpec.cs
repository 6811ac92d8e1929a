using Akka.Consensus.Journal;
using Microsoft.Data.Sqlite;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>An exception that escapes a database thread terminates the process.</summary>
public sealed class DatabaseThreadSpec
{
    [Fact(DisplayName = "A connection that also fails to close should be replaced, and the first failure should be reported")]
    public void A_connection_that_fails_to_close_should_be_replaced()
    {
        var opened = 0;
        var database = new DatabaseThread("journal", () =>
        {
            var connection = opened++ == 0 ? new Unclosable() : new SqliteConnection();
            connection.ConnectionString = "Data Source=:memory:";
            connection.Open();
            return connection;
        });

        Assert.IsType<SqliteException>(database.Try(() => database.Command("SELECT * FROM nowhere").ExecuteScalar()));
        Assert.Null(database.Try(() => database.Command("SELECT 1").ExecuteScalar()));

        Assert.Equal(2, opened);
        database.Close();
    }

    private sealed class Unclosable : SqliteConnection
    {
        protected override void Dispose(bool disposing)
        {
            base.Dispose(disposing);
            if (disposing)
                throw new IOException("the server has gone");
        }
    }
}

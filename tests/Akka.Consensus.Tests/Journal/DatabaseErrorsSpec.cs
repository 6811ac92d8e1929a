using System.Data.Common;
using Akka.Consensus.Seats.Database;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>The errors of the drivers that no spec runs: SqlClient, and Oracle's for MySQL, which has no SQLSTATE.</summary>
public sealed class DatabaseErrorsSpec
{
    [Fact]
    public void A_read_only_server_should_be_recognized()
    {
        Exception[] refusals = [new SqlException(3906), new MySqlException(1290), new MySqlException(1792)];

        Assert.All(refusals, refusal => Assert.True(DatabaseErrors.IsReadOnly(refusal)));
    }

    [Fact]
    public void A_refused_connection_a_duplicate_key_or_the_number_of_another_server_should_not_clear_a_pool()
    {
        Exception[] others = [new MySqlException(1040), new MySqlException(1062), new SqlException(2627), new SqlException(1290)];

        Assert.DoesNotContain(others, DatabaseErrors.IsReadOnly);
        Assert.All(others, other => Assert.Null(DatabaseErrors.FindDenial(other)));
    }

    [Fact]
    public void A_missing_right_should_be_a_denial() => Assert.All(new Exception[] { new SqlException(229), new MySqlException(1142) },
        refusal => Assert.Contains("right", DatabaseErrors.FindDenial(refusal), StringComparison.Ordinal));

    private sealed class SqlException(int number) : DbException
    {
        public int Number => number;
    }

    private sealed class MySqlException(int number) : DbException
    {
        public int Number => number;
    }
}

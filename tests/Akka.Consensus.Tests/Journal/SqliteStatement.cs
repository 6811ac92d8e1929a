using Microsoft.Data.Sqlite;

namespace Akka.Consensus.Tests.Journal;

/// <summary>Reads and changes a SQLite database from outside.</summary>
internal static class SqliteStatement
{
    /// <returns>The first value.</returns>
    public static object? Execute(string connectionString, string sql)
    {
        using var connection = new SqliteConnection(connectionString);
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return command.ExecuteScalar();
    }
}

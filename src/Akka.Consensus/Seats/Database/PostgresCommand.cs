using System.Data.Common;

namespace Akka.Consensus.Seats.Database;

/// <summary>Blocking queries about a database and its tables.</summary>
internal static class PostgresCommand
{
    /// <summary>The first value of the first row; null if there is none.</summary>
    public static object? Query(this DbConnection connection, string sql, int? seconds = null)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.CommandTimeout = seconds ?? command.CommandTimeout;
        return command.ExecuteScalar() is { } found and not DBNull ? found : null;
    }

    /// <summary>Whether to prepare statements on a connection of Npgsql. Planning takes PostgreSQL longer than our statements.</summary>
    /// <remarks>
    /// A pooler may give a prepared statement's name to other clients too. It invents a process id, since no server process belongs to the
    /// connection.
    /// </remarks>
    public static bool CanPrepare(this DbConnection connection) =>
        Equals(connection.GetType().GetProperty("ProcessID")?.GetValue(connection), connection.Query("SELECT pg_backend_pid()"));

    /// <summary>All rows of a query with two columns.</summary>
    public static List<(T First, TNext Second)> Rows<T, TNext>(this DbConnection connection, string sql)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        using var reader = command.ExecuteReader();
        var rows = new List<(T, TNext)>();
        while (reader.Read())
            rows.Add((reader.GetFieldValue<T>(0), reader.GetFieldValue<TNext>(1)));
        return rows;
    }
}

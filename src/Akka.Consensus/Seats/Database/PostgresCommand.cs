using System.Data.Common;

namespace Akka.Consensus.Seats.Database;

/// <summary>Runs our own SQL statements, those that do not go through the journal plugin.</summary>
internal static class PostgresCommand
{
    /// <summary>The first value of the first row; null if there is none.</summary>
    public static object? Query(this DbConnection connection, string sql, params object[] values) =>
        connection.QueryWithin(seconds: null, sql, values);

    /// <summary>Like <see cref="Query"/>, with a timeout of its own; null for the connection's.</summary>
    public static object? QueryWithin(this DbConnection connection, int? seconds, string sql, params object[] values)
    {
        using var command = connection.CommandOf(seconds, sql, values);
        return command.ExecuteScalar() is { } found and not DBNull ? found : null;
    }

    /// <summary>Whether to prepare statements on a connection of Npgsql. Planning takes PostgreSQL longer than our statements.</summary>
    /// <remarks>
    /// A pooler may give a prepared statement's name to other clients too. It invents a process id, since no server process belongs to the
    /// connection.
    /// </remarks>
    public static bool CanPrepare(this DbConnection connection) =>
        Equals(connection.GetType().GetProperty("ProcessID")?.GetValue(connection), connection.Query("SELECT pg_backend_pid()"));

    /// <summary>The command of <see cref="QueryWithin"/>.</summary>
    public static DbCommand CommandOf(this DbConnection connection, int? seconds, string sql, params object[] values)
    {
        var command = connection.CreateCommand();
        command.CommandText = sql;
        command.CommandTimeout = seconds ?? command.CommandTimeout;
        foreach (var value in values)
        {
            // unnamed, for positional placeholders: $1, $2
            var parameter = command.CreateParameter();
            parameter.Value = value;
            command.Parameters.Add(parameter);
        }

        return command;
    }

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

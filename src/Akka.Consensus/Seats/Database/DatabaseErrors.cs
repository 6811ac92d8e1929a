using System.Data.Common;
using Microsoft.Data.Sqlite;

namespace Akka.Consensus.Seats.Database;

/// <summary>Interprets the errors of PostgreSQL, MySQL, MariaDB and SQL Server, without a reference to their drivers.</summary>
internal static class DatabaseErrors
{
    // Both drivers of MySQL use this name.
    private const string MySql = "MySqlException";
    private const string SqlServer = "SqlException";

    /// <summary>Whether a server has refused a write because it is read-only.</summary>
    /// <remarks>MySQL's numbers are for read_only, a read-only transaction, and three forms of innodb_read_only.</remarks>
    public static bool IsReadOnly(Exception failure) => failure is DbException { SqlState: "25006" }
        || CodeOf(failure) is (MySql, 1290 or 1792 or 1036 or 1836 or 1874) or (SqlServer, 3906);

    /// <summary>Whether a failure, or its cause, says that the database does not exist.</summary>
    public static bool IsMissingDatabase(Exception? failure) => failure switch
    {
        null => false,
        DbException { SqlState: "3D000" } => true,
        _ => CodeOf(failure) is (MySql, 1049) or (SqlServer, 4060) || IsMissingDatabase(failure.InnerException),
    };

    /// <summary>Whether a server that works has refused a query, because it hides or lacks what was asked for.</summary>
    /// <remarks>SQL's classes 08, 57 and 70 are a lost connection, and a query that was cancelled.</remarks>
    public static bool IsDeniedQuery(DbException failure) => CodeOf(failure) is (SqlServer, 229 or 230 or 297 or 300)
        || failure is { IsTransient: false, SqlState: [_, _, ..] state } && state[..2] is not ("08" or "57" or "70");

    /// <summary>Whether the database reports damaged content. The numbers are SQLITE_CORRUPT and SQLITE_NOTADB.</summary>
    public static bool IsDamage(Exception failure) =>
        failure is SqliteException { SqliteErrorCode: 11 or 26 } or DbException { SqlState: "XX001" or "XX002" };

    /// <summary>Whether a constraint has refused a row, as the unique index does for the loser of a race.</summary>
    public static bool IsRefusedRow(Exception failure) => CodeOf(failure) is (SqlServer, 2601 or 2627) or (MySql, 1062)
        || failure is DbException { SqlState: ['2', '3', ..] } or SqliteException { SqliteErrorCode: 19 };

    /// <summary>Which rule of a table has forbidden an update, as a sentence; null for any other failure.</summary>
    /// <remarks>PostgreSQL names a publication only in the error's detail, which Npgsql hides.</remarks>
    public static string? FindDenial(Exception? failure) => ((failure as DbException)?.SqlState, CodeOf(failure)) switch
    {
        ("42P10", _) => "A publication of the table has a row filter or a column list that forbids updates.",
        ("55000", _) => "A publication includes the table's updates, but the table has no replica identity.",
        ("42501", _) or (_, (MySql, 1142 or 1143) or (SqlServer, 229 or 230)) => "The user lacks a right on the table, probably UPDATE.",
        ("P0001", _) or (_, (MySql, 1644) or (SqlServer, 3609)) => "A trigger of the table refuses updates.",
        _ => null,
    };

    private static (string? Driver, int? Number) CodeOf(Exception? failure) =>
        (failure?.GetType().Name, failure is DbException ? failure.GetType().GetProperty("Number")?.GetValue(failure) as int? : null);
}

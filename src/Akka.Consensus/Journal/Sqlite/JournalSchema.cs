using Microsoft.Data.Sqlite;

namespace Akka.Consensus.Journal.Sqlite;

/// <summary>
/// The journal table, with the usual columns of Akka.Persistence.Sql. The unique index is essential: it refuses a second row
/// with the same number.
/// </summary>
/// <remarks>The table is STRICT, so that SQLite's integrity check also finds values of the wrong type.</remarks>
internal static class JournalSchema
{
    // "AkCs": distinguishes this library's journals from other SQLite files.
    private const long ApplicationId = 0x416b4373;

    private const string Table = """
        CREATE TABLE journal (
          ordering INTEGER NOT NULL PRIMARY KEY,
          created INTEGER NOT NULL,
          deleted INTEGER NOT NULL,
          persistence_id TEXT NOT NULL,
          sequence_number INTEGER NOT NULL,
          message BLOB NOT NULL,
          tags TEXT,
          manifest TEXT NOT NULL,
          identifier INTEGER NOT NULL,
          writer_uuid TEXT
        ) STRICT
        """;

    private const string Index = "CREATE UNIQUE INDEX journal_rows ON journal (persistence_id, sequence_number)";

    /// <summary>Refuses a file with any other content.</summary>
    /// <exception cref="JournalException">The file belongs to another program.</exception>
    /// <exception cref="JournalCorruptException">The table's definition has changed.</exception>
    public static void RequireOurs(SqliteConnection connection)
    {
        var id = Query(connection, "PRAGMA application_id");
        var isMissing = IsMissing(connection);
        if (id is not ApplicationId && !(id is 0L && isMissing))
        {
            throw new JournalException(
                $"The file '{connection.DataSource}' is a SQLite database, but not a journal of Akka.Consensus. "
                + "Set akka.consensus.data-dir to a dedicated directory.");
        }

        // The line endings are those of the source files of the build that made the table.
        var made = Query(connection, "SELECT group_concat(sql, ';') FROM sqlite_master") as string;
        if (!isMissing && made?.ReplaceLineEndings() != $"{Table};{Index}".ReplaceLineEndings())
            throw JournalFailures.Damaged(connection.DataSource, "its table has been altered");
    }

    /// <summary>Whether the file is still empty.</summary>
    public static bool IsMissing(SqliteConnection connection) => Query(connection, "SELECT count(*) FROM sqlite_master") is 0L;

    /// <summary>
    /// Creates the table in a new file. Writes the application id every time: this proves that the disk accepts a commit now, not only at
    /// the first vote, and syncs anything that a killed process had written but not synced.
    /// </summary>
    /// <exception cref="SqliteException">The disk did not accept the commit.</exception>
    public static void Make(SqliteConnection connection)
    {
        Query(connection, $"PRAGMA application_id={ApplicationId}");
        if (!IsMissing(connection))
            return;
        using var transaction = connection.BeginTransaction();
        Query(connection, Table);
        Query(connection, Index);
        transaction.Commit();
    }

    private static object? Query(SqliteConnection connection, string sql)
    {
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return command.ExecuteScalar();
    }
}

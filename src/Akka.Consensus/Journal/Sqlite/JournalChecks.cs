using Microsoft.Data.Sqlite;

namespace Akka.Consensus.Journal.Sqlite;

/// <summary>
/// Checks a journal file before anything is written to it. The rows' content is checked later, by <see cref="RowChain"/>.
/// </summary>
internal static class JournalChecks
{
    /// <summary>
    /// Refuses a journal file that has disappeared or is empty. SQLite would create a new one, and delete the write-ahead log beside it.
    /// </summary>
    /// <exception cref="JournalCorruptException">The file is missing or empty, but had content before.</exception>
    public static void RequireFile(string path, HighWaterMark mark)
    {
        var file = new FileInfo(path);
        if (file is { Exists: true, Length: > 0 })
            return;
        var found = file.Exists ? "it is empty" : "it is missing";
        if (mark.Found.Count > 0)
            throw JournalFailures.Damaged(path, $"{found}, but '{mark.Path}' records that it had rows");
        if (new FileInfo(path + "-wal") is { Exists: true, Length: > 0 } log)
            throw JournalFailures.Damaged(path, $"{found}, but its write-ahead log '{log.FullName}' is not");
    }

    /// <summary>Refuses a file that fails SQLite's integrity check. Reads the whole file.</summary>
    /// <exception cref="JournalCorruptException">The file is damaged.</exception>
    public static void RequireIntegrity(SqliteConnection connection)
    {
        using var command = connection.CreateCommand();
        command.CommandText = "PRAGMA integrity_check(1)";
        var found = command.ExecuteScalar();
        if (found is not "ok")
            throw JournalFailures.Damaged(connection.DataSource, $"integrity_check says {found}".ReplaceLineEndings(" "));
    }

    /// <summary>Refuses a file that lacks rows known to have been on disk.</summary>
    /// <exception cref="JournalCorruptException">The end of the journal is missing.</exception>
    public static void RequireRows(SqliteConnection connection, HighWaterMark mark) =>
        MarkedRows.Require(connection.DataSource, mark, LastRows(connection));

    private static List<(string PersistenceId, long Number)> LastRows(SqliteConnection connection)
    {
        var rows = new List<(string, long)>();
        if (JournalSchema.IsMissing(connection))
            return rows;
        using var command = connection.CreateCommand();
        command.CommandText = "SELECT persistence_id, max(sequence_number) FROM journal GROUP BY persistence_id";
        using var reader = command.ExecuteReader();
        while (reader.Read())
            rows.Add((reader.GetString(0), reader.GetInt64(1)));
        return rows;
    }
}

using System.Globalization;
using Microsoft.Data.Sqlite;

namespace Akka.Consensus.Journal.Sqlite;

/// <summary>
/// The SQLite settings of the snapshots. A commit must be on disk when it returns, which in WAL mode requires <c>synchronous=FULL</c>.
/// With <c>NORMAL</c> a power failure could undo a snapshot for which the log was trimmed.
/// </summary>
internal static class JournalPragmas
{
    private const long Full = 2;

    // How long SQLite itself waits for another connection's lock. Without this, Microsoft.Data.Sqlite polls every 150 ms. It
    // gets the same limit, or it would retry for half a minute.
    private const int BusySeconds = 5;

    /// <summary>A connection to a file, not yet open. It is not pooled, so disposing it closes the file.</summary>
    public static SqliteConnection ConnectionTo(string path) =>
        new(new SqliteConnectionStringBuilder { DataSource = path, Pooling = false, DefaultTimeout = BusySeconds }.ToString());

    /// <summary>Opens a file with the settings.</summary>
    /// <exception cref="SqliteException">The file cannot be opened.</exception>
    public static SqliteConnection Open(string path)
    {
        var connection = ConnectionTo(path);
        try
        {
            connection.Open();
            Apply(connection);
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>Applies the settings to a connection, and verifies them.</summary>
    /// <param name="connection">An open connection that no other thread uses.</param>
    /// <exception cref="JournalException">The file is not in WAL mode, or commits would not be fully synced.</exception>
    public static void Apply(SqliteConnection connection)
    {
        using var command = connection.CreateCommand();
        command.CommandText = $"PRAGMA busy_timeout={1000 * BusySeconds}; PRAGMA synchronous=FULL;";
        command.ExecuteNonQuery();
        Verify(connection.DataSource, Query(command, "PRAGMA journal_mode=WAL"), Query(command, "PRAGMA synchronous"));
    }

    /// <summary>Refuses settings that could lose a commit.</summary>
    /// <param name="file">The journal file, for the message.</param>
    /// <param name="journalMode">The result of <c>PRAGMA journal_mode</c>.</param>
    /// <param name="synchronous">The result of <c>PRAGMA synchronous</c>.</param>
    /// <exception cref="JournalException">The settings are not WAL and FULL.</exception>
    public static void Verify(string file, object? journalMode, object? synchronous)
    {
        if (journalMode is not "wal")
            throw new JournalException(
                $"The journal '{file}' must be in journal mode 'wal' but is in '{journalMode}'. Close other programs that have it open, "
                + "and keep it on a local file system (shared memory files do not work on a network one).");
        if (synchronous is not Full)
            throw new JournalException(
                $"The journal '{file}' must sync every commit (synchronous=2, FULL), but is set to '{synchronous}'. "
                + "Use a SQLite library that supports this setting.");
    }

    private static object? Query(SqliteCommand command, string pragma)
    {
        command.CommandText = pragma;
        var value = command.ExecuteScalar();
        return value is string text ? text.ToLower(CultureInfo.InvariantCulture) : value;
    }
}

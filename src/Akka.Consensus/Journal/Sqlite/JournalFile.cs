using Akka.Actor;
using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Akka.Consensus.Journal.Sqlite;

/// <summary>A voter's journal in SQLite, and its high-water mark. Checked before the node votes, and kept open until disposed.</summary>
/// <remarks>
/// Keeps a connection open that is not used for writing after the checks. Otherwise SQLite would checkpoint and delete the write-ahead log
/// whenever the other connection is closed after a failure.
/// Not thread-safe to open or dispose.
/// </remarks>
internal sealed class JournalFile : IEmbeddedJournal
{
    /// <summary>The file's name in the data directory.</summary>
    public const string FileName = "journal.db";

    private readonly JournalDirectory _directory;
    private readonly SqliteConnection _keeper;

    private JournalFile(JournalDirectory directory, HighWaterMark mark, SqliteConnection keeper)
    {
        _directory = directory;
        _keeper = keeper;
        Mark = mark;
    }

    public string Name => Path;

    /// <summary>The file's absolute path.</summary>
    public string Path => _keeper.DataSource;

    public HighWaterMark Mark { get; }

    /// <summary>Confirms that no other process uses the directory.</summary>
    public JournalHold Hold => _directory.Hold;

    /// <summary>
    /// Locks the directory, opens the file (or creates it), and checks it: it uses WAL and FULL, passes SQLite's integrity check, is a
    /// journal of this library, lacks no rows at its end, and a commit reaches the disk. The content of the rows is checked on replay, by
    /// <see cref="RoleJournal"/>.
    /// </summary>
    /// <param name="dataDirectory">The node's data directory.</param>
    /// <returns>The file. The directory stays locked until it is disposed.</returns>
    /// <exception cref="JournalException">A check failed. Nothing stays open or locked, and a damaged file is unchanged.</exception>
    public static JournalFile Open(string dataDirectory)
    {
        var directory = JournalDirectory.Acquire(dataDirectory);
        var path = System.IO.Path.Combine(directory.Path, FileName);
        var keeper = JournalPragmas.ConnectionTo(path);
        HighWaterMark? mark = null;
        try
        {
            mark = directory.OpenMark(path);
            JournalChecks.RequireFile(path, mark);
            keeper.Open();
            JournalPragmas.Apply(keeper);
            JournalChecks.RequireIntegrity(keeper);
            JournalSchema.RequireOurs(keeper);
            JournalChecks.RequireRows(keeper, mark);
            JournalSchema.Make(keeper);
            return new JournalFile(directory, mark, keeper);
        }
        catch (Exception e)
        {
            CloseUntouched(keeper);
            mark?.Dispose();
            directory.Dispose();
            if (e is SqliteException failure)
                throw SqliteFailures.Explain(path, failure);
            throw;
        }
    }

    /// <summary>Opens another connection. Dispose it before this object.</summary>
    /// <exception cref="SqliteException">The connection cannot be opened.</exception>
    public SqliteConnection Connect() => JournalPragmas.Open(Path);

    public IJournalTable OpenTable(ExtendedActorSystem system) => new SqlJournalTable(system, Connect, WriteFence.None);

    /// <summary>Closes the file, and unlocks the directory.</summary>
    public void Dispose()
    {
        _keeper.Dispose();
        Mark.Dispose();
        _directory.Dispose();
    }

    // Closing the last connection would checkpoint the write-ahead log and delete it, but it is the best evidence of what happened to the
    // journal's end.
    private static void CloseUntouched(SqliteConnection connection)
    {
        if (connection.Handle is { } handle)
            raw.sqlite3_db_config(handle, raw.SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, out _);
        connection.Dispose();
    }
}

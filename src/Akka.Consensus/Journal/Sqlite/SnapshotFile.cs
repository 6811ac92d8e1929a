using Microsoft.Data.Sqlite;

namespace Akka.Consensus.Journal.Sqlite;

/// <summary>
/// The file with a voter's snapshots. Unlike the journal, it may be lost, because other nodes have snapshots too. A damaged file is set
/// aside and replaced by a new one. Thread-safe.
/// </summary>
internal sealed class SnapshotFile : IDisposable
{
    /// <summary>The file's name in the data directory.</summary>
    public const string FileName = "snapshots.db";

    private readonly Lock _gate = new();
    private readonly string _path;
    private SqliteConnection _keeper;

    private SnapshotFile(string path, SqliteConnection keeper, string? putAside)
    {
        _path = path;
        _keeper = keeper;
        PutAside = putAside;
    }

    /// <summary>Where a damaged file was moved on opening; null if there was none.</summary>
    public string? PutAside { get; }

    /// <summary>Opens another connection. Dispose it before the file is renewed or closed.</summary>
    public SqliteConnection Connect() => JournalPragmas.Open(_path);

    /// <summary>Opens the file in a data directory that this process has locked.</summary>
    /// <exception cref="JournalException">The file cannot be opened or created.</exception>
    public static SnapshotFile Open(string directory)
    {
        var path = Path.Combine(directory, FileName);
        try
        {
            return new SnapshotFile(path, OpenVerified(path), null);
        }
        catch (SqliteException failure) when (SqliteFailures.IsDamagedFile(failure))
        {
            var aside = MoveAside(path);
            return new SnapshotFile(path, OpenVerified(path), aside);
        }
        catch (SqliteException failure)
        {
            throw SqliteFailures.Explain(path, failure);
        }
    }

    /// <summary>The file has turned out to be damaged during use: sets it aside and creates a new one.</summary>
    /// <returns>The damaged file's new path.</returns>
    public string Renew()
    {
        lock (_gate)
        {
            _keeper.Dispose();
            var aside = MoveAside(_path);
            _keeper = OpenVerified(_path);
            return aside;
        }
    }

    /// <summary>Closes the file.</summary>
    public void Dispose()
    {
        lock (_gate)
            _keeper.Dispose();
    }

    private static string MoveAside(string path)
    {
        var aside = $"{path}.damaged-{DateTime.UtcNow:yyyyMMddTHHmmss}";
        File.Move(path, aside, overwrite: true);
        File.Delete(path + "-wal");
        File.Delete(path + "-shm");
        return aside;
    }

    private static SqliteConnection OpenVerified(string path)
    {
        var connection = JournalPragmas.Open(path);
        try
        {
            using var command = connection.CreateCommand();
            command.CommandText = "PRAGMA quick_check(1)";
            if (command.ExecuteScalar() is not "ok")
                throw SqliteFailures.Damage();
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }
}

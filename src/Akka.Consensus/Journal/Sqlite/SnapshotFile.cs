using Akka.Event;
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

    private SnapshotFile(string path, SqliteConnection keeper) => (_path, _keeper) = (path, keeper);

    /// <summary>Opens another connection. Dispose it before the file is renewed or closed.</summary>
    public SqliteConnection Connect() => JournalPragmas.Open(_path);

    /// <summary>Opens the file in a data directory that this process has locked.</summary>
    /// <exception cref="JournalException">The file cannot be opened or created.</exception>
    public static SnapshotFile Open(string directory, ILoggingAdapter log)
    {
        var path = Path.Combine(directory, FileName);
        try
        {
            return new SnapshotFile(path, OpenVerified(path));
        }
        catch (SqliteException failure) when (SqliteFailures.IsDamagedFile(failure))
        {
            MoveAside(path, failure.Message, log);
            return new SnapshotFile(path, OpenVerified(path));
        }
        catch (SqliteException failure)
        {
            throw SqliteFailures.Explain(path, failure);
        }
    }

    /// <summary>The file has turned out to be damaged during use: sets it aside and creates a new one.</summary>
    public void Renew(string found, ILoggingAdapter log)
    {
        lock (_gate)
        {
            _keeper.Dispose();
            MoveAside(_path, found, log);
            _keeper = OpenVerified(_path);
        }
    }

    /// <summary>Closes the file.</summary>
    public void Dispose()
    {
        lock (_gate)
            _keeper.Dispose();
    }

    private static void MoveAside(string path, string found, ILoggingAdapter log)
    {
        var aside = $"{path}.damaged-{DateTime.UtcNow:yyyyMMddTHHmmss}";
        File.Move(path, aside, overwrite: true);
        File.Delete(path + "-wal");
        File.Delete(path + "-shm");
        log.Warning("The snapshots were damaged ({0}) and have been moved to {1}. "
            + "This node will fetch a snapshot from another node.", found, aside);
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

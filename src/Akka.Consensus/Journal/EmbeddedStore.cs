using System.Data.Common;
using Akka.Actor;
using Akka.Consensus.Files;
using Akka.Consensus.Journal.LogFile;
using Akka.Consensus.Journal.Sqlite;

namespace Akka.Consensus.Journal;

/// <summary>The embedded store: a journal and the SQLite file <c>snapshots.db</c>, in the node's data directory.</summary>
/// <remarks>
/// The process keeps its lock on the directory until it ends. But somebody may delete the lock file, and another process may create a new
/// one.
/// </remarks>
internal sealed class EmbeddedStore : ISqlSnapshots
{
    // The suffixes of SQLite's files: the database itself and its auxiliary files.
    private static readonly string[] Suffixes = ["", "-wal", "-shm", "-journal"];

    private readonly IEmbeddedJournal _journal;
    private readonly SnapshotFile _snapshots;

    private EmbeddedStore(IEmbeddedJournal journal, SnapshotFile snapshots)
    {
        _journal = journal;
        _snapshots = snapshots;
    }

    public string Name => _journal.Name;

    public HighWaterMark Mark => _journal.Mark;

    public bool IsDamage(Exception failure) => SqliteFailures.IsDamage(failure);

    public ISnapshotTable OpenSnapshotTable(ExtendedActorSystem system) => new SqlSnapshotTable(system, this);

    public DbConnection OpenSnapshots() => _snapshots.Connect();

    public IJournalTable OpenTable(ExtendedActorSystem system) => _journal.OpenTable(system);

    public string? Notice => _snapshots.PutAside is { } aside
        ? $"The snapshots were damaged and have been moved to {aside}. This node will fetch a snapshot from another node."
        : null;

    public JournalHold Hold => _journal.Hold;

    public WriteFence Fence => WriteFence.None;

    /// <summary>Locks the directory, then opens and checks the files, or creates them.</summary>
    /// <exception cref="JournalException">The files cannot be used. Nothing stays open or locked.</exception>
    public static EmbeddedStore Open(JournalSettings settings)
    {
        var directory = Path.GetFullPath(settings.DataDirectory);
        RefuseLinks(directory);
        IEmbeddedJournal journal = UsesSqlite(directory, settings.Store) ? JournalFile.Open(directory) : JournalLog.Open(directory);
        try
        {
            return new EmbeddedStore(journal, SnapshotFile.Open(directory));
        }
        catch
        {
            journal.Dispose();
            throw;
        }
    }

    /// <summary>A journal keeps its format, so that an upgrade can be taken back. The setting decides only for a new one.</summary>
    private static bool UsesSqlite(string directory, string store)
    {
        var (log, database) = (Path.Combine(directory, JournalLog.FileName), Path.Combine(directory, JournalFile.FileName));
        return (Path.Exists(log), Path.Exists(database) || Path.Exists(database + "-wal")) switch
        {
            (true, true) => throw new JournalException(
                $"The data directory has two journals, '{log}' and '{database}'. Move away the one that this node did not use last."),
            (false, false) => store == JournalSettings.Sqlite,
            (_, var hasDatabase) => hasDatabase,
        };
    }

    /// <summary>
    /// SQLite follows symbolic links, so it could overwrite a file that somebody else has chosen. See <see cref="OwnFile"/>.
    /// </summary>
    private static void RefuseLinks(string directory)
    {
        var files = new[] { JournalFile.FileName, SnapshotFile.FileName }.SelectMany(name => Suffixes.Select(s => name + s))
            .Append(JournalLog.FileName).Select(name => Path.Combine(directory, name));
        if (files.FirstOrDefault(OwnFile.IsLink) is { } link)
        {
            throw new JournalException(
                $"{link} is a link, and links are not followed. "
                + "Put the file itself there, or set akka.consensus.data-dir to the directory that contains it.");
        }
    }

    public string PutSnapshotsAside() => _snapshots.Renew();

    public void Dispose()
    {
        _snapshots.Dispose();
        _journal.Dispose();
    }
}

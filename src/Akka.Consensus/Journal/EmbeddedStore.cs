using Akka.Actor;
using Akka.Consensus.Files;
using Akka.Consensus.Journal.LogFile;
using Akka.Consensus.Journal.Sqlite;

namespace Akka.Consensus.Journal;

/// <summary>The log file and the SQLite file <c>snapshots.db</c>, in the node's data directory.</summary>
/// <remarks>
/// The process keeps its lock on the directory until it ends. But somebody may delete the lock file, and another process may create a new
/// one.
/// </remarks>
internal sealed class EmbeddedStore : IJournalStore
{
    // The suffixes of SQLite's files: the database itself and its auxiliary files.
    private static readonly string[] Suffixes = ["", "-wal", "-shm", "-journal"];

    private readonly JournalLog _journal;
    private readonly SnapshotFile _snapshots;

    private EmbeddedStore(JournalLog journal, SnapshotFile snapshots) => (_journal, _snapshots) = (journal, snapshots);

    public string Name => _journal.Name;

    public HighWaterMark Mark => _journal.Mark;

    public JournalHold Hold => _journal.Hold;

    /// <summary>Locks the directory, then opens and checks the files, or creates them.</summary>
    /// <param name="system">Gets the warnings.</param>
    /// <param name="dataDirectory">The directory.</param>
    /// <param name="import">See <see cref="JournalLog.Open"/>.</param>
    /// <exception cref="JournalException">The files cannot be used. Nothing stays open or locked.</exception>
    public static EmbeddedStore Open(ActorSystem system, string dataDirectory, Action<HighWaterMark> import)
    {
        // SQLite follows symbolic links, so it could overwrite a file that somebody else has chosen.
        var directory = Path.GetFullPath(dataDirectory);
        var files = Suffixes.Select(suffix => SnapshotFile.FileName + suffix).Append(JournalLog.FileName);
        if (files.Select(name => Path.Combine(directory, name)).FirstOrDefault(OwnFile.IsLink) is { } link)
            throw JournalFailures.Link(link);
        var journal = JournalLog.Open(directory, import);
        try
        {
            return new EmbeddedStore(journal, SnapshotFile.Open(directory, system.ConsensusLog()));
        }
        catch
        {
            journal.Dispose();
            throw;
        }
    }

    public bool IsDamage(Exception failure) => SqliteFailures.IsDamage(failure);

    public IJournalTable OpenTable(ExtendedActorSystem system) => _journal;

    public ISnapshotTable OpenSnapshotTable(ExtendedActorSystem system) => new SqlSnapshotTable(system, _snapshots);

    public void Dispose()
    {
        _snapshots.Dispose();
        _journal.Dispose();
    }
}

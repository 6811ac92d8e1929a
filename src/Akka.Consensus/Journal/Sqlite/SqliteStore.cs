using System.Data.Common;
using Akka.Consensus.Files;

namespace Akka.Consensus.Journal.Sqlite;

/// <summary>The embedded store: two SQLite files in the node's data directory, <c>journal.db</c> and <c>snapshots.db</c>.</summary>
/// <remarks>
/// The process keeps its lock on the directory until it ends. But somebody may delete the lock file, and another process may create a new
/// one.
/// </remarks>
internal sealed class SqliteStore : IJournalStore
{
    // The suffixes of SQLite's files: the database itself and its auxiliary files.
    private static readonly string[] Suffixes = ["", "-wal", "-shm", "-journal"];

    private readonly JournalFile _journal;
    private readonly SnapshotFile _snapshots;

    private SqliteStore(JournalFile journal, SnapshotFile snapshots)
    {
        _journal = journal;
        _snapshots = snapshots;
    }

    /// <inheritdoc />
    public IJournalRows Rows => _journal;

    /// <inheritdoc />
    public DbConnection OpenSnapshots() => _snapshots.Connect();

    /// <inheritdoc />
    public DbConnection OpenJournal() => _journal.Connect();

    /// <inheritdoc />
    public string? Notice => _snapshots.PutAside is { } aside
        ? $"the snapshots were damaged and are now in {aside}; this node gets them from another one"
        : null;

    /// <inheritdoc />
    public JournalHold Hold => _journal.Hold;

    /// <inheritdoc />
    public WriteFence Fence => WriteFence.None;

    /// <summary>Locks the directory, then opens and checks the files, or creates them.</summary>
    /// <exception cref="JournalException">The files cannot be used. Nothing stays open or locked.</exception>
    public static SqliteStore Open(string dataDirectory)
    {
        RefuseLinks(Path.GetFullPath(dataDirectory));
        var journal = JournalFile.Open(dataDirectory);
        try
        {
            return new SqliteStore(journal, SnapshotFile.Open(Path.GetDirectoryName(journal.Path)!));
        }
        catch
        {
            journal.Dispose();
            throw;
        }
    }

    /// <summary>
    /// SQLite follows symbolic links, so it could overwrite a file that somebody else has chosen. See <see cref="OwnFile"/>.
    /// </summary>
    private static void RefuseLinks(string directory)
    {
        var files = new[] { JournalFile.FileName, SnapshotFile.FileName }.SelectMany(name =>
            Suffixes.Select(s => Path.Combine(directory, name + s)));
        if (files.FirstOrDefault(OwnFile.IsLink) is { } link)
        {
            throw new JournalException(
                $"{link} is a link, which is not followed: put the file itself there, or name the folder where it is in "
                    + "akka.consensus.data-dir");
        }
    }

    /// <inheritdoc />
    public string PutSnapshotsAside() => _snapshots.Renew();

    /// <inheritdoc />
    public void Dispose()
    {
        _snapshots.Dispose();
        _journal.Dispose();
    }
}

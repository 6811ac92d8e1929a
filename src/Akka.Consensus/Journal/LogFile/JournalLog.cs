using Akka.Consensus.Files;
using Akka.Consensus.Serialization;
using Akka.Persistence;

namespace Akka.Consensus.Journal.LogFile;

/// <summary>A voter's journal in a log file, and its high-water mark. Checked before the node votes, and open until disposed.</summary>
internal sealed class JournalLog : IJournalTable, IDisposable
{
    /// <summary>The file's name in the data directory. Not <c>.log</c>: operators rotate and delete such files.</summary>
    public const string FileName = "journal.dat";

    private readonly JournalDirectory _directory;

    private JournalLog(JournalDirectory directory, string path, HighWaterMark mark, RowFile file) =>
        (_directory, Name, Mark, Rows) = (directory, path, mark, file);

    /// <summary>The file's absolute path.</summary>
    public string Name { get; }

    public HighWaterMark Mark { get; }

    public JournalHold Hold => _directory.Hold;

    /// <summary>The file. Not thread-safe.</summary>
    public RowFile Rows { get; }

    public StoreThread Thread { get; } = new(IJournalTable.ThreadName);

    /// <summary>
    /// Locks the directory, opens the file (or creates it), and checks it: its batches are intact, it lacks no rows at its end, and a write
    /// reaches the disk. The content of the rows is checked on replay, by <see cref="RoleJournal"/>.
    /// </summary>
    /// <param name="dataDirectory">The node's data directory.</param>
    /// <param name="import">Runs first, under the lock, and may create the file from a former store.</param>
    /// <exception cref="JournalException">A check failed. Nothing stays open or locked, and a damaged file is unchanged.</exception>
    public static JournalLog Open(string dataDirectory, Action<HighWaterMark>? import = null)
    {
        var directory = JournalDirectory.Acquire(dataDirectory);
        var path = Path.Combine(directory.Path, FileName);
        var (mark, file) = (default(HighWaterMark), default(RowFile));
        try
        {
            mark = directory.OpenMark(path);
            import?.Invoke(mark);
            if (!Path.Exists(path) && mark.Found.Count > 0)
            {
                throw JournalFailures.Damaged(path, $"it is missing, but '{mark.Path}' records that it had rows (if they are in "
                    + "PostgreSQL, start this node with its former akka.consensus.journal.store and connection-string, and ignore what "
                    + "follows)");
            }

            if (!Path.Exists(path))
                RowFile.Create(path, []);
            file = RowFile.Open(path);
            MarkedRows.Require(path, mark, file.Roles.Select(role => (role, file.Highest(role))));
            file.Recover();
            return new JournalLog(directory, path, mark, file);
        }
        catch (Exception failure)
        {
            file?.Dispose();
            mark?.Dispose();
            directory.Dispose();
            if (Explain(path, failure) is { } explained)
                throw explained;
            throw;
        }
    }

    public void Write(IReadOnlyList<IPersistentRepresentation> rows) =>
        Rows.Append([.. rows.Select(r => new LogRecord(r.PersistenceId, r.SequenceNr, ((StoredRow)r.Payload).Bytes))]);

    public List<IPersistentRepresentation> Read(string persistenceId, long from, long to, int max) =>
    [
        .. Rows.Read(persistenceId, from).Take(max).TakeWhile(r => r.Number <= to)
            .Select(r => new Persistent(new StoredRow(r.Row!), r.Number, persistenceId, writerGuid: "")),
    ];

    public long Highest(string persistenceId) => Rows.Highest(persistenceId);

    public void Delete(string persistenceId, long upTo) => Rows.Delete(persistenceId, upTo);

    /// <summary>Closes the file, and unlocks the directory.</summary>
    public void Dispose()
    {
        Rows.Dispose();
        Mark.Dispose();
        _directory.Dispose();
    }

    private static JournalException? Explain(string path, Exception failure) => failure switch
    {
        InvalidDataException => JournalFailures.Damaged(path, failure.Message, failure),
        IOException full when DiskSync.IsFull(full) =>
            new JournalException(
                $"The journal '{path}' cannot be written to, because the disk is full. Free some space and restart the node.",
                failure),
        IOException locked when OwnFile.IsLocked(locked) =>
            new JournalException($"The journal '{path}' is in use by another process. Stop that process and restart the node.", failure),
        IOException or UnauthorizedAccessException => new JournalException(
            $"The journal '{path}' cannot be read or written ({failure.Message.TrimEnd('.')}). Check the disk, and the file's owner.",
            failure),
        _ => null,
    };
}

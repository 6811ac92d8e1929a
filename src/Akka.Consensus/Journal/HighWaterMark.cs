using Akka.Consensus.Files;
using Microsoft.Win32.SafeHandles;

namespace Akka.Consensus.Journal;

/// <summary>
/// The file <c>journal.mark</c>: for each role, the last row that is known to be on disk. It is separate from the journal, so that whatever
/// truncates the journal or restores an older copy does not affect the mark. For example, SQLite silently drops everything after a flipped
/// bit in its write-ahead log.
/// </summary>
/// <remarks>
/// A mark is written after its row is durable, so it is never ahead of an intact journal. It is synced only periodically, so a power
/// failure may undo some marks. Then a loss may go unnoticed, but there is no false alarm.
/// </remarks>
internal sealed class HighWaterMark : IDisposable
{
    /// <summary>The file's name in the data directory.</summary>
    public const string FileName = "journal.mark";

    // An idle node should not write to its disk. So this timer runs once after a mark was written, not periodically.
    private static readonly TimeSpan SyncDelay = TimeSpan.FromSeconds(5);

    private readonly SafeFileHandle? _file;
    private readonly Dictionary<UInt128, RoleMark> _roles;
    private readonly HashSet<int> _taken;
    private readonly Timer _sync;
    private readonly Lock _lock = new();
    private int _isDirty;
    private bool _isDisposed;

    private HighWaterMark(string path, bool wasMissing)
    {
        Path = path;
        WasMissing = wasMissing;
        _file = OwnFile.Open(path);
        try
        {
            var content = new byte[RandomAccess.GetLength(_file)];
            var read = RandomAccess.Read(_file, content, 0);
            Found = MarkLayout.Read(content[..read]);
        }
        catch
        {
            _file.Dispose();
            throw;
        }

        _roles = Found.ToDictionary(r => r.Key, r => new RoleMark(this, r));
        _taken = [.. Found.Select(r => r.Index)];
        _sync = new Timer(_ => Sync());
    }

    private HighWaterMark()
    {
        (Path, Found, _roles, _taken) = ("this process", [], [], []);
        _sync = new Timer(_ => { });
    }

    /// <summary>The file's path.</summary>
    public string Path { get; }

    /// <summary>Whether the file did not exist and was created.</summary>
    public bool WasMissing { get; }

    /// <summary>The marks that the file contained when it was opened.</summary>
    public IReadOnlyList<MarkLayout.Record> Found { get; }

    /// <summary>Opens the mark of a data directory, and creates it if it does not exist.</summary>
    /// <exception cref="IOException">The file cannot be read or created.</exception>
    /// <exception cref="UnauthorizedAccessException">This process lacks the permission to read or create the file.</exception>
    /// <exception cref="InvalidDataException">The file is damaged; the message says how.</exception>
    public static HighWaterMark Open(string directory)
    {
        var path = System.IO.Path.Combine(directory, FileName);
        var isMissing = !File.Exists(path);
        if (isMissing)
            Create(path);
        return new HighWaterMark(path, isMissing);
    }

    /// <summary>A mark without a file, which protects only the restarts of roles within this process.</summary>
    public static HighWaterMark InMemory() => new();

    /// <summary>The mark of one role. Only one incarnation of the role may use it at a time.</summary>
    public RoleMark Of(string persistenceId)
    {
        var key = MarkLayout.KeyOf(persistenceId);
        lock (_lock)
        {
            if (!_roles.TryGetValue(key, out var role))
            {
                var free = Enumerable.Range(0, MarkLayout.Capacity).First(i => !_taken.Contains(i));
                _taken.Add(free);
                role = new RoleMark(this, new MarkLayout.Record(key, free, Slot: 1, default));
                _roles.Add(key, role);
            }

            return role;
        }
    }

    /// <summary>Syncs the file and closes it.</summary>
    public void Dispose()
    {
        _sync.Dispose();
        Sync();
        lock (_lock)
        {
            _isDisposed = true;
            _file?.Dispose();
        }
    }

    /// <summary>Writes a slot. It is synced later.</summary>
    /// <exception cref="IOException">The disk reported an error.</exception>
    internal void Write(ReadOnlySpan<byte> slot, long offset)
    {
        if (_file is null)
            return;
        RandomAccess.Write(_file, slot, offset);
        if (Interlocked.Exchange(ref _isDirty, 1) == 0)
            _sync.Change(SyncDelay, Timeout.InfiniteTimeSpan);
    }

    private void Sync()
    {
        lock (_lock)
        {
            if (_file is null || _isDisposed || Interlocked.Exchange(ref _isDirty, 0) == 0)
                return;
            try
            {
                DiskSync.File(_file);
            }
            catch (IOException)
            {
                // The next mark that is written triggers another sync.
            }
        }
    }

    // The file gets its final name only when it is on disk, so a file with that name is complete.
    private static void Create(string path)
    {
        var making = path + ".new";
        File.Delete(making);
        using (var file = PrivateAccess.Create(making))
        {
            file.Write(MarkLayout.Empty());
            DiskSync.File(file);
        }

        File.Move(making, path, overwrite: false);
    }
}

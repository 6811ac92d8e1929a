using Akka.Consensus.Files;
using Akka.Consensus.Threads;
using Microsoft.Win32.SafeHandles;

namespace Akka.Consensus.Journal;

/// <summary>
/// A voter's data directory, protected by an exclusive lock on the file <c>lock</c> inside it. Two processes writing to one journal would
/// vote twice under one id. The lock stops the second one before it opens anything.
/// </summary>
/// <remarks>
/// The lock belongs to the open file. The operating system releases it when the process ends, even by kill -9, so a leftover lock file
/// means nothing.
/// If the file is deleted, however, a second process can lock a new file of the same name. Therefore the holder checks the file every
/// second, and a process that creates the lock file of a used directory first waits until the former holder has certainly stopped. During
/// this wait the file is marked. A process that finds the mark waits for the full time too, because the previous wait may have been
/// interrupted early.
/// Dispose is thread-safe.
/// </remarks>
internal sealed class JournalDirectory : IDisposable
{
    /// <summary>The name of the file that is locked.</summary>
    public const string LockFile = "lock";

    private const int MaxLength = 4096;

    // The lock file's content: while it is held, and while its holder waits for the former one to stop.
    private const byte Held = (byte)'\n';
    private const byte TakenOver = (byte)'?';

    private readonly SafeFileHandle _lock;
    private readonly bool _mayHaveFormerHolder;
    private readonly TimerThread _watch = new("akka.consensus.journal-hold", _ => { });

    // A random length distinguishes the file from another one with the same name and the same write time, within the resolution of the file
    // system's clock.
    private readonly int _length = Random.Shared.Next(1, MaxLength);

    private JournalDirectory(string path, SafeFileHandle held)
    {
        Path = path;
        _lock = held;
        _mayHaveFormerHolder = File.Exists(System.IO.Path.Combine(path, HighWaterMark.FileName)) && !WasHeld(held);
        Fill(_mayHaveFormerHolder ? TakenOver : Held);
        RandomAccess.SetLength(held, _length);
        Hold.Confirm(JournalHold.Now);
        _watch.Set(JournalHold.ConfirmInterval, Confirm, JournalHold.ConfirmInterval);
    }

    /// <summary>The directory's absolute path.</summary>
    public string Path { get; }

    /// <summary>Confirms that no other process uses the directory.</summary>
    public JournalHold Hold { get; } = new();

    /// <summary>
    /// Creates the directory if necessary, accessible only to its owner, and locks it without waiting for another holder.
    /// </summary>
    /// <param name="path">The directory. A relative path starts at the process's working directory.</param>
    /// <returns>The directory, locked until it is disposed.</returns>
    /// <exception cref="JournalException">
    /// The directory cannot be created or written to, or is in use by another process or another ActorSystem of this process.
    /// </exception>
    public static JournalDirectory Acquire(string path) => Acquire(path, static hold => hold.WaitForFormerHolder());

    /// <summary>Like <see cref="Acquire(string)"/>, with a replaceable wait.</summary>
    /// <param name="path">The directory.</param>
    /// <param name="wait">Waits until a former holder has certainly stopped.</param>
    internal static JournalDirectory Acquire(string path, Action<JournalHold> wait)
    {
        var full = System.IO.Path.GetFullPath(path);
        try
        {
            PrivateAccess.CreateFolder(full);
            var directory = Mark(full, OwnFile.OpenLocked(System.IO.Path.Combine(full, LockFile)));
            directory.TakeOver(wait);
            return directory;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Unusable(full, e);
        }
    }

    /// <summary>Tells an operator why a directory could not be locked or written to.</summary>
    public static JournalException Unusable(string path, Exception failure) => failure is IOException io && OwnFile.IsLocked(io)
        ? new($"The data directory '{path}' is in use by another process. Every node needs its own directory.", failure)
        : new($"The data directory '{path}' cannot be written to ({failure.Message.TrimEnd('.')}). "
            + "Make it writable for this process, or name another one in akka.consensus.data-dir.", failure);

    /// <summary>Opens the directory's high-water mark.</summary>
    /// <param name="journal">The journal that the mark belongs to: its file or database.</param>
    /// <exception cref="JournalException">The mark is damaged, or cannot be read or created.</exception>
    public HighWaterMark OpenMark(string journal)
    {
        try
        {
            return HighWaterMark.Open(Path);
        }
        catch (InvalidDataException damaged)
        {
            throw JournalFailures.Damaged(journal,
                $"its high-water mark '{System.IO.Path.Combine(Path, HighWaterMark.FileName)}' {damaged.Message}");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new JournalException($"The high-water mark of '{journal}' cannot be used ({failure.Message.TrimEnd('.')}). "
                + "Check the disk, and the file's owner.", failure);
        }
    }

    public void Dispose()
    {
        _watch.Stop();
        OwnFile.Close(_lock);
    }

    private static JournalDirectory Mark(string path, SafeFileHandle held)
    {
        try
        {
            return new JournalDirectory(path, held);
        }
        catch
        {
            held.Dispose();
            throw;
        }
    }

    private void TakeOver(Action<JournalHold> wait)
    {
        if (!_mayHaveFormerHolder)
            return;
        try
        {
            wait(Hold);
            Fill(Held);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>
    /// Whether the lock file's previous holder had exclusive use of the directory. False if the file is new, if that holder was still
    /// waiting for its predecessor, or if another program wrote the file.
    /// </summary>
    private static bool WasHeld(SafeFileHandle file)
    {
        Span<byte> first = stackalloc byte[1];
        return RandomAccess.Read(file, first, fileOffset: 0) == 1 && first[0] == Held;
    }

    private void Fill(byte content)
    {
        var all = new byte[_length];
        all.AsSpan().Fill(content);
        RandomAccess.Write(_lock, all, fileOffset: 0);
    }

    /// <summary>
    /// Checks that the locked file still has its name. Compares the write time and the length, because only the lock's holder can read the
    /// content. Reads both again each time, because the write time can change: somebody may touch the file.
    /// </summary>
    internal void Confirm()
    {
        var asked = JournalHold.Now;
        var file = System.IO.Path.Combine(Path, LockFile);
        try
        {
            var mine = File.GetLastWriteTimeUtc(_lock);
            if (File.GetLastWriteTimeUtc(file) == mine && new FileInfo(file).Length == RandomAccess.GetLength(_lock))
                Hold.Confirm(asked);
            else if (File.GetLastWriteTimeUtc(_lock) == mine)
                Hold.Lose(Lost(file));
        }
        catch (Exception unknown) when (unknown is IOException or UnauthorizedAccessException or ObjectDisposedException)
        {
            // The disk does not answer, or the directory was released. The hold is not confirmed; the next check tries again.
        }
    }

    private static JournalException Lost(string file) =>
        new($"The lock file '{file}' was deleted or replaced, so another process may be using the data directory. "
            + "Do not change the files in a data directory. Restart this node.");
}

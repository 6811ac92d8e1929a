using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Akka.Consensus.Files;

/// <summary>
/// Opens files in a node's own folder, without following symbolic links. Otherwise, anyone who can place a link there chooses which file
/// the node overwrites. Only the owner can read the files that this creates.
/// </summary>
/// <remarks>.NET always follows links, so this calls open(2) directly. Thread-safe.</remarks>
internal static partial class OwnFile
{
    private const int ReadWrite = 2;
    private const int NoSuchFile = 2;
    private const int AccessDenied = 13;
    private const int LockShared = 1;
    private const int LockExclusive = 2;
    private const int WithoutWaiting = 4;
    private const int Unlock = 8;
    private const int Attempts = 10;

    private static readonly int Append = OperatingSystem.IsMacOS() ? 0x8 : 0x400;
    private static readonly int CloseOnExec = OperatingSystem.IsMacOS() ? 0x100_0000 : 0x8_0000;

    private static readonly int NoFollow = OperatingSystem.IsMacOS() ? 0x100
        : RuntimeInformation.ProcessArchitecture is Architecture.Arm or Architecture.Arm64 or Architecture.Armv6 ? 0x8000
        : 0x2_0000;

    private static bool IsUnix => OperatingSystem.IsLinux() || OperatingSystem.IsMacOS();

    /// <summary>Opens a file for reading and writing. Creates it if it does not exist.</summary>
    /// <exception cref="IOException">The file is a link, or cannot be opened.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public static SafeFileHandle Open(string path) => Open(path, CloseOnExec);

    /// <summary>
    /// Opens a file for appending, and creates it if it does not exist. Processes that are started now inherit the handle.
    /// </summary>
    /// <exception cref="IOException">The file is a link, or cannot be opened.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public static SafeFileHandle OpenInheritedToAppend(string path) => Open(path, Append);

    /// <summary>Opens a file as <see cref="Open(string)"/> does, and locks it against all other processes until it is closed.</summary>
    /// <exception cref="IOException">The file is a link, cannot be opened, or is locked by another process: see
    /// <see cref="IsLocked"/>.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public static SafeFileHandle OpenLocked(string path)
    {
        if (!IsUnix)
            return OpenOnWindows(path, FileShare.Read | FileShare.Delete);
        var handle = Open(path);
        if (Lock(handle, LockExclusive))
            return handle;
        handle.Dispose();
        throw Failure(path, Marshal.GetLastPInvokeError());
    }

    /// <summary>
    /// Downgrades the lock so that others can read the file, but not lock it exclusively. This is not atomic: another process may lock the
    /// file in between, and then at most one of the two keeps its lock.
    /// </summary>
    /// <returns>Whether this process still has the lock.</returns>
    public static bool Share(SafeFileHandle held) => !IsUnix || Lock(held, LockShared);

    /// <summary>
    /// Unlocks a file and closes it. To close it is not enough: a process that is just being started has a copy of the handle, and would
    /// keep the lock for a moment. Does nothing if the file is closed.
    /// </summary>
    public static void Close(SafeFileHandle held)
    {
        if (IsUnix && !held.IsClosed)
            _ = Lock(held, Unlock);
        held.Dispose();
    }

    /// <summary>Whether opening failed because another process has locked the file.</summary>
    /// <remarks>ERROR_SHARING_VIOLATION on Windows, EWOULDBLOCK on Linux and on macOS.</remarks>
    public static bool IsLocked(IOException failure) => failure.HResult is unchecked((int)0x80070020) or 11 or 35;

    /// <summary>Whether a path is a symbolic link, even if its target does not exist.</summary>
    public static bool IsLink(string path) => new FileInfo(path).LinkTarget is not null;

    private static SafeFileHandle Open(string path, int flags)
    {
        if (!IsUnix)
            return OpenOnWindows(path, FileShare.ReadWrite | FileShare.Delete);
        for (var attempt = 1; ; attempt++)
        {
            var descriptor = OpenExisting(path, ReadWrite | NoFollow | flags);
            if (descriptor >= 0)
                return new SafeFileHandle(descriptor, ownsHandle: true);
            var error = Marshal.GetLastPInvokeError();
            if (error != NoSuchFile || attempt == Attempts)
                throw Failure(path, error);
            TryMake(path);
        }
    }

    // As on Unix, an open file may be renamed and replaced. To deny other writers is the lock.
    private static SafeFileHandle OpenOnWindows(string path, FileShare share) =>
        IsLink(path) ? throw Linked(path) : File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, share);

    // CreateNew never follows a link.
    private static void TryMake(string path)
    {
        try
        {
            PrivateAccess.Create(path).Dispose();
        }
        catch (IOException) when (Path.Exists(path))
        {
            // Another process has created it meanwhile.
        }
    }

    private static bool Lock(SafeFileHandle file, int kind) => LockFile(file, kind | WithoutWaiting) == 0;

    private static Exception Failure(string path, int error) => error switch
    {
        _ when IsLink(path) => Linked(path),
        AccessDenied => new UnauthorizedAccessException($"{path}: {Marshal.GetPInvokeErrorMessage(error)}"),
        _ => new IOException($"{path}: {Marshal.GetPInvokeErrorMessage(error)}", error),
    };

    private static IOException Linked(string path) => new($"{path} is a link, and links are not followed. Remove it.");

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int OpenExisting(string path, int flags);

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    private static partial int LockFile(SafeFileHandle file, int operation);
}

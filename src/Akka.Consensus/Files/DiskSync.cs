using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Akka.Consensus.Files;

/// <summary>Waits until what was written survives a power failure. Thread-safe.</summary>
/// <remarks>On Linux and macOS this calls the system itself, because .NET's own flush does not report that a sync has failed.</remarks>
internal static partial class DiskSync
{
    private const int Interrupted = 4;
    private const int NotSupported = 22;
    private const int FullSync = 51; // F_FULLFSYNC
    private const int ReadOnlyCloseOnExec = 0x8_0000;

    /// <summary>Syncs the content and the length of a file. On Linux it leaves out the file's times, which saves a write.</summary>
    /// <exception cref="IOException">The disk reported an error. It is unknown what the file contains.</exception>
    public static void File(SafeFileHandle file)
    {
        if (OperatingSystem.IsLinux())
            Repeat(SyncData, file);
        else if (OperatingSystem.IsMacOS())
            Repeat(handle => Control(handle, FullSync), file);
        else
#pragma warning disable RS0030 // on Windows it reports failures
            RandomAccess.FlushToDisk(file);
#pragma warning restore RS0030
    }

    /// <inheritdoc cref="File(SafeFileHandle)"/>
    public static void File(FileStream file)
    {
        file.Flush();
        File(file.SafeFileHandle);
    }

    /// <summary>Whether a write failed because the disk is full: ENOSPC, or ERROR_DISK_FULL on Windows.</summary>
    public static bool IsFull(IOException failure) => failure.HResult is 28 or unchecked((int)0x80070070);

    /// <summary>Gives a synced file another name, in place of any file that has it, and syncs that name.</summary>
    /// <exception cref="IOException">The file cannot be moved, or the disk reported an error.</exception>
    public static void Move(string path, string to)
    {
        System.IO.File.Move(path, to, overwrite: true);
        Folder(Path.GetDirectoryName(Path.GetFullPath(to))!);
    }

    /// <summary>Syncs the names in a folder. Only on Linux, and only if the file system can.</summary>
    /// <exception cref="IOException">The disk reported an error.</exception>
    public static void Folder(string path)
    {
        if (!OperatingSystem.IsLinux())
            return;
        var descriptor = Open(path, ReadOnlyCloseOnExec);
        if (descriptor < 0)
            throw Failure();
        using var folder = new SafeFileHandle(descriptor, ownsHandle: true);
        Repeat(handle => SyncAll(handle) == 0 || Marshal.GetLastPInvokeError() == NotSupported ? 0 : -1, folder);
    }

    private static void Repeat(Func<SafeFileHandle, int> sync, SafeFileHandle file)
    {
        while (sync(file) != 0)
        {
            if (Marshal.GetLastPInvokeError() != Interrupted)
                throw Failure();
        }
    }

    private static IOException Failure()
    {
        var error = Marshal.GetLastPInvokeError();
        return new IOException($"cannot sync: {Marshal.GetPInvokeErrorMessage(error)}", error);
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static partial int SyncData(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int SyncAll(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(SafeFileHandle file, int command);
}

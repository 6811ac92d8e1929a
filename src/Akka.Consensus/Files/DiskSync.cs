using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Akka.Consensus.Files;

/// <summary>Waits until what was written survives a power failure. Thread-safe.</summary>
/// <remarks>On Linux and macOS this calls the system itself, because .NET's own flush does not report that a sync has failed.</remarks>
internal static partial class DiskSync
{
    private const int Interrupted = 4;
    private const int NotSupported = 22;
    private const int NotSupportedOnMacOS = 45;
    private const int FullSync = 51; // F_FULLFSYNC
    private const int ReplaceAndWriteThrough = 0x1 | 0x8; // MOVEFILE_REPLACE_EXISTING, MOVEFILE_WRITE_THROUGH

    private static readonly int ReadOnlyCloseOnExec = OperatingSystem.IsMacOS() ? 0x100_0000 : 0x8_0000;

    /// <summary>Syncs the content and the length of a file. On Linux it leaves out the file's times, which saves a write.</summary>
    /// <exception cref="IOException">The disk reported an error. It is unknown what the file contains.</exception>
    public static void File(SafeFileHandle file)
    {
        if (OperatingSystem.IsLinux())
            Repeat(SyncData, file);
        else if (OperatingSystem.IsMacOS())
            Repeat(SyncOnMacOS, file);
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
        if (OperatingSystem.IsWindows())
        {
            if (!MoveOnWindows(LongPath(path), LongPath(to), ReplaceAndWriteThrough))
                throw new IOException($"cannot move {path}: {Marshal.GetLastPInvokeErrorMessage()}", Marshal.GetHRForLastWin32Error());
            return;
        }

        System.IO.File.Move(path, to, overwrite: true);
        Folder(Path.GetDirectoryName(Path.GetFullPath(to))!);
    }

    /// <summary>Syncs the names in a folder, if the file system can. On Windows, NTFS stores a new name when its file is synced.</summary>
    /// <exception cref="IOException">The disk reported an error.</exception>
    public static void Folder(string path)
    {
        if (!OperatingSystem.IsLinux() && !OperatingSystem.IsMacOS())
            return;
        var descriptor = Open(path, ReadOnlyCloseOnExec);
        if (descriptor < 0)
            throw Failure();
        using var folder = new SafeFileHandle(descriptor, ownsHandle: true);
        Func<SafeFileHandle, int> sync = OperatingSystem.IsMacOS() ? SyncOnMacOS : SyncAll;
        Repeat(handle => sync(handle) == 0 || Marshal.GetLastPInvokeError() == NotSupported ? 0 : -1, folder);
    }

    /// <summary>There, fsync leaves the data in the drive's cache. It is the best that a file system without a full sync has.</summary>
    private static int SyncOnMacOS(SafeFileHandle file) => Control(file, FullSync) == 0 ? 0
        : Marshal.GetLastPInvokeError() is NotSupported or NotSupportedOnMacOS ? SyncAll(file)
        : -1;

    private static string LongPath(string path) =>
        Path.GetFullPath(path) is var full && full.StartsWith(@"\\", StringComparison.Ordinal) ? full : @"\\?\" + full;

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

    [LibraryImport("kernel32", EntryPoint = "MoveFileExW", SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool MoveOnWindows(string path, string to, int flags);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    private static partial int SyncData(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static partial int SyncAll(SafeFileHandle file);

    [LibraryImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(SafeFileHandle file, int command);
}

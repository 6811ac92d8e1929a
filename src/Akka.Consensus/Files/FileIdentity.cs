using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Akka.Consensus.Files;

/// <summary>Identifies a file of the running kernel. No other file gets its identity while a process has it open.</summary>
internal static partial class FileIdentity
{
    private const int EmptyPath = 0x1000;
    private const uint WantsInode = 0x100;

    // Larger than struct statfs, and the size of struct statx. The latter has the same layout on every architecture.
    private const int BufferSize = 256;
    private const int InodeOffset = 32;
    private const int DeviceOffset = 136;

    // ext4, XFS, Btrfs, ZFS, F2FS and tmpfs. A network file system can lose the lock of a running process, and an overlay has one lock
    // for each of its mounts.
    private static readonly uint[] LocalFileSystems = [0xEF53, 0x58465342, 0x9123683E, 0x2FC12FC1, 0xF2F52010, 0x01021994];

    /// <summary>The boot id, the device and the inode; null where the release of a lock does not prove that its holder exited.</summary>
    public static string? Of(SafeFileHandle file)
    {
        Span<byte> status = stackalloc byte[BufferSize];
        try
        {
            if (!OperatingSystem.IsLinux() || GetFileSystem(file, status) != 0 || !LocalFileSystems.Contains(BitConverter.ToUInt32(status))
                || GetStatus(file, "", EmptyPath, WantsInode, status) != 0)
                return null;
            var boot = File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();
            return $"{boot}/{BitConverter.ToUInt64(status[DeviceOffset..])}/{BitConverter.ToUInt64(status[InodeOffset..])}";
        }
        catch (Exception missing) when (missing is EntryPointNotFoundException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    [LibraryImport("libc", EntryPoint = "fstatfs")]
    private static partial int GetFileSystem(SafeFileHandle file, Span<byte> status);

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int GetStatus(SafeFileHandle file, string path, int flags, uint mask, Span<byte> status);
}

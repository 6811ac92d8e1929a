using System.Globalization;
using System.Runtime.InteropServices;
using Xunit;

namespace Akka.Consensus.Tests.Journal;

/// <summary>
/// Makes the kernel refuse this process's writes to a file that it has open, until this is disposed. Reads still work. For Linux.
/// </summary>
internal sealed class RefusedWrites : IDisposable
{
    private const int CopyWithCloseOnExec = 1030; // F_DUPFD_CLOEXEC
    private const int CloseOnExec = 0x8_0000;

    private readonly int _descriptor;
    private readonly int _original;

    public RefusedWrites(string path)
    {
        var open = Directory.EnumerateFileSystemEntries("/proc/self/fd").Single(link => new FileInfo(link).LinkTarget == path);
        _descriptor = int.Parse(Path.GetFileName(open), CultureInfo.InvariantCulture);
        _original = Control(_descriptor, CopyWithCloseOnExec, 0);
        using var readOnly = File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        Assert.Equal(_descriptor, Replace((int)readOnly.DangerousGetHandle(), _descriptor, CloseOnExec));
    }

    public void Dispose()
    {
        Assert.Equal(_descriptor, Replace(_original, _descriptor, CloseOnExec));
        Assert.Equal(0, Close(_original));
    }

    [DllImport("libc", EntryPoint = "fcntl")]
    private static extern int Control(int descriptor, int command, int argument);

    [DllImport("libc", EntryPoint = "dup3")]
    private static extern int Replace(int by, int descriptor, int flags);

    [DllImport("libc", EntryPoint = "close")]
    private static extern int Close(int descriptor);
}

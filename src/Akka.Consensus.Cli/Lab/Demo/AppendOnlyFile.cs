using System.Runtime.InteropServices;
using System.Text;

namespace Akka.Consensus.Cli.Lab.Demo;

/// <summary>
/// A file in which each write goes to the present end, even with concurrent writers. .NET's append mode remembers the end: two concurrent
/// owners would overwrite each other's lines, and so the evidence.
/// </summary>
internal sealed partial class AppendOnlyFile : IDisposable
{
    private const int WriteOnly = 1;
    private static readonly int Append = OperatingSystem.IsMacOS() ? 0x8 : 0x400;

    private readonly int _descriptor;
    private readonly FileStream? _onWindows;

    /// <param name="path">The path; the file is created if it does not exist.</param>
    /// <param name="isNew">Whether to delete existing content.</param>
    public AppendOnlyFile(string path, bool isNew)
    {
        new FileStream(path, isNew ? FileMode.Create : FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite).Dispose();
        if (OperatingSystem.IsWindows())
            _onWindows = Windows.OpenToAppend(path);
        else
            _descriptor = Open(path, WriteOnly | Append);
        if (_descriptor < 0)
            throw new IOException($"{path}: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    public void WriteLine(string line)
    {
        var bytes = Encoding.UTF8.GetBytes(line + "\n");
        if (_onWindows is not null)
            RandomAccess.Write(_onWindows.SafeFileHandle, bytes, fileOffset: 0);
        else if (Write(_descriptor, bytes, bytes.Length) != bytes.Length)
            throw new IOException($"a shared file could not be written: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    public void Dispose()
    {
        if (_onWindows is null)
            _ = Close(_descriptor);
        else
            _onWindows.Dispose();
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    private static partial nint Write(int descriptor, byte[] bytes, nint count);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int descriptor);
}

using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.AccessControl;
using Microsoft.Win32.SafeHandles;

namespace Akka.Consensus.Cli;

/// <summary>Standard handles and appending on Windows, which has neither file descriptors nor O_APPEND.</summary>
[SupportedOSPlatform("windows")]
internal static partial class Windows
{
    private const int Output = -11;
    private const int Error = -12;

    public static SafeFileHandle StandardOutput() => new(GetHandle(Output), ownsHandle: false);

    /// <summary>Opens a file with the right to append only. Each write then goes to the present end, whatever position it names.</summary>
    public static FileStream OpenToAppend(string path) => new FileInfo(path).Create(FileMode.Append,
        FileSystemRights.AppendData | FileSystemRights.Synchronize,
        FileShare.ReadWrite | FileShare.Delete, bufferSize: 1, FileOptions.None, fileSecurity: null);

    /// <summary>Sends all output of this process to a file, also the runtime's in a crash. Call it before the console is used.</summary>
    public static void AppendOutputTo(string path)
    {
        using var file = OpenToAppend(path);
        var handle = file.SafeFileHandle.DangerousGetHandle();
        file.SafeFileHandle.SetHandleAsInvalid();
        _ = SetHandle(Output, handle);
        _ = SetHandle(Error, handle);
    }

    [LibraryImport("kernel32", EntryPoint = "GetStdHandle")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial nint GetHandle(int which);

    [LibraryImport("kernel32", EntryPoint = "SetStdHandle")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int SetHandle(int which, nint handle);
}

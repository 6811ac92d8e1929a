using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Akka.Consensus.Cli;

/// <summary><c>guard</c>: the process of <see cref="CommandGuard"/>. Hidden: not for users.</summary>
internal static class GuardCommand
{
    public const string Name = "guard";

    /// <summary>
    /// The name of the process. It survives if someone kills all processes named akka-consensus, and can then end the command.
    /// </summary>
    public const string ProcessName = "lock-guard";

    /// <summary>Runs the command of `lock`, and ends it if `lock` itself cannot.</summary>
    /// <param name="orders">The handle of the pipe from `lock`.</param>
    /// <param name="news">The handle of the pipe to it.</param>
    public static int Run(string orders, string news)
    {
        TakeName();
        ChildProcess.AdoptOrphans();
        ChildProcess.KeepExitCodes();

        // `lock` forwards its signals to the command. Signals to the process group also arrive here, but are not for this process.
        var registrations = SignalRelay.Kinds
            .Select(kind => PosixSignalRegistration.Create(kind, context => context.Cancel = true)).ToList();
        using var hears = Open(orders, FileAccess.Read);
        using var tells = Open(news, FileAccess.Write);
        new Guard(hears, tells).Run();
        foreach (var registration in registrations)
            registration.Dispose();
        return ExitCodes.Success;
    }

    // A PipeStream would load .NET's sockets, which takes longer than all else here.
    private static FileStream Open(string descriptor, FileAccess access) =>
        new(new SafeFileHandle(int.Parse(descriptor, CultureInfo.InvariantCulture), ownsHandle: true), access, bufferSize: 0);

    // If the system does not allow it, the process keeps the program's name. This has no other effect.
    private static void TakeName()
    {
        try
        {
            if (OperatingSystem.IsLinux())
                File.WriteAllText("/proc/self/comm", ProcessName);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
        }
    }
}

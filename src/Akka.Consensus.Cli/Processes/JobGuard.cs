using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Akka.Consensus.Actors;
using Microsoft.Win32.SafeHandles;

namespace Akka.Consensus.Cli;

/// <summary>
/// The guard on Windows: a Job Object. This process joins it first, so that no descendant of the command is ever outside. The system ends
/// them all if this process dies. Windows has no signal that asks a process to end, so at its deadline the command is ended at once.
/// </summary>
[SupportedOSPlatform("windows")]
internal sealed partial class JobGuard : ICommandGuard
{
    private const int ProcessIdList = 3; // JobObjectBasicProcessIdList
    private const int ExtendedLimits = 9; // JobObjectExtendedLimitInformation
    private const int KillOnClose = 0x2000; // JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE
    private const int FlagsOffset = 16;
    private const int MostAtOnce = 1024;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly SafeFileHandle _job = Create(0, 0);

    public JobGuard()
    {
        using var self = Process.GetCurrentProcess();
        if (_job.IsInvalid || !SetFlags(KillOnClose) || !Assign(_job, self.SafeHandle))
            throw new CliException($"A Job Object for the command cannot be created: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    public async Task<CommandEnd> RunAsync(GuardOrder order, IAsyncEnumerable<RunLimits> limits, SignalRelay relay)
    {
        var deadlines = limits.GetAsyncEnumerator();
        await deadlines.MoveNextAsync();
        var until = deadlines.Current.Ask;
        var later = deadlines.MoveNextAsync().AsTask();
        if (Clock.Now >= until && !await IsExtendedAsync(Task.Delay(Timeout.Infinite)))
            return new CommandEnd(0, WasStopped: true);
        using var command = Start(order);
        var ended = command.WaitForExitAsync();
        while (await IsExtendedAsync(ended))
        {
        }

        if (ended.IsCompleted)
            return new CommandEnd(command.ExitCode, WasStopped: false);
        while (EndOthers())
            await Task.Delay(Pause);
        return new CommandEnd(ExitCodes.Lost, WasStopped: true);

        async Task<bool> IsExtendedAsync(Task end)
        {
            var left = TimeSpan.FromTicks(Math.Max(0, (until - Clock.Now).Ticks));
            if (await Task.WhenAny(later, end, Task.Delay(left)) != later || !await later)
                return false;
            (until, later) = (deadlines.Current.Ask, deadlines.MoveNextAsync().AsTask());
            return Clock.Now < until;
        }
    }

    /// <summary>The descendants of a command that has ended by itself go on. And closing the job must not end this process.</summary>
    public void Dispose()
    {
        if (SetFlags(0))
            _job.Dispose();
    }

    private static Process Start(GuardOrder order)
    {
        try
        {
            var shell = Path.Combine(Environment.SystemDirectory, "cmd.exe");
            var start = BatchFile.Is(order.Program)
                ? new ProcessStartInfo(shell, BatchFile.CommandLine(order.Program, order.Arguments))
                : new ProcessStartInfo(order.Program, order.Arguments);
            start.Environment[GuardOrder.TokenVariable] = order.Token;
            return Process.Start(start)!;
        }
        catch (Win32Exception)
        {
            throw Executable.NotExecutable(order.Program);
        }
    }

    private static void End(int pid)
    {
        try
        {
            using var process = Process.GetProcessById(pid);
            process.Kill();
        }
        catch (Exception gone) when (gone is ArgumentException or InvalidOperationException or Win32Exception)
        {
            // It has ended meanwhile, or is ending.
        }
    }

    /// <returns>Whether there was another process in the job.</returns>
    private bool EndOthers()
    {
        // Two counts of 32 bits, then the ids.
        var list = new byte[2 * sizeof(int) + MostAtOnce * nint.Size];
        _ = Query(_job, ProcessIdList, list, list.Length, 0);
        var others = Enumerable.Range(0, BitConverter.ToInt32(list, sizeof(int)))
            .Select(i => BitConverter.ToInt32(list, 2 * sizeof(int) + i * nint.Size)).Where(pid => pid != Environment.ProcessId).ToList();
        others.ForEach(End);
        return others.Count > 0;
    }

    private bool SetFlags(int flags)
    {
        // JOBOBJECT_EXTENDED_LIMIT_INFORMATION
        var limits = new byte[Environment.Is64BitProcess ? 144 : 112];
        BitConverter.TryWriteBytes(limits.AsSpan(FlagsOffset), flags);
        return Set(_job, ExtendedLimits, limits, limits.Length);
    }

    [LibraryImport("kernel32", EntryPoint = "CreateJobObjectW", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial SafeFileHandle Create(nint attributes, nint name);

    [LibraryImport("kernel32", EntryPoint = "AssignProcessToJobObject", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool Assign(SafeFileHandle job, SafeProcessHandle process);

    [LibraryImport("kernel32", EntryPoint = "SetInformationJobObject", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool Set(SafeFileHandle job, int kind, byte[] information, int length);

    [LibraryImport("kernel32", EntryPoint = "QueryInformationJobObject", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool Query(SafeFileHandle job, int kind, [Out] byte[] information, int length, nint returned);
}

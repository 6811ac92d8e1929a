using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text;
using Akka.Consensus.Actors;

namespace Akka.Consensus.Cli;

/// <summary>
/// Runs a command. Ends it and all its descendants when its deadline is reached, unless `lock` extends the deadline in time. One thread
/// waits for processes that end, another for messages of `lock` and for the deadline.
/// </summary>
/// <param name="orders">Delivers the command and its first deadlines, then later deadlines. Ends when `lock` ends.</param>
/// <param name="news">Takes the messages for `lock` about the command.</param>
internal sealed partial class Guard(FileStream orders, FileStream news)
{
    private const short ToBeRead = 1; // POLLIN
    private const int LastSignal = 64; // SIGRTMAX

    private readonly Lock _gate = new();
    private RunLimits _limits = RunLimits.Now;
    private bool _isStopping;
    private bool _isOver;

    /// <summary>Returns when the command has ended, or when none will be started.</summary>
    public void Run()
    {
        if (ReadOrder() is not { } order || ReadLimits() is not { } limits)
            return;
        while (Clock.Now >= limits.Ask)
        {
            if (!IsToldBefore(limits.Ask) || ReadLimits() is not { } later)
            {
                Tell(GuardReport.Stopped, 0); // the lock was lost before the command could start
                return;
            }

            limits = later;
        }

        if (Start(order) is not { } first)
            return;
        LeaveTerminal();
        _limits = limits;
        new Thread(() => Watch(first, limits)) { IsBackground = true }.Start();

        var code = 0;
        var hasEnded = false;
        while (!(hasEnded && IsLeftAlone()) && ChildProcess.Wait() is var (pid, exitCode))
        {
            if (pid == first)
                (hasEnded, code) = (true, exitCode);
        }

        // The command has not ended by itself. `lock` may have got the same signal, sent to their process group.
        // A shell dies of a signal without passing it on, and its children would go on without the lock.
        if (!_isStopping && code > ExitCodes.OfSignal(0) && code <= ExitCodes.OfSignal(LastSignal))
            ProcessTree.End(first: 0, code == ExitCodes.OfSignal(Signals.Kill) ? Clock.Now : EndOfGrace(), ChildProcess.HaveAllEnded);
        Tell(_isStopping ? GuardReport.Stopped : GuardReport.Ended, code);
    }

    private GuardOrder? ReadOrder()
    {
        try
        {
            using var reader = new BinaryReader(orders, Encoding.UTF8, leaveOpen: true);
            return GuardOrder.Read(reader);
        }
        catch (EndOfStreamException)
        {
            return null;
        }
    }

    private RunLimits? ReadLimits() =>
        NumberPair.Read(orders) is var (ask, kill) ? new RunLimits(new TimeSpan(ask), new TimeSpan(kill)) : null;

    private int? Start(GuardOrder order)
    {
        try
        {
            var first = ChildProcess.Start(order.Program, [order.Program, .. order.Arguments],
                new Dictionary<string, string> { [GuardOrder.TokenVariable] = order.Token }, Descriptor(orders), Descriptor(news));
            Tell(GuardReport.Started, first);
            return first;
        }
        catch (Win32Exception failure)
        {
            Tell(GuardReport.NotStarted, failure.NativeErrorCode);
            return null;
        }
    }

    private void Watch(int first, RunLimits limits)
    {
        // New deadlines count even if the old ones have passed: this process may have been stopped while `lock` was running.
        while (IsToldBefore(limits.Ask))
        {
            if (ReadLimits() is { } next)
            {
                lock (_gate)
                    _limits = limits = next;
                continue;
            }

            limits = limits.And(RunLimits.Now);
            break;
        }

        lock (_gate)
        {
            if (_isOver)
                return;
            _isStopping = true;
        }

        ProcessTree.End(first, limits.Kill, isOver: () => false); // continues until this process ends
    }

    /// <summary>Whether the command has ended by itself. Then its remaining descendants are not ended.</summary>
    private bool IsLeftAlone()
    {
        lock (_gate)
            return _isOver = !_isStopping;
    }

    private TimeSpan EndOfGrace()
    {
        lock (_gate)
            return _limits.And(RunLimits.Now).Kill;
    }

    // If nobody reads the pipe, `lock` is dead.
    private void Tell(GuardReport what, int value)
    {
        try
        {
            NumberPair.Write(news, (long)what, value);
        }
        catch (IOException)
        {
        }
    }

    /// <summary>
    /// Waits until `lock` sends a message or ends. A message that is ready to be read counts even after the time has passed.
    /// </summary>
    private bool IsToldBefore(TimeSpan time)
    {
        while (true)
        {
            var left = Math.Clamp(Math.Ceiling((time - Clock.Now).TotalMilliseconds), 0, int.MaxValue);
            var wait = new Poll { Descriptor = Descriptor(orders), Wanted = ToBeRead };
            var found = WaitFor(ref wait, count: 1, (int)left);
            if (found > 0)
                return true;
            if (found == 0 && Clock.Now >= time)
                return false;
        }
    }

    /// <summary>
    /// Detaches from the terminal: its input is for the command, and a reader of the output must not wait because this process has it open.
    /// </summary>
    private static void LeaveTerminal()
    {
        _ = NewSession();
        using var nothing = File.OpenHandle("/dev/null", FileMode.Open, FileAccess.ReadWrite);
        for (var standard = 0; standard <= 2; standard++)
            _ = Replace((int)nothing.DangerousGetHandle(), standard);
    }

    private static int Descriptor(FileStream pipe) => (int)pipe.SafeFileHandle.DangerousGetHandle();

    [LibraryImport("libc", EntryPoint = "setsid")]
    private static partial int NewSession();

    [LibraryImport("libc", EntryPoint = "dup2")]
    private static partial int Replace(int by, int descriptor);

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int WaitFor(ref Poll wait, nuint count, int milliseconds);

    // struct pollfd
    [StructLayout(LayoutKind.Sequential)]
    private struct Poll
    {
        public int Descriptor;
        public short Wanted;
        public short Found;
    }
}

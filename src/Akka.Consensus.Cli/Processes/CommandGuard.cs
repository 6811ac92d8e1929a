using System.IO.Pipes;

namespace Akka.Consensus.Cli;

/// <summary>
/// A process between this one and the command. It runs the command, and ends it with all its descendants when this process requests it,
/// does not extend the deadline in time, or has ended. If the guard itself is killed, this process ends the command.
/// </summary>
internal sealed class CommandGuard : ICommandGuard
{
    private const int NoSuchFile = 2;

    // How long to wait for a guard that should have ended the command.
    private static readonly TimeSpan Patience = RunLimits.Grace + TimeSpan.FromSeconds(1);

    private readonly AnonymousPipeServerStream _orders = new(PipeDirection.Out, HandleInheritability.Inheritable);
    private readonly AnonymousPipeServerStream _news = new(PipeDirection.In, HandleInheritability.Inheritable);
    private volatile int _first;
    private volatile RunLimits? _limits;

    private CommandGuard()
    {
    }

    /// <summary>Starts the guard. This takes a moment, so it is done before the lock is acquired.</summary>
    public static CommandGuard Start()
    {
        ChildProcess.AdoptOrphans();
        var guard = new CommandGuard();
        var self = Self.Command(GuardCommand.Name, guard._orders.GetClientHandleAsString(), guard._news.GetClientHandleAsString()).ToList();
        ChildProcess.Start(self[0], [GuardCommand.ProcessName, .. self[1..]], new Dictionary<string, string>());
        guard._orders.DisposeLocalCopyOfClientHandle();
        guard._news.DisposeLocalCopyOfClientHandle();
        return guard;
    }

    public async Task<CommandEnd> RunAsync(GuardOrder order, IAsyncEnumerable<RunLimits> limits, SignalRelay relay)
    {
        var end = new TaskCompletionSource<CommandEnd?>(TaskCreationOptions.RunContinuationsAsynchronously);
        new Thread(() => Listen(order.Program, relay, end)) { IsBackground = true }.Start();
        Give(order);
        await Task.WhenAny(end.Task, TellAllAsync(limits, end.Task));
        if (end.Task.IsCompleted && await end.Task is { } ended)
            return ended;

        // The guard was killed, and its children are now this process's; or it hangs, and is ended with them.
        await Task.Run(() => ProcessTree.End(_first, RunLimits.Now.And(_limits).Kill, ChildProcess.HaveAllEnded));
        relay.Detach();
        throw new CliException($"{order.Program}: The guard process was killed, so the command was terminated.", ExitCodes.Lost);
    }

    /// <summary>Ends a guard that has not run a command.</summary>
    public void Dispose()
    {
        _orders.Dispose();
        _news.Dispose();
    }

    // Reads nothing after the result: the pipe may be disposed by then, and an exception on this thread would end the process.
    private void Listen(string program, SignalRelay relay, TaskCompletionSource<CommandEnd?> end)
    {
        while (NumberPair.Read(_news) is var (what, value))
        {
            switch ((GuardReport)what)
            {
                case GuardReport.Started:
                    _first = (int)value;
                    relay.Attach(_first);
                    break;
                case GuardReport.NotStarted:
                    // "No such file" for a file that exists means that the interpreter in its first line is missing.
                    end.TrySetException(value == NoSuchFile ? Executable.NotFound(program) : Executable.NotExecutable(program));
                    return;
                default:
                    relay.Detach();
                    end.TrySetResult(new CommandEnd((int)value, (GuardReport)what == GuardReport.Stopped));
                    return;
            }
        }

        end.TrySetResult(null);
    }

    private void Give(GuardOrder order)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        order.Write(writer);
        Try(() => _orders.Write(bytes.GetBuffer(), 0, (int)bytes.Length));
    }

    /// <summary>Sends each deadline to the guard. Returns some time after the last one, by which the command should have ended.</summary>
    private async Task TellAllAsync(IAsyncEnumerable<RunLimits> all, Task ended)
    {
        await foreach (var limits in all)
        {
            if (ended.IsCompleted)
                return;
            _limits = limits;
            Try(() => NumberPair.Write(_orders, limits.Ask.Ticks, limits.Kill.Ticks));
        }

        await Task.WhenAny(ended, Task.Delay(Patience));
    }

    // If the guard does not read its pipe, it is dead. This process learns of that in another way.
    private static void Try(Action write)
    {
        try
        {
            write();
        }
        catch (IOException)
        {
        }
    }
}

using System.Runtime.InteropServices;

namespace Akka.Consensus.Cli;

/// <summary>
/// Forwards this process's signals to the command that it runs. Before the command runs, a signal ends the wait for the lock. On Windows
/// the console sends Ctrl+C to the command itself, and nothing is attached.
/// </summary>
internal sealed class SignalRelay : IDisposable
{
    // Signals that .NET has no names for: SIGUSR1, SIGUSR2, SIGALRM, SIGVTALRM, SIGPROF, SIGIO. Each of them would end this process.
    private static readonly int[] ByNumber = OperatingSystem.IsWindows() ? []
        : OperatingSystem.IsMacOS() ? [30, 31, 14, 26, 27]
        : [10, 12, 14, 26, 27, 29];

    /// <summary>The forwarded signals: all that would end this process, except SIGKILL and faults.</summary>
    public static IReadOnlyList<PosixSignal> Kinds { get; } =
        [PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGHUP, PosixSignal.SIGQUIT,
            .. ByNumber.Select(number => (PosixSignal)number)];

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _received = new();
    private readonly List<PosixSignalRegistration> _registrations;
    private int? _child;

    // When this process continues after Ctrl+Z, the runtime would reset the terminal. But the command, perhaps an editor, controls it.
    public SignalRelay()
    {
        _registrations = [.. Kinds.Select(kind => PosixSignalRegistration.Create(kind, Receive))];
        if (!OperatingSystem.IsWindows())
            _registrations.Add(PosixSignalRegistration.Create((PosixSignal)Signals.Continue, context => context.Cancel = true));
    }

    /// <summary>Cancelled by the first signal.</summary>
    public CancellationToken Received => _received.Token;

    /// <summary>The last signal that arrived; zero if none has.</summary>
    public int Signal { get; private set; }

    /// <summary>Forwards signals to the child from now on, and at once the one that arrived while it was being started.</summary>
    public void Attach(int child)
    {
        lock (_gate)
        {
            _child = child;
            if (Signal != 0)
                Signals.Send(child, Signal);
        }
    }

    /// <summary>Stops forwarding: the child has ended, and another process may soon get its id.</summary>
    public void Detach()
    {
        lock (_gate)
            _child = null;
    }

    public void Dispose()
    {
        foreach (var registration in _registrations)
            registration.Dispose();

        _received.Dispose();
    }

    private void Receive(PosixSignalContext context)
    {
        context.Cancel = true;
        lock (_gate)
        {
            Signal = Signals.NumberOf(context.Signal);
            if (_child is { } child && !ChildHasItAlready(context.Signal))
                Signals.Send(child, Signal);
        }

        _received.Cancel();
    }

    // A terminal sends what is typed there to every process of the foreground group. If it were forwarded, the child would get it twice,
    // and many programs take a second Ctrl+C as a request to end at once, without cleanup.
    private static bool ChildHasItAlready(PosixSignal signal) =>
        signal is PosixSignal.SIGINT or PosixSignal.SIGQUIT && Signals.InTerminalForeground();
}

using System.Runtime.InteropServices;

namespace Akka.Consensus.Cli;

/// <summary>Converts the signals that ask a process to stop into a cancellation.</summary>
internal sealed class Interruption : IDisposable
{
    private static readonly PosixSignal[] Kinds = [PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGHUP];

    private readonly CancellationTokenSource _stop = new();
    private readonly PosixSignalRegistration[] _registrations;

    public Interruption() => _registrations = [.. Kinds.Select(kind => PosixSignalRegistration.Create(kind, Receive))];

    public CancellationToken Token => _stop.Token;

    /// <summary>The signal that arrived; zero if none has.</summary>
    public int Signal { get; private set; }

    /// <summary>Takes a line of standard input for SIGTERM, which Windows cannot send. The end of the input is not one.</summary>
    public void ListenToInput() => new Thread(() =>
    {
        if (Terminal.ReadLine() is not null)
            Receive(new PosixSignalContext(PosixSignal.SIGTERM));
    })
    { IsBackground = true }.Start();

    public void Dispose()
    {
        foreach (var registration in _registrations)
            registration.Dispose();

        _stop.Dispose();
    }

    private void Receive(PosixSignalContext context)
    {
        context.Cancel = true;
        Signal = Signals.NumberOf(context.Signal);
        try
        {
            _stop.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The command has ended meanwhile.
        }
    }
}

using System.Runtime.InteropServices;
using System.Runtime.Loader;

namespace Akka.Consensus.Seats;

/// <summary>Tells a seat that its process ends, so that the successor need not wait. A host could not interrupt the choice.</summary>
/// <remarks>
/// The roles and the application's threads may still run meanwhile. That is safe, because the hold ends first (rule 6): no message leaves
/// the process, and no write counts after the release. Its session is not closed, so its locks stay held until that expires.
/// </remarks>
internal sealed class ProcessEnd : IDisposable
{
    // Handlers that were registered earlier run later, and the runtime ends the process only after the last one.
    private static readonly TimeSpan OtherHandlersTime = TimeSpan.FromMilliseconds(500);

    private readonly OwnSeat _seat;
    private readonly Action<int>? _exit;
    private readonly PosixSignalRegistration[] _signals;

    public ProcessEnd(OwnSeat seat, Action<int>? exit)
    {
        (_seat, _exit) = (seat, exit);
        _signals = Array.ConvertAll([PosixSignal.SIGTERM, PosixSignal.SIGINT], signal => PosixSignalRegistration.Create(signal, OnSignal));
        AppDomain.CurrentDomain.UnhandledException += OnEnd;
        AssemblyLoadContext.Default.Unloading += BeforeExit;
    }

    /// <summary>A host that has handled the signal goes on to start and stop gracefully, so it may keep a seat that it has.</summary>
    public void OnSignal(PosixSignalContext signal)
    {
        if (_seat.TryAbandon(keepsOpened: signal.Cancel))
            new Thread(() => EndUnlessHandled(signal)) { IsBackground = true, Name = "akka.consensus.seat-stop" }.Start();
    }

    public void IgnoreSignals() => Array.ForEach(_signals, signal => signal.Dispose());

    public void Dispose()
    {
        IgnoreSignals();
        AppDomain.CurrentDomain.UnhandledException -= OnEnd;
        AssemblyLoadContext.Default.Unloading -= BeforeExit;
    }

    // A host that starts its services concurrently throws their failures together.
    private static bool IsCancellation(object failure) =>
        failure is OperationCanceledException || (failure is AggregateException several && several.InnerExceptions.All(IsCancellation));

    private void EndUnlessHandled(PosixSignalContext signal)
    {
        var exitCode = signal.Signal == PosixSignal.SIGINT ? 130 : 143;
        Thread.Sleep(OtherHandlersTime);
        if (!signal.Cancel)
            _exit?.Invoke(exitCode);

        // A host throws the cancellation out of Main. The application may catch it, but otherwise an ordinary stop would end as a crash.
        AppDomain.CurrentDomain.UnhandledException += (_, crash) =>
        {
            if (IsCancellation(crash.ExceptionObject))
                Environment.Exit(exitCode);
        };
        _seat.Dispose();
    }

    // Akka's handler of ProcessExit, or the application's, may stop the node gracefully, which needs the seat. Handlers run in the order
    // of their subscription, and Unloading comes just before them.
    private void BeforeExit(AssemblyLoadContext context)
    {
        _seat.DisposeUnlessClaimed();
        AppDomain.CurrentDomain.ProcessExit += OnEnd;
    }

    private void OnEnd(object? sender, EventArgs end) => _seat.Release(KeeperThread.UrgentReleaseTime);
}

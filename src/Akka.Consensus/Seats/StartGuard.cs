using System.Runtime.InteropServices;

namespace Akka.Consensus.Seats;

/// <summary>
/// Ends the start of a seat if the process is told to stop, or exits, before its ActorSystem has the seat. A host may not handle signals
/// yet, and could not interrupt the choice. Thread-safe.
/// </summary>
internal sealed class StartGuard : IDisposable
{
    // Handlers that were registered earlier run later, and the runtime ends the process only after the last one.
    private static readonly TimeSpan OtherHandlersTime = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();
    private readonly TaskCompletionSource _stopped = new();
    private readonly PosixSignalRegistration[] _signals;
    private readonly Action<int>? _exit;
    private KeeperThread? _keeper;
    private bool _isStopping;
    private bool _isHandedOver;

    /// <param name="exit">Ends the process with an exit code; null if a signal that nobody handles does that.</param>
    public StartGuard(Action<int>? exit)
    {
        _exit = exit;
        _signals = Array.ConvertAll([PosixSignal.SIGTERM, PosixSignal.SIGINT], signal => PosixSignalRegistration.Create(signal, OnSignal));
        AppDomain.CurrentDomain.ProcessExit += OnExit;
    }

    /// <summary>Completes if the process still runs after a signal and the release, because the application handles that signal.</summary>
    public Task Stopped => _stopped.Task;

    /// <summary>Linux drops a signal that process 1 of a container does not handle, so that process has to exit by itself.</summary>
    public static StartGuard ForThisProcess() => new(Environment.ProcessId == 1 ? Environment.Exit : null);

    public static OperationCanceledException Cancellation() =>
        new("This process was told to stop while it started, so it does not keep a seat.");

    /// <summary>Begins the choice of a seat, unless the process is stopping.</summary>
    /// <exception cref="OperationCanceledException">The process is stopping.</exception>
    public KeeperThread Begin(Func<KeeperThread> choose) => UnlessStopping(() => _keeper = choose());

    /// <summary>From now on, the caller releases the seat.</summary>
    /// <inheritdoc cref="Begin" path="/exception"/>
    public KeeperThread HandOver() => UnlessStopping(() =>
    {
        _isHandedOver = true;
        return TakeKeeper()!;
    });

    /// <inheritdoc cref="Begin" path="/exception"/>
    public void ThrowIfStopping() => UnlessStopping(() => Done.Instance);

    public void OnSignal(PosixSignalContext signal)
    {
        if (!TryStop(signal.Cancel))
            return;
        var exitCode = signal.Signal == PosixSignal.SIGINT ? 130 : 143;
        new Thread(() => EndUnlessHandled(signal, exitCode)) { IsBackground = true, Name = "akka.consensus.seat-stop" }.Start();
    }

    /// <summary>Releases the seat, unless it was handed over.</summary>
    public void Dispose()
    {
        TakeKeeper()?.Release(KeeperThread.UrgentReleaseTime);
        Array.ForEach(_signals, signal => signal.Dispose());
        AppDomain.CurrentDomain.ProcessExit -= OnExit;
    }

    // A host that starts its services concurrently throws their failures together.
    private static bool IsCancellation(object failure) =>
        failure is OperationCanceledException || (failure is AggregateException several && several.InnerExceptions.All(IsCancellation));

    private T UnlessStopping<T>(Func<T> act)
    {
        lock (_gate)
        {
            if (!_isStopping)
                return act();
        }

        // An earlier exception could end the process before the release, and as a crash.
        Stopped.Wait();
        throw Cancellation();
    }

    private bool TryStop(bool isHandled)
    {
        lock (_gate)
        {
            // A host that has handled the signal goes on to start and stop gracefully, so it may keep a seat that it has already.
            var isLeftToHost = _isHandedOver || (isHandled && _keeper is { Opened.IsCompleted: true });
            if (_isStopping || isLeftToHost)
                return false;
            _isStopping = true;
        }

        TakeKeeper()?.Release(KeeperThread.UrgentReleaseTime);
        return true;
    }

    private KeeperThread? TakeKeeper() => Interlocked.Exchange(ref _keeper, null);

    private void EndUnlessHandled(PosixSignalContext signal, int exitCode)
    {
        Thread.Sleep(OtherHandlersTime);
        if (!signal.Cancel)
            _exit?.Invoke(exitCode);

        // A host throws the cancellation out of Main. The application may catch it, but otherwise an ordinary stop would end as a crash.
        AppDomain.CurrentDomain.UnhandledException += (_, crash) =>
        {
            if (IsCancellation(crash.ExceptionObject))
                Environment.Exit(exitCode);
        };
        _stopped.TrySetResult();
    }

    private void OnExit(object? sender, EventArgs exit)
    {
        if (TryStop(isHandled: false))
            _stopped.TrySetResult();
    }
}

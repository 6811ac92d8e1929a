using System.Diagnostics;
using System.Runtime.ExceptionServices;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>
/// The one thread on which all processes of a simulation take turns. It is a new one, so that it has neither the context nor the task
/// scheduler of a test framework, and so that its caller can notice that it is blocked.
/// </summary>
internal sealed class SimulationThread
{
    private const int StackBytes = 16 * 1024 * 1024;
    private const int ChecksToBlocked = 20;
    private const int ChecksToEndless = 240;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(250);

    // For the jitter of back-offs, random routers and the ids of actors.
    private static readonly ThreadLocal<Random>? AkkasRandom =
        Internals.Optional(() => (ThreadLocal<Random>)typeof(Util.ThreadLocalRandom).Field("_rng").GetValue(null)!);

    [ThreadStatic]
    private static SimulationThread? _current;

    private readonly TaskCompletionSource<string> _blockedAt = new();
    private string? _escape;
    private long _steps;

    static SimulationThread() => AppDomain.CurrentDomain.FirstChanceException += (_, thrown) =>
    {
        if (thrown.Exception is ThreadInterruptedException)
            _current?._blockedAt.TrySetResult(RuntimeEvents.Where());
    };

    /// <summary>The simulation whose turn the calling thread has; null if there is none.</summary>
    public static SimulationThread? Current => _current;

    public bool IsCurrent => _current == this;

    /// <summary>Null on a runtime whose thread pool is built differently.</summary>
    public PoolWork? Pool { get; private set; }

    /// <summary>Null on a runtime whose timers are built differently.</summary>
    public AkkaTimeouts? Timeouts { get; } = Internals.Optional(() => new AkkaTimeouts());

    /// <summary>Seeds Akka's random numbers on the calling thread.</summary>
    public static void Seed(int seed) => AkkasRandom?.Value = new Random(seed);

    /// <summary>Whether the caller has the turn. If not, that is an escape, and the caller must touch nothing.</summary>
    public bool Admits()
    {
        if (IsCurrent)
            return true;
        Escape($"code ran on another thread, either one that it started or after real I/O{RuntimeEvents.Where()}");
        return false;
    }

    /// <summary>Called after each event.</summary>
    /// <exception cref="NotReplayableException">Code has escaped.</exception>
    public void Stepped()
    {
        Volatile.Write(ref _steps, _steps + 1);
        if (Volatile.Read(ref _escape) is { } reason)
            throw new NotReplayableException(reason);
    }

    /// <summary>Runs the action on the thread, waits for its end, and throws its exception.</summary>
    public void Run(Action action)
    {
        var ended = new TaskCompletionSource<ExceptionDispatchInfo?>();
        var thread =
            new Thread(() => ended.SetResult(TryRun(action)), StackBytes) { IsBackground = true, Name = "akka.consensus.simulation" };
        thread.Start();

        // The caller may be a worker of the pool, which makes up only for one that waits for a task.
        for (var (seen, waiting, busy) = (0L, 0, 0); !ended.Task.Wait(CheckInterval);)
        {
            var steps = Volatile.Read(ref _steps);
            var isStuck = steps > 0 && steps == seen && !Debugger.IsAttached;
            var waits = isStuck && thread.ThreadState.HasFlag(System.Threading.ThreadState.WaitSleepJoin);
            (seen, waiting, busy) = (steps, waits ? waiting + 1 : 0, isStuck ? busy + 1 : 0);
            if (waiting < ChecksToBlocked && busy < ChecksToEndless)
                continue;
            Escape("code blocks the only thread, as Wait, Result, Thread.Sleep and a loop that lets no time pass do");

            // Timers of other tests may be waiting for this step to end.
            if (waits)
                thread.Interrupt();
            var isLocated = waits && _blockedAt.Task.Wait(ChecksToEndless * CheckInterval);
            throw new NotReplayableException(_escape + (isLocated ? _blockedAt.Task.Result : ""));
        }

        ended.Task.Result?.Throw();
    }

    /// <summary>Code has left the simulation's control. The first reason counts.</summary>
    public void Escape(string reason) => Interlocked.CompareExchange(ref _escape, reason, null);

    private ExceptionDispatchInfo? TryRun(Action action)
    {
        try
        {
            RuntimeEvents.Watch(() => RunWithTurn(action));
            return null;
        }
        catch (Exception thrown)
        {
            return ExceptionDispatchInfo.Capture(thrown);
        }
    }

    private void RunWithTurn(Action action)
    {
        Pool = Internals.Optional(() => new PoolWork(this));
        _current = this;
        try
        {
            // The context flows to a thread that the code starts, and this is called there.
            new AsyncLocal<bool>(change => _ = !change.CurrentValue || Admits()).Value = true;
            action();
        }
        finally
        {
            // Neither a queue of timers nor that of the pool may stay held.
            Timeouts?.Disarm();
            _current = null;
            Pool?.Take();
        }
    }
}

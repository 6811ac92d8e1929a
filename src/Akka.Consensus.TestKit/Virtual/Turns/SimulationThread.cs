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

    private Thread? _thread;
    private string? _escape;
    private long _steps;

    public bool IsCurrent => Thread.CurrentThread == _thread;

    /// <summary>Whether the caller runs on this thread. If not, that is an escape, and the caller must touch nothing.</summary>
    public bool Admits()
    {
        if (IsCurrent)
            return true;
        Escape("code ran on another thread, either one that it started or after real I/O");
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
        ExceptionDispatchInfo? failure = null;
        _thread = new Thread(() =>
        {
            try
            {
                // The context flows to a thread that the code starts, and this is called there.
                new AsyncLocal<bool>(change => _ = !change.CurrentValue || Admits()).Value = true;
                EscapeListener.Watch(Escape, action);
            }
            catch (Exception thrown)
            {
                failure = ExceptionDispatchInfo.Capture(thrown);
            }
        }, StackBytes)
        { IsBackground = true, Name = "akka.consensus.simulation" };
        _thread.Start();
        for (var (seen, waiting, busy) = (0L, 0, 0); !_thread.Join(CheckInterval);)
        {
            var steps = Volatile.Read(ref _steps);
            var isStuck = steps > 0 && steps == seen && !Debugger.IsAttached;
            var waits = isStuck && _thread.ThreadState.HasFlag(System.Threading.ThreadState.WaitSleepJoin);
            (seen, waiting, busy) = (steps, waits ? waiting + 1 : 0, isStuck ? busy + 1 : 0);
            if (waiting < ChecksToBlocked && busy < ChecksToEndless)
                continue;
            Escape("code blocks the only thread, as Wait, Result, Thread.Sleep and a loop that awaits nothing do");
            throw new NotReplayableException(_escape!);
        }

        failure?.Throw();
    }

    private void Escape(string reason) => Interlocked.CompareExchange(ref _escape, reason, null);
}

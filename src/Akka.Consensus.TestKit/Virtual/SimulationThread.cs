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

    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(250);

    private Thread? _thread;
    private string? _escape;
    private long _steps;

    /// <summary>Whether the caller runs on this thread. If not, that is an escape, and the caller must touch nothing.</summary>
    public bool Admits()
    {
        if (Thread.CurrentThread == _thread)
            return true;
        Escape("another thread has called into the simulation, after real I/O for example");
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
                EscapeListener.Watch(Escape, action);
            }
            catch (Exception thrown)
            {
                failure = ExceptionDispatchInfo.Capture(thrown);
            }
        }, StackBytes)
        { IsBackground = true, Name = "akka.consensus.simulation" };
        _thread.Start();
        for (var (seen, idle) = (0L, 0); !_thread.Join(CheckInterval);)
        {
            var steps = Volatile.Read(ref _steps);
            var isWaiting = steps > 0 && steps == seen && _thread.ThreadState.HasFlag(System.Threading.ThreadState.WaitSleepJoin);
            (seen, idle) = (steps, isWaiting && !Debugger.IsAttached ? idle + 1 : 0);
            if (idle < ChecksToBlocked)
                continue;
            Escape("code blocks the only thread, as Wait, Result and Thread.Sleep do: await instead");
            throw new NotReplayableException(_escape!);
        }

        failure?.Throw();
    }

    private void Escape(string reason) => Interlocked.CompareExchange(ref _escape, reason, null);
}

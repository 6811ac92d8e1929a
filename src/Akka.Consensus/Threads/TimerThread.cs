using System.Diagnostics;

namespace Akka.Consensus.Threads;

/// <summary>
/// Runs actions at their due time, on one dedicated thread that blocks in between. Unlike a .NET timer it needs no free thread of the .NET
/// thread pool, and unlike a timer wheel it does not wake up at every tick. Actions must be short, because they delay all others.
/// Thread-safe.
/// </summary>
/// <param name="name">The thread's name in a debugger.</param>
/// <param name="failed">Receives the exceptions that actions throw. The other actions still run.</param>
internal sealed class TimerThread(string name, Action<Exception> failed)
{
    private const int FirstSweep = 1024;

    // Monitor.Wait does not accept much longer timeouts.
    private static readonly TimeSpan LongestWait = TimeSpan.FromHours(1);

    private readonly object _gate = new();
    private readonly PriorityQueue<Entry, (long Due, long Number)> _entries = new();
    private int _sweepAt = FirstSweep;
    private long _number;
    private long _wakesAt = long.MaxValue;
    private bool _isStarted;
    private bool _isOver;

    /// <summary>The time on a monotonic clock.</summary>
    public static TimeSpan Now => Stopwatch.GetElapsedTime(0, Stopwatch.GetTimestamp());

    /// <summary>Schedules an action. Does nothing after <see cref="Stop"/>.</summary>
    /// <param name="delay">The delay from now.</param>
    /// <param name="action">The action to run.</param>
    /// <param name="interval">The time between two runs; zero to run once.</param>
    /// <param name="isCancelled">Returns whether the action is cancelled; null if it cannot be cancelled.</param>
    /// <param name="isOnBeat">Whether repeated runs move onto the <see cref="Beat"/>, for which they may come early.</param>
    /// <returns>Whether the action was scheduled: false after <see cref="Stop"/>.</returns>
    public bool Set(TimeSpan delay, Action action, TimeSpan interval = default, Func<bool>? isCancelled = null, bool isOnBeat = false) =>
        Add(new Entry(action, interval, isCancelled, isOnBeat), delay);

    /// <summary>Ends the thread, without waiting for a running action.</summary>
    /// <returns>The actions that have not run.</returns>
    public IReadOnlyList<Action> Stop()
    {
        lock (_gate)
        {
            _isOver = true;
            var left = _entries.UnorderedItems.Where(e => !e.Element.IsCancelled).Select(e => e.Element.Action).ToList();
            _entries.Clear();
            Monitor.Pulse(_gate);
            return left;
        }
    }

    private bool Add(Entry entry, TimeSpan delay)
    {
        var now = Now.Ticks;
        var due = delay.Ticks < long.MaxValue - now ? now + delay.Ticks : long.MaxValue;
        lock (_gate)
        {
            if (_isOver)
                return false;
            if (_entries.Count >= _sweepAt)
                Sweep();
            _entries.Enqueue(entry, (due, _number++));
            if (!_isStarted)
            {
                _isStarted = true;
                new Thread(Run) { IsBackground = true, Name = name }.UnsafeStart();
            }
            else if (due < _wakesAt)
            {
                Monitor.Pulse(_gate);
            }

            return true;
        }
    }

    /// <summary>Drops cancelled actions: an actor with a receive timeout cancels one for each message.</summary>
    private void Sweep()
    {
        var kept = _entries.UnorderedItems.Where(e => !e.Element.IsCancelled).ToList();
        _entries.Clear();
        _entries.EnqueueRange(kept);
        _sweepAt = Math.Max(FirstSweep, 2 * kept.Count);
    }

    private void Run()
    {
        while (Next() is { } entry)
        {
            if (entry.IsCancelled)
                continue;
            try
            {
                entry.Action();
            }
            catch (Exception failure)
            {
                // Not repeated: an action that failed once would probably fail every time.
                failed(failure);
                continue;
            }

            // Counted from now, not from the due time: runs missed during a pause of the process are not made up for.
            if (entry.Interval > TimeSpan.Zero)
                Add(entry, entry.IsOnBeat ? Beat.Until(entry.Interval) : entry.Interval);
        }
    }

    private Entry? Next()
    {
        lock (_gate)
        {
            while (!_isOver)
            {
                _wakesAt = _entries.TryPeek(out _, out var priority) ? priority.Due : long.MaxValue;
                var left = _wakesAt - Now.Ticks;
                if (left <= 0)
                {
                    _wakesAt = 0;
                    return _entries.Dequeue();
                }

                // Rounded up: waking up a fraction of a millisecond early would cost another wait.
                Monitor.Wait(_gate, left >= LongestWait.Ticks
                    ? LongestWait : TimeSpan.FromMilliseconds(Math.Ceiling(left / (double)TimeSpan.TicksPerMillisecond)));
            }

            return null;
        }
    }

    private sealed record Entry(Action Action, TimeSpan Interval, Func<bool>? Cancelled, bool IsOnBeat)
    {
        public bool IsCancelled => Cancelled?.Invoke() == true;
    }
}

using Akka.Consensus.Simulation;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>
/// Skips the time in which the processes only wait for their timers. Their clocks jump to the next timer, and the clock of the protocols
/// does not, so that a month costs no heartbeats. Times are microseconds.
/// </summary>
/// <remarks>
/// A jump during a call would look like a group that takes hours to answer. So the clocks jump only if no step of a process is due, each
/// call has its answer, and the last fault had time for its sessions to expire and its work to move.
/// </remarks>
internal sealed class IdleTime(SimulationRun run)
{
    private const long TimeToAnswer = 100 * Schedule.Millisecond;
    private const long TimeToSettle = 30 * Schedule.Second;

    // By the time on the processes' clocks, and then in the order in which they were set.
    private readonly PriorityQueue<PendingTimer, (long Due, long Number)> _timers = new();
    private readonly Queue<(Life Life, Task Result)> _calls = [];
    private long _count;
    private long _busyUntil;
    private long _end;
    private long? _alarm;

    /// <summary>All time that was skipped so far.</summary>
    public long Skipped { get; private set; }

    /// <summary>How often the clocks have jumped.</summary>
    public int Jumps { get; private set; }

    /// <summary>The time since the start of the run, including what was skipped.</summary>
    public long Now => run.Now + Skipped;

    private bool AwaitsAnswer => _calls.Any(call => !call.Result.IsCompleted && call.Life is { IsOver: false, Process.IsPaused: false });

    /// <summary>Something happens after a delay, so nothing is skipped until then.</summary>
    public void Expect(long delay) => _busyUntil = Math.Max(_busyUntil, run.Now + delay + 1);

    /// <summary>A process has called the group.</summary>
    /// <param name="life">The caller.</param>
    /// <param name="result">Null for a call that may wait for days, as for a lock or a change.</param>
    public void ExpectAnswer(Life life, Task? result)
    {
        Expect(TimeToAnswer);
        while (_calls.TryPeek(out var first) && (first.Result.IsCompleted || first.Life.IsOver))
            _calls.Dequeue();
        if (result is not null)
            _calls.Enqueue((life, result));
    }

    /// <summary>A fault has begun or ended, or a process has started.</summary>
    public void ExpectRecovery() => Expect(3 * VirtualTime.Microseconds(run.Settings.Consensus.Client.SessionTimeToLive) + TimeToSettle);

    /// <summary>Registers a timer, which fires early if time is skipped.</summary>
    /// <returns>What the caller must schedule for the case that none is.</returns>
    public Action Add(long delay, Life life, Action action, Func<bool> isCancelled)
    {
        var timer = new PendingTimer(life, action, isCancelled);
        DropEnded();
        _timers.Enqueue(timer, (Now + delay, _count++));
        return () => Fire(timer);
    }

    /// <summary>Skips idle time until <see cref="Now"/> has reached a value.</summary>
    public void SkipUntil(long end)
    {
        _end = Math.Max(_end, end);
        Wake();
    }

    private void Wake()
    {
        DropEnded();
        while (_timers.TryPeek(out var timer, out var first) && first.Due <= Now)
        {
            _timers.Dequeue();
            timer.Life.Enqueue(() => Fire(timer));
            DropEnded();
        }

        var next = _timers.TryPeek(out _, out var later) ? later.Due : long.MaxValue;
        if (run.Now >= _busyUntil && AwaitsAnswer)
            Expect(TimeToAnswer);
        if (Now < _end && run.Now >= _busyUntil)
        {
            run.Timeline.Skipped = Skipped += Math.Min(next, _end) - Now;
            Jumps++;
            run.Check();
            WakeAfter(0);
        }
        else if (Now < _end)
        {
            WakeAfter(Math.Min(Math.Min(next, _end) - Now, _busyUntil - run.Now));
        }
        else if (next - Now < VirtualTime.Microseconds(VirtualTime.Never))
        {
            // A timer that was set before a jump is due sooner than its own event.
            WakeAfter(next - Now);
        }
    }

    private void WakeAfter(long delay)
    {
        var at = run.Now + delay;
        if (_alarm <= at)
            return;
        _alarm = at;
        run.World.Schedule.At(at, () =>
        {
            if (_alarm != at)
                return;
            _alarm = null;
            Wake();
        });
    }

    private void Fire(PendingTimer timer)
    {
        if (timer.HasEnded)
            return;
        Expect(0);
        timer.Fire();
    }

    private void DropEnded()
    {
        while (_timers.TryPeek(out var first, out _) && first.HasEnded)
            _timers.Dequeue();
    }

    private sealed class PendingTimer(Life life, Action action, Func<bool> isCancelled)
    {
        private bool _hasFired;

        public Life Life => life;

        public bool HasEnded => _hasFired || life.IsOver || isCancelled();

        public void Fire()
        {
            _hasFired = true;
            action();
        }
    }
}

using System.Collections;
using System.Reflection;

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>Moves the timeouts of <c>Ask</c> and <c>GracefulStop</c> into virtual time. Akka starts real timers for them.</summary>
/// <remarks>
/// The runtime reports a timer just before it is in its queue, where it can be found. Until <see cref="Disarm"/>, this keeps that queue's
/// lock, so that a short timeout cannot fire on a busy machine.
/// </remarks>
internal sealed class AkkaTimeouts
{
    // Two threads that keep locks could each wait for the other's queue.
    private static readonly Lock OneAtATime = new();

    private readonly MethodInfo _timersOf = Internals.Threading("TimerQueue").Method("GetTimersForDebugger");
    private readonly MethodInfo _fire = Internals.Threading("TimerQueueTimer").Method("Fire");
    private readonly FieldInfo _dueTime = Internals.Threading("TimerQueueTimer").Field("_dueTime");
    private readonly List<(object Timers, Lock Lock)> _queues;
    private readonly Queue<(long Id, object Timers, Lock Lock, bool IsKept)> _started = new();

    public AkkaTimeouts()
    {
        var type = Internals.Threading("TimerQueue");
        var queues = (object[])type.Property("Instances").GetValue(null)!;
        _queues = [.. queues.Select(queue => (queue, (Lock)type.Property("SharedLock").GetValue(queue)!))];
    }

    /// <summary>The timeouts that the simulation must schedule.</summary>
    public Queue<(TimeSpan Delay, Action Fire)> Disarmed { get; } = new();

    /// <summary>The calling thread is starting the timer with this hash code.</summary>
    public void Starting(long id)
    {
        foreach (var (timers, guard) in _queues.Where(queue => queue.Lock.IsHeldByCurrentThread))
        {
            var isKept = OneAtATime.TryEnter();
            if (isKept)
                guard.Enter();
            _started.Enqueue((id, timers, guard, isKept));
        }
    }

    /// <summary>Stops the real timers that the calling thread has started.</summary>
    public void Disarm()
    {
        while (_started.TryDequeue(out var started))
        {
            lock (started.Lock)
            {
                var timers = ((IEnumerable)_timersOf.Invoke(started.Timers, null)!).Cast<ITimer>();
                if (timers.FirstOrDefault(timer => timer.GetHashCode() == started.Id) is { } found)
                {
                    Disarmed.Enqueue((TimeSpan.FromMilliseconds((uint)_dueTime.GetValue(found)!), () => _fire.Invoke(found, [false])));
                    found.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
                }
            }

            if (!started.IsKept)
                continue;
            started.Lock.Exit();
            OneAtATime.Exit();
        }
    }
}

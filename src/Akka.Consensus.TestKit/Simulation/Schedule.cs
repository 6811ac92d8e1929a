namespace Akka.Consensus.Simulation;

/// <summary>A scheduled event as an object, for events so frequent that closures would be too expensive.</summary>
internal abstract class ScheduledEvent
{
    public abstract void Happen();
}

/// <summary>
/// Virtual time, in microseconds, and the event queue. Events that are due at the same time run in the order they were scheduled.
/// </summary>
internal class Schedule
{
    public const long Millisecond = 1_000;
    public const long Second = 1_000_000;

    // Time and order share one number: 2^39 microseconds are six days, and a run that schedules 2^24 events is considered endless.
    private const int SequenceBits = 24;

    private readonly PriorityQueue<object, long> _due = new(1024);
    private long _sequence;
    private long _glances;
    private long _happened;

    public long Now { get; protected set; }

    /// <summary>The number of steps so far: message deliveries, ticks, completed writes, faults and application actions.</summary>
    public long Steps => _happened - _glances;

    public void After(long delay, Action action) => At(Now + delay, action);

    public void At(long time, Action action) => Add(time, action);

    public void At(long time, ScheduledEvent scheduled) => Add(time, scheduled);

    /// <summary>Like <see cref="After"/>, for actions that only observe. They do not count as steps of the run.</summary>
    public void Poll(long delay, Action look) => After(delay, () =>
    {
        _glances++;
        look();
    });

    /// <summary>Runs the next event, if it is due before the end.</summary>
    public bool Step(long end)
    {
        if (!_due.TryPeek(out var next, out var key) || key >> SequenceBits >= end)
        {
            Now = Math.Max(Now, end);
            return false;
        }

        _due.Dequeue();
        Now = key >> SequenceBits;
        _happened++;
        if (next is ScheduledEvent scheduled)
            scheduled.Happen();
        else
            ((Action)next).Invoke();
        return true;
    }

    /// <summary>Schedules a <see cref="ScheduledEvent"/> or an <see cref="Action"/>.</summary>
    protected virtual void Add(long time, object what)
    {
        if (_sequence >> SequenceBits > 0)
            throw new ViolationException("endless", $"{_sequence} things have happened or are due, and the run has not ended");
        _due.Enqueue(what, (Math.Max(time, Now) << SequenceBits) | _sequence++);
    }
}

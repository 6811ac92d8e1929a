using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Locks;

/// <summary>
/// The latest events of all locks and sessions, as this node has applied them. They are not part of a snapshot: a node remembers only what
/// it has applied since its start, and tells since when. Not thread-safe.
/// </summary>
/// <param name="capacity">The largest number of events.</param>
/// <param name="mostBytes">How many bytes of memory the events may take, approximately. The newest event is always kept.</param>
internal sealed class History(int capacity, long mostBytes = History.StandardBytes)
{
    private const int FirstSize = 256;

    // A ring buffer, in log order. The oldest event is at _first.
    private (LockEvent Event, TimeSpan Time)[] _events = [];

    // For each request that was granted or withdrawn, the number of the first event that says so. The oldest event has _forgotten.
    private readonly Dictionary<RequestId, long> _decisions = [];
    private long _forgotten;
    private int _first;
    private int _count;

    /// <summary>
    /// Enough for the largest number of events with names and texts of usual length. If they are longer, fewer events are kept.
    /// </summary>
    public const long StandardBytes = 32 * 1024 * 1024;

    /// <summary>Stands for the time of an entry that was chosen before this node applied it, as after a start.</summary>
    public static TimeSpan NoTime => TimeSpan.MinValue;

    /// <summary>How many bytes of memory the events take, approximately.</summary>
    public long Bytes { get; private set; }

    /// <summary>The history contains every event after this position.</summary>
    public EventPosition Since { get; private set; }

    /// <summary>The position of the newest event; <see cref="Since"/> if there is none.</summary>
    public EventPosition Newest => _count == 0 ? Since : At(_count - 1).Position;

    /// <summary>Adds an event, and drops the oldest ones if there are too many.</summary>
    public void Add(in LockEvent happened, TimeSpan time = default)
    {
        Bytes += LockFootprint.Of(happened);
        while (_count == capacity || (_count > 0 && Bytes > mostBytes))
            ForgetOldest();
        if (_count == _events.Length)
            Grow();
        if (IsDecision(happened))
            _decisions.TryAdd(happened.Owner, _forgotten + _count);
        SlotAt(_count++) = (happened, time);
    }

    /// <summary>Removes all events, because the state machine restarts from a snapshot.</summary>
    public void Restart(LogIndex at)
    {
        (_events, _first, _count, Bytes) = ([], 0, 0, 0);
        _decisions.Clear();
        Since = EventPosition.After(at);
    }

    /// <summary>
    /// The event that granted a request, for the first of its locks, or withdrew it; null if the history contains neither.
    /// </summary>
    public LockEvent? DecisionOn(RequestId request) =>
        _decisions.TryGetValue(request, out var number) ? At((int)(number - _forgotten)) : null;

    /// <summary>The events after a position. The cost depends on how many are read, not on how many there are.</summary>
    public IEnumerable<LockEvent> After(EventPosition after)
    {
        for (var i = CountUpTo(after); i < _count; i++)
            yield return At(i);
    }

    /// <summary>When an event in the history was applied, on this node's clock; null if that was long after it happened.</summary>
    public TimeSpan? TimeOf(in LockEvent happened) =>
        SlotAt(CountUpTo(happened.Position) - 1).Time is var time && time != NoTime ? time : null;

    private static bool IsDecision(in LockEvent happened) => happened.Kind is LockEventKind.Granted or LockEventKind.Cancelled;

    private void ForgetOldest()
    {
        ref var oldest = ref At(0);
        Since = oldest.Position;
        Bytes -= LockFootprint.Of(oldest);
        if (IsDecision(oldest) && _decisions.TryGetValue(oldest.Owner, out var number) && number == _forgotten)
            _decisions.Remove(oldest.Owner);
        _forgotten++;
        oldest = default;
        _first = (_first + 1) % _events.Length;
        _count--;
    }

    private int CountUpTo(EventPosition place)
    {
        var (low, high) = (0, _count);
        while (low < high)
        {
            var middle = low + (high - low) / 2;
            if (At(middle).Position > place)
                high = middle;
            else
                low = middle + 1;
        }

        return low;
    }

    private ref LockEvent At(int place) => ref SlotAt(place).Event;

    private ref (LockEvent Event, TimeSpan Time) SlotAt(int place) => ref _events[(_first + place) % _events.Length];

    private void Grow()
    {
        var larger = new (LockEvent, TimeSpan)[Math.Min(capacity, Math.Max(FirstSize, _events.Length * 2))];
        for (var i = 0; i < _count; i++)
            larger[i] = SlotAt(i);
        (_events, _first) = (larger, 0);
    }
}

namespace Akka.Consensus.Core.AtomicCommit.Backpressure;

/// <summary>The calls of one process that share a limit, and what their attempts have shown about it. Not thread-safe.</summary>
/// <param name="key">Identifies it.</param>
/// <param name="slots">The limit on its attempts while all is well.</param>
internal sealed class Lane(Lane.Id key, int slots)
{
    // An outage ends when one attempt succeeds. With two, one broken participant does not hide that.
    private const int MinWindow = 2;

    // The present limit on the attempts.
    private double _window = slots;

    // Moving averages: of an attempt's duration, and of the time from one finished attempt to the next. Zero until one has finished.
    private TimeSpan _duration;
    private TimeSpan _pace;
    private (long Ticket, TimeSpan At)? _lastSuccess;

    public enum Scope
    {
        Participant,

        /// <summary>The entities of one type, or the children of one actor. They mostly share a journal, and fail together.</summary>
        Family,
        Process,
    }

    public readonly record struct Id(Scope Scope, string Name);

    public Id Key => key;

    public int Slots => slots;

    /// <summary>The calls that wait for this lane, oldest first.</summary>
    public SortedSet<Ticket> Queue { get; } = new(Ticket.ByAge);

    /// <summary>All calls that have this lane, wherever they wait, and those that run.</summary>
    public int Calls { get; set; }

    /// <summary>The slots in use, also by calls that wait for a later lane.</summary>
    public int Taken { get; set; }

    /// <summary>The attempts in progress, also those that have given up their slots.</summary>
    public int Running { get; set; }

    /// <summary>Until when the lane counts as overloaded, because a call has had too little time.</summary>
    public TimeSpan OverloadedUntil { get; set; } = TimeSpan.MinValue;

    /// <summary>Null unless the participant must respond to a probe before the next attempt.</summary>
    public Suspicion? Suspicion { get; set; }

    public bool HasRoom => Taken + 1 <= _window;

    /// <summary>The expected time until a call with so many waiting ones before it has its outcome.</summary>
    /// <param name="ahead">The calls before it.</param>
    /// <param name="shortestAttempt">What to allow for the attempt itself, at least. The average may be from better times.</param>
    public TimeSpan TimeFor(int ahead, TimeSpan shortestAttempt) =>
        (_duration > shortestAttempt ? _duration : shortestAttempt) + (ahead * _pace);

    /// <summary>Whether an attempt that began before this one has just finished, so that this one's turn will come.</summary>
    public bool IsAdvancingTowards(Ticket ticket, TimeSpan since) =>
        _lastSuccess is var (number, at) && number < ticket.Number && at > since;

    /// <summary>
    /// An attempt has had a result. As in TCP, the window opens quickly while attempts are quick, and otherwise by one for each round. So
    /// it stays open while some participants are down, but the backlog of an outage does not arrive all at once.
    /// </summary>
    /// <param name="now">The time.</param>
    /// <param name="ticket">The attempt.</param>
    /// <param name="quick">An attempt that is shorter than this has caused hardly any repeat.</param>
    public void Succeeded(TimeSpan now, Ticket ticket, TimeSpan quick)
    {
        var duration = now - ticket.AdmittedAt!.Value;
        var growth = duration < quick && duration < ticket.Timeout / 4 ? 2 : 1 / _window;
        if (duration > ticket.Timeout / 2)
            growth /= 8; // with more attempts at a time, some may run out of time
        _window = Math.Clamp(_window + growth, slots / 8, slots);
        _lastSuccess = (ticket.Number, now);
    }

    /// <summary>By Little's law, attempts finish at intervals of their duration divided by their number.</summary>
    public void Measure(TimeSpan duration, int concurrency)
    {
        var weight = _duration == TimeSpan.Zero ? 1 : 0.125;
        _duration += weight * (duration - _duration);
        _pace += weight * ((duration / concurrency) - _pace);
    }

    /// <summary>An attempt has had no result. If no other one has had any meanwhile, its place is not filled again.</summary>
    public void Failed(Ticket ticket)
    {
        var isOutage = _lastSuccess is not var (_, at) || at <= ticket.AdmittedAt;

        // The process keeps a part of its slots, because other families may be well.
        var floor = Math.Min(slots, Math.Max(MinWindow, key.Scope == Scope.Process ? slots / 4 : 0));
        _window = Math.Max(floor, (isOutage ? Math.Min(_window, Running) : _window) - 1);
    }
}

/// <summary>The back-off of a participant that has missed a vote.</summary>
internal sealed class Suspicion(TimeSpan since)
{
    /// <summary>When the next probe may begin, or the running one has begun.</summary>
    public TimeSpan ProbeAt { get; set; } = since;

    public bool IsProbing { get; set; }

    public int Unanswered { get; set; }
}

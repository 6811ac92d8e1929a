namespace Akka.Consensus.Core.AtomicCommit.Backpressure;

/// <summary>The calls of one process that share a limit, and what their attempts have shown about it. Not thread-safe.</summary>
/// <param name="key">Identifies it.</param>
/// <param name="slots">The limit on its attempts while all is well.</param>
/// <param name="quick">An attempt that is shorter than this has caused hardly any repeat.</param>
internal sealed class CallQueue(CallQueue.Id key, int slots, TimeSpan quick)
{
    // An outage ends when one attempt succeeds. With two, one broken participant does not hide that.
    private const int OutageWindow = 2;

    // The present limit on the attempts.
    private double _window = slots;

    // Moving averages: of an attempt's duration, and of the time from one finished attempt to the next. Zero until one has finished.
    private TimeSpan _duration;
    private TimeSpan _pace;
    private (long Ticket, TimeSpan At)? _lastSuccess;
    private TimeSpan _quickAt = TimeSpan.MinValue;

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

    /// <summary>The calls that wait for this queue, oldest first.</summary>
    public SortedSet<Ticket> Tickets { get; } = new(Ticket.ByAge);

    /// <summary>All calls that have this queue, wherever they wait, and those that run.</summary>
    public int Calls { get; set; }

    /// <summary>The slots in use, also by calls that wait for a later queue.</summary>
    public int Taken { get; set; }

    /// <summary>The attempts in progress, also those that have given up their slots.</summary>
    public int Running { get; set; }

    /// <summary>Until when the queue counts as overloaded, because a call has had too little time.</summary>
    public TimeSpan OverloadedUntil { get; set; } = TimeSpan.MinValue;

    /// <summary>Null unless the participant must respond to a probe before the next attempt.</summary>
    public Suspicion? Suspicion { get; set; }

    /// <summary>When a family may next be checked for an outage; null while a check runs.</summary>
    public TimeSpan? CheckAt { get; set; } = TimeSpan.MinValue;

    public bool HasRoom => Taken + 1 <= _window;

    /// <summary>The name of a participant's family. An entity's id may itself have a slash, and an actor's address has two.</summary>
    public static string FamilyOf(string participant)
    {
        var end = participant.Contains("://", StringComparison.Ordinal) ? participant.LastIndexOf('/') : participant.IndexOf('/');
        return participant[..Math.Max(0, end)];
    }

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
    public void Succeeded(TimeSpan now, Ticket ticket)
    {
        var duration = now - ticket.AdmittedAt!.Value;
        var growth = 1 / _window;
        if (IsQuick(duration, ticket))
            (growth, _quickAt) = (2, now);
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

    /// <summary>An attempt has had no result. If the others are quick, its own participants are at fault, and not the load.</summary>
    public void Failed(Ticket ticket)
    {
        if (!IsQuick(_duration, ticket) && _window - 1 >= Math.Max(1, slots / 8))
            _window--;
    }

    /// <summary>Whether nothing shows that the queue has worked since this time, and it does not count as down yet.</summary>
    public bool MayHaveFailedSince(TimeSpan time) => _quickAt <= time && _window > OutageWindow;

    /// <summary>Almost no attempt begins until one has succeeded.</summary>
    public void Close() => _window = Math.Min(_window, OutageWindow);

    private bool IsQuick(TimeSpan duration, Ticket ticket) => duration < quick && duration < ticket.Timeout / 4;
}

/// <summary>The back-off of a participant that has missed a vote.</summary>
internal sealed class Suspicion(TimeSpan since)
{
    /// <summary>When the next probe may begin, or the running one has begun.</summary>
    public TimeSpan ProbeAt { get; set; } = since;

    public bool IsProbing { get; set; }

    public int Unanswered { get; set; }
}

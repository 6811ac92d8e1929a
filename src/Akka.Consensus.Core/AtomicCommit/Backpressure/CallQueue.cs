using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit.Backpressure;

/// <summary>The calls of one process that share a limit, and what their attempts have shown about it. Not thread-safe.</summary>
/// <param name="key">What they have in common.</param>
/// <param name="slots">The limit on their attempts while all is well.</param>
/// <param name="settings">Timeouts and limits.</param>
internal sealed class CallQueue(CallQueue.Id key, int slots, CommitSettings settings)
{
    // How much of the predicted time a call must have left. Under overload there are enough calls, so those with little reserve go.
    private const double ArrivalMargin = 1.5;
    private const double QueueMargin = 1.25;

    // Before any call has run out of time, the prediction may rest on a cold start.
    private const double DoubtMargin = 0.5;

    // An outage ends when one attempt succeeds. With two, one broken participant does not hide that.
    private const int OutageWindow = 2;

    // The present limit on the attempts.
    private double _window = slots;

    // Moving averages: of an attempt's duration, and of the time from one finished attempt to the next. Zero until one has finished.
    private TimeSpan _duration;
    private TimeSpan _pace;
    private (long Ticket, TimeSpan At)? _lastSuccess;
    private TimeSpan _overloadedUntil = TimeSpan.MinValue;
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

    public string? Participant => key.Scope == Scope.Participant ? key.Name : null;

    /// <summary>The calls that wait for this queue, oldest first.</summary>
    public SortedSet<Ticket> Tickets { get; } = new(Ticket.ByAge);

    /// <summary>All calls that have this queue, wherever they wait, and those that run.</summary>
    public int Calls { get; set; }

    /// <summary>The slots in use, also by calls that wait for a later queue.</summary>
    public int Taken { get; set; }

    /// <summary>The attempts in progress, also those that have given up their slots.</summary>
    public int Running { get; set; }

    /// <summary>Null unless the participant must respond to a probe before the next attempt.</summary>
    public Suspicion? Suspicion { get; set; }

    /// <summary>When a family may next be checked for an outage; null while a check runs.</summary>
    public TimeSpan? CheckAt { get; set; } = TimeSpan.MinValue;

    public bool HasRoom => Taken + 1 <= _window;

    public bool IsFull => Participant is not null && Tickets.Count >= settings.MaxWaitingCalls;

    /// <summary>The name of a participant's family. An entity's id may itself have a slash, and an actor's address has two.</summary>
    public static string FamilyOf(string participant)
    {
        var end = participant.Contains("://", StringComparison.Ordinal) ? participant.LastIndexOf('/') : participant.IndexOf('/');
        return participant[..Math.Max(0, end)];
    }

    /// <summary>Whether a call has recently had too little time.</summary>
    public bool IsOverloaded(TimeSpan now) => now < _overloadedUntil;

    /// <summary>For a call that joins the end. Nothing is predicted until the queue is overloaded, or has stood for seconds.</summary>
    public bool WouldWaitTooLong(TimeSpan now, Ticket ticket)
    {
        var isLast = Tickets.Max is not { } youngest || Ticket.ByAge.Compare(youngest, ticket) < 0;
        var isStanding = now - Tickets.Min?.EnteredAt >= settings.SlotLifetime;
        return isLast && IsHopeless(now, ticket, Tickets.Count, IsOverloaded(now) ? ArrivalMargin : isStanding ? DoubtMargin : 0);
    }

    /// <summary>For a call whose turn has come.</summary>
    public bool HasWaitedTooLong(TimeSpan now, Ticket ticket) => ticket.Awaited is not null && IsHopeless(now, ticket, 0, QueueMargin);

    /// <summary>The first call that lacks time shows that others are waiting in vain too.</summary>
    /// <returns>Those others.</returns>
    public IReadOnlyList<Ticket> MarkOverloaded(TimeSpan now)
    {
        var wasOverloaded = IsOverloaded(now);
        _overloadedUntil = now + settings.SlotLifetime;
        if (wasOverloaded)
            return [];
        List<Ticket> hopeless = [];
        foreach (var (position, ticket) in Tickets.Index())
        {
            if (IsHopeless(now, ticket, ahead: position - hopeless.Count, QueueMargin))
                hopeless.Add(ticket);
        }

        return hopeless;
    }

    /// <summary>Whether the participant has just finished an earlier attempt, so that this one's turn will come.</summary>
    public bool IsAdvancingTowards(Ticket ticket, TimeSpan since) =>
        Participant is not null && _lastSuccess is var (number, at) && number < ticket.Number && at > since;

    /// <summary>
    /// An attempt has had a result. As in TCP, the window opens quickly while attempts are quick, and otherwise by one for each round. So
    /// the backlog of an outage does not arrive all together.
    /// </summary>
    public void Succeeded(TimeSpan now, Ticket ticket, int concurrency)
    {
        var duration = now - ticket.AdmittedAt!.Value;
        var growth = 1 / _window;
        if (IsQuick(duration, ticket))
            (growth, _quickAt) = (2, now);
        if (duration > ticket.Timeout / 2)
            growth /= 8; // with more attempts at a time, some may run out of time
        (_window, _lastSuccess) = (Math.Clamp(_window + growth, slots / 8, slots), (ticket.Number, now));
        if (ticket.Held == 0)
            return; // it was stuck, so its duration predicts nothing

        // By Little's law, attempts finish at intervals of their duration divided by their number.
        var weight = _duration == TimeSpan.Zero ? 1 : 0.125;
        _duration += weight * (duration - _duration);
        _pace += weight * ((duration / Math.Max(concurrency, Running)) - _pace);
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

    /// <summary>One probe stands for all calls that wait for a suspected participant.</summary>
    public void ProbeIfDue(TimeSpan now, Effects effects)
    {
        if (Suspicion is not { IsProbing: false } suspicion || Calls == Running || now < suspicion.ProbeAt)
            return;
        Suspicion = suspicion with { IsProbing = true, ProbeAt = now };
        effects.Tell(new ProbeDue(key.Name,
            ExponentialBackoff.After(2 * suspicion.Unanswered, settings.MinQuestionTime, settings.MaxLookupTime)));
    }

    public bool HasUnusedSuspicion(TimeSpan now) =>
        Calls == 0 && Suspicion is { IsProbing: false } && now - Suspicion.ProbeAt > settings.FaultProbeInterval;

    public string DescribeLimit() => $"{settings.MaxWaitingCalls} calls of this process are waiting for {key.Name}" + (Suspicion is null
        ? ". Try again later, or raise akka.consensus.transactions.max-waiting."
        : ", which does not respond. Try again later.");

    public string DescribeOverload() => "The call cannot finish within its timeout, because this process has too many "
        + $"calls{(key.Name.Length == 0 ? "" : $" for {key.Name}")} in progress. Try again later.";

    /// <summary>
    /// Whether a call would end too late behind so many others. An attempt that runs out of time costs more than a commit, and the oldest
    /// call of a long queue always has the least time. So without a reserve, an overload would never end.
    /// </summary>
    private bool IsHopeless(TimeSpan now, Ticket ticket, int ahead, double margin)
    {
        var reserve = ticket.Timeout / 4 < settings.MaxAnswerDelay ? ticket.Timeout / 4 : settings.MaxAnswerDelay;
        return margin * ((_duration > reserve ? _duration : reserve) + (ahead * _pace)) > ticket.Deadline - now;
    }

    // Such an attempt has caused hardly any repeat.
    private bool IsQuick(TimeSpan duration, Ticket ticket) => duration < settings.ResponseTimeout && duration < ticket.Timeout / 4;
}

/// <summary>The back-off of a participant that has missed a vote.</summary>
/// <param name="ProbeAt">When the next probe may begin, or the running one has begun.</param>
/// <param name="IsProbing">Whether a probe runs.</param>
/// <param name="Unanswered">The number of probes in a row that it has missed.</param>
internal sealed record Suspicion(TimeSpan ProbeAt, bool IsProbing = false, int Unanswered = 0);

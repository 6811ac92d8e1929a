using System.Collections.Immutable;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit.Backpressure;

/// <summary>
/// Decides when each call of one process may begin an attempt. Until then the call sends nothing and holds no key. So a stall, a peak or
/// a broken participant causes less work, not more. Not thread-safe.
/// </summary>
/// <remarks>
/// A call needs a slot in each of its <see cref="CallQueue"/>s, and waits in one at a time. It also waits while a participant is under
/// suspicion after a missed vote: one probe then stands for all its calls. A call that cannot finish in its time is refused, if possible
/// on arrival. That needs a prediction, which a cold start can spoil. So it begins only when a call has run out of time, or has waited for
/// seconds. Nothing here can falsify an outcome, because a refusal says only that this attempt has not run.
/// </remarks>
internal class Admission(CommitSettings settings)
{
    // How much of the predicted time a call must have left. Under overload there are enough calls, so those with little reserve go.
    private const double ArrivalMargin = 1.5;
    private const double QueueMargin = 1.25;

    // Before any call has run out of time, the benefit of the doubt goes to the call.
    private const double DoubtMargin = 0.5;

    private readonly Dictionary<CallQueue.Id, CallQueue> _queues = [];
    private readonly HashSet<CallQueue> _suspected = [];
    private readonly SortedSet<Ticket> _waiting = new(Ticket.ByDeadline);
    private readonly HashSet<Ticket> _counted = [];
    private readonly Queue<CallQueue> _freed = new();
    private readonly OutageCheck _outages = new(settings);
    private long _tickets;

    /// <summary>Whether <see cref="Tick"/> is unnecessary.</summary>
    public bool IsIdle => _queues.Count == 0;

    /// <summary>A <see cref="Verdict"/> follows. After an admission, call <see cref="Finish"/> or <see cref="Leave"/>.</summary>
    public void Enter(TimeSpan now, Ticket ticket, Effects effects)
    {
        (ticket.Number, ticket.EnteredAt, ticket.Queues) = (++_tickets, now, QueuesOf(ticket.Participants));
        foreach (var queue in ticket.Queues)
            queue.Calls++;
        if (Array.Find(ticket.Queues, IsFull) is { } full)
        {
            Refuse(ticket, full, AbortCause.Overloaded,
                $"{settings.MaxWaitingCalls} calls of this process are waiting for {full.Key.Name}. "
                + "Try again later, or raise akka.consensus.transactions.max-waiting.", effects);
            return;
        }

        Advance(now, ticket, effects);
        foreach (var queue in ticket.Queues)
            ProbeIfDue(now, queue, effects);
        AdmitWaiting(now, effects);
    }

    /// <summary>An admitted call has the answer to its attempt; null if none arrived in time.</summary>
    public void Finish(TimeSpan now, Ticket ticket, Transaction attempt, IReply? reply, Effects effects)
    {
        var duration = now - ticket.AdmittedAt!.Value;
        var lacksVote = reply is Outcome { Decision: Decision.Abort } abort && Abort.Of(attempt, abort).Cause == AbortCause.Timeout;
        var isCounted = _counted.Contains(ticket);
        foreach (var (index, queue) in ticket.Queues.Index())
        {
            if (reply is not null && !lacksVote)
            {
                queue.Succeeded(now, ticket);
                _outages.Succeeded(queue, ticket);
                if (isCounted)
                    queue.Measure(duration, Math.Max(ticket.Concurrency[index], queue.Running));
                continue;
            }

            Fail(now, ticket, queue, effects);

            // The reason names one missing vote, which need not be that of the participant at fault. A probe clears the others.
            if (lacksVote && queue.Key.Scope == CallQueue.Scope.Participant)
                Suspect(now, queue);
        }

        if (lacksVote && now >= ticket.Deadline && ticket.Awaited is { } crowded)
            MarkOverloaded(now, crowded, effects);
        Leave(now, ticket, effects);
    }

    /// <summary>A call has stopped waiting, or has no use for its admission.</summary>
    public void Leave(TimeSpan now, Ticket ticket, Effects effects)
    {
        Remove(ticket);
        AdmitWaiting(now, effects);
    }

    /// <summary>A participant has not responded to a lookup.</summary>
    public void Suspect(TimeSpan now, string participant) => Suspect(now, QueueOf(CallQueue.Scope.Participant, participant));

    /// <summary>Answers <see cref="ProbeDue"/>.</summary>
    public void Probed(TimeSpan now, ProbeDue probe, bool hasResponded, ParticipantFault? fault, Effects effects)
    {
        if (probe.Family is { } family)
        {
            _outages.Probed(now, family, hasResponded);
            return;
        }

        var queue = _queues[new(CallQueue.Scope.Participant, probe.Participant)];
        var suspicion = queue.Suspicion!;
        suspicion.IsProbing = false;
        if (hasResponded)
        {
            Clear(queue);
        }
        else if (fault is null)
        {
            suspicion.Unanswered++;
        }
        else
        {
            (suspicion.ProbeAt, suspicion.Unanswered) = (now + settings.SlotLifetime, 0);
            foreach (var ticket in queue.Tickets.ToList())
            {
                Remove(ticket);
                effects.Tell(new Verdict(ticket, fault.ToAbort(ticket.Participants), fault));
            }
        }

        AdmitWaiting(now, effects);
    }

    public void Tick(TimeSpan now, Effects effects)
    {
        while (_waiting.Min is { } late && late.Deadline <= now)
        {
            var queue = late.Awaited!;
            if (queue.Suspicion is null)
                Shed(now, late, queue, effects);
            else
                Refuse(late, queue, AbortCause.Timeout, Abort.NoVote + queue.Key.Name, effects);
        }

        // Attempts that wait for a transaction in doubt must not keep out those on other keys.
        foreach (var stuck in _counted.Where(ticket => IsStuck(now, ticket)).ToList())
        {
            _counted.Remove(stuck);
            FreeSlots(stuck);
            Array.ForEach(stuck.Queues, queue => Fail(now, stuck, queue, effects));
        }

        foreach (var queue in _suspected.ToList())
        {
            if (queue is { Calls: 0, Suspicion: { IsProbing: false } unused } && now - unused.ProbeAt > settings.FaultProbeInterval)
                Clear(queue);
            else
                ProbeIfDue(now, queue, effects);
        }

        AdmitWaiting(now, effects);
    }

    /// <summary>From now on, the participant's calls wait without any slot, so that they delay no other call.</summary>
    protected virtual void Suspect(TimeSpan now, CallQueue queue)
    {
        if (!_suspected.Add(queue))
            return;
        queue.Suspicion = new Suspicion(now);
        foreach (var ticket in queue.Tickets)
            FreeSlots(ticket);
    }

    /// <summary>
    /// Whether a call would end too late behind so many others. An attempt that runs out of time costs more than a commit, and the oldest
    /// call of a long queue always has the least time. So without a reserve, an overload would never end.
    /// </summary>
    private bool IsHopeless(TimeSpan now, Ticket ticket, CallQueue queue, int ahead, double margin)
    {
        var reserve = ticket.Timeout / 4 < settings.MaxAnswerDelay ? ticket.Timeout / 4 : settings.MaxAnswerDelay;
        return margin * queue.TimeFor(ahead, reserve) > ticket.Deadline - now;
    }

    private void Advance(TimeSpan now, Ticket ticket, Effects effects)
    {
        if (Array.Find(ticket.Queues, queue => queue.Suspicion is not null) is { } suspected)
        {
            FreeSlots(ticket);
            Enqueue(ticket, suspected);
            return;
        }

        for (; ticket.Held < ticket.Queues.Length; ticket.Held++)
        {
            var queue = ticket.Queues[ticket.Held];
            if (!queue.HasRoom)
            {
                Wait(now, ticket, queue, effects);
                return;
            }

            queue.Taken++;
        }

        if (ticket.Awaited is not null && Array.Find(ticket.Queues, queue => now < queue.OverloadedUntil) is { } crowded
            && IsHopeless(now, ticket, crowded, ahead: 0, QueueMargin))
        {
            Shed(now, ticket, crowded, effects);
            return;
        }

        (ticket.AdmittedAt, ticket.Concurrency) = (now, Array.ConvertAll(ticket.Queues, queue => ++queue.Running));
        _counted.Add(ticket);
        effects.Tell(new Verdict(ticket));
    }

    private void Wait(TimeSpan now, Ticket ticket, CallQueue queue, Effects effects)
    {
        var isLast = queue.Tickets.Max is not { } youngest || Ticket.ByAge.Compare(youngest, ticket) < 0;
        var isStanding = now - queue.Tickets.Min?.EnteredAt >= settings.SlotLifetime;
        var margin = now < queue.OverloadedUntil ? ArrivalMargin : isStanding ? DoubtMargin : 0;
        if (isLast && IsHopeless(now, ticket, queue, queue.Tickets.Count, margin))
            Shed(now, ticket, queue, effects);
        else
            Enqueue(ticket, queue);
    }

    private void Enqueue(Ticket ticket, CallQueue queue)
    {
        (ticket.Awaited = queue).Tickets.Add(ticket);
        _waiting.Add(ticket);
    }

    private void AdmitWaiting(TimeSpan now, Effects effects)
    {
        while (_freed.TryDequeue(out var queue))
        {
            while (queue is { Suspicion: null, HasRoom: true, Tickets.Min: { } oldest })
            {
                Dequeue(oldest);
                Advance(now, oldest, effects);
            }
        }
    }

    private void Shed(TimeSpan now, Ticket ticket, CallQueue queue, Effects effects)
    {
        Refuse(ticket, queue, AbortCause.Overloaded, DescribeOverload(queue), effects);
        MarkOverloaded(now, queue, effects);
    }

    /// <summary>The first call that lacks time shows that others in the queue are waiting in vain too.</summary>
    private void MarkOverloaded(TimeSpan now, CallQueue queue, Effects effects)
    {
        var wasOverloaded = now < queue.OverloadedUntil;
        queue.OverloadedUntil = now + settings.SlotLifetime;
        if (wasOverloaded)
            return;
        var ahead = 0;
        foreach (var waiting in queue.Tickets.ToList())
        {
            if (IsHopeless(now, waiting, queue, ahead, QueueMargin))
                Refuse(waiting, queue, AbortCause.Overloaded, DescribeOverload(queue), effects);
            else
                ahead++;
        }
    }

    private static string DescribeOverload(CallQueue queue) =>
        "The call cannot finish within its timeout, because this process has too many "
        + $"calls{(queue.Key.Name.Length > 0 ? $" for {queue.Key.Name}" : "")} in progress. Try again later.";

    private void Refuse(Ticket ticket, CallQueue queue, AbortCause cause, string reason, Effects effects)
    {
        Remove(ticket);
        int? participant = queue.Key.Scope == CallQueue.Scope.Participant ? ticket.Participants.IndexOf(queue.Key.Name) : null;
        effects.Tell(new Verdict(ticket, new Abort(cause, participant, reason)));
    }

    private void ProbeIfDue(TimeSpan now, CallQueue queue, Effects effects)
    {
        if (queue.Suspicion is not { IsProbing: false } suspicion || queue.Calls == queue.Running || now < suspicion.ProbeAt)
            return;
        (suspicion.IsProbing, suspicion.ProbeAt) = (true, now);
        effects.Tell(new ProbeDue(queue.Key.Name,
            ExponentialBackoff.After(2 * suspicion.Unanswered, settings.MinQuestionTime, settings.MaxLookupTime)));
    }

    private void Fail(TimeSpan now, Ticket ticket, CallQueue queue, Effects effects)
    {
        queue.Failed(ticket);
        _outages.Failed(now, queue, ticket, effects);
    }

    private bool IsStuck(TimeSpan now, Ticket ticket)
    {
        var since = now - settings.SlotLifetime;
        return ticket.AdmittedAt <= since && !ticket.Queues.Take(ticket.Participants.Length).Any(l => l.IsAdvancingTowards(ticket, since));
    }

    private bool IsFull(CallQueue queue) =>
        queue.Key.Scope == CallQueue.Scope.Participant && queue.Calls - queue.Slots > settings.MaxWaitingCalls;

    private void Clear(CallQueue queue)
    {
        _suspected.Remove(queue);
        queue.Suspicion = null;
        _freed.Enqueue(queue);
        RemoveIfUnused(queue);
    }

    private void Remove(Ticket ticket)
    {
        Dequeue(ticket);
        FreeSlots(ticket);
        _counted.Remove(ticket);
        foreach (var queue in ticket.Queues)
        {
            queue.Calls--;
            queue.Running -= ticket.AdmittedAt is null ? 0 : 1;
            if (queue.Tickets.Count > 0)
                _freed.Enqueue(queue); // its limit may have risen
            RemoveIfUnused(queue);
        }

        ticket.Queues = [];
    }

    private void Dequeue(Ticket ticket)
    {
        if (_waiting.Remove(ticket))
            ticket.Awaited!.Tickets.Remove(ticket);
    }

    private void FreeSlots(Ticket ticket)
    {
        for (; ticket.Held > 0; ticket.Held--)
        {
            var queue = ticket.Queues[ticket.Held - 1];
            queue.Taken--;
            if (queue.Tickets.Count > 0)
                _freed.Enqueue(queue);
        }
    }

    private void RemoveIfUnused(CallQueue queue)
    {
        if (queue is { Calls: 0, Suspicion: null })
            _queues.Remove(queue.Key);
    }

    private CallQueue[] QueuesOf(ImmutableArray<string> participants) =>
    [
        .. participants.Order(StringComparer.Ordinal).Select(name => QueueOf(CallQueue.Scope.Participant, name)),
        .. participants.Select(CallQueue.FamilyOf).Distinct().Order(StringComparer.Ordinal)
            .Select(name => QueueOf(CallQueue.Scope.Family, name)),
        QueueOf(CallQueue.Scope.Process, ""),
    ];

    private CallQueue QueueOf(CallQueue.Scope scope, string name)
    {
        var key = new CallQueue.Id(scope, name);
        var slots = scope == CallQueue.Scope.Participant ? Math.Max(1, settings.MaxAttempts / 4) : settings.MaxAttempts;
        return _queues.GetValueOrDefault(key) ?? (_queues[key] = new CallQueue(key, slots, quick: settings.ResponseTimeout));
    }
}

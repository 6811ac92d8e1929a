using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit.Backpressure;

/// <summary>
/// Decides when each call of one process may begin an attempt. Until then the call sends nothing and holds no key. So a stall, a peak or
/// a broken participant causes less work, not more. Not thread-safe.
/// </summary>
/// <remarks>
/// <see cref="Advance"/> and <see cref="Wait"/> have the rules. Nothing here can falsify an outcome, because a refusal says only that this
/// attempt has not run.
/// <para>Transactions share Akka.Remote's one connection to a node with the log, and that connection sends in order. Only the limits on
/// transactions keep its queue short.</para>
/// </remarks>
internal class Admission(CommitSettings settings)
{
    private readonly CallTable _calls = new(settings);
    private readonly OutageCheck _outages = new(settings);
    private readonly RepeatBudget _lookups = settings.NewOverloadLookupBudget();

    /// <summary>Whether <see cref="Tick"/> is unnecessary.</summary>
    public bool IsIdle => _calls.IsEmpty;

    /// <summary>A <see cref="Verdict"/> follows. After an admission, call <see cref="Finish"/> or <see cref="Leave"/>.</summary>
    public void Enter(TimeSpan now, Ticket ticket, Effects effects)
    {
        _calls.Add(now, ticket);
        Advance(now, ticket, effects);
        foreach (var queue in ticket.Queues)
            queue.ProbeIfDue(now, effects);
        AdmitWaiting(now, effects);
    }

    /// <summary>A call needs participants that respond, a slot of each, of their families and of the process, and enough time.</summary>
    private void Advance(TimeSpan now, Ticket ticket, Effects effects)
    {
        if (Array.Find(ticket.Queues, queue => queue.Suspicion is not null) is { } suspected)
        {
            _calls.FreeSlots(ticket);
            Wait(now, ticket, suspected, effects);
        }
        else if (ticket.TakeSlots() is { } busy)
        {
            Wait(now, ticket, busy, effects);
        }
        else if (Array.Find(ticket.Queues, queue => queue.IsOverloaded(now)) is { } overloaded && overloaded.HasWaitedTooLong(now, ticket))
        {
            Shed(now, ticket, overloaded, effects);
        }
        else
        {
            _calls.Begin(now, ticket);
            effects.Tell(new Verdict(ticket));
        }
    }

    /// <summary>A call waits in one queue at a time, and counts only against the limit of that one.</summary>
    private void Wait(TimeSpan now, Ticket ticket, CallQueue queue, Effects effects)
    {
        if (queue.IsFull)
            Refuse(now, ticket, queue, AbortCause.Overloaded, queue.DescribeLimit(), effects);
        else if (queue.Suspicion is null && queue.WouldWaitTooLong(now, ticket))
            Shed(now, ticket, queue, effects);
        else
            _calls.Enqueue(ticket, queue);
    }

    public void Tick(TimeSpan now, Effects effects)
    {
        while (_calls.FindExpired(now) is { Awaited: { } queue } late)
        {
            if (queue.Suspicion is null)
                Shed(now, late, queue, effects);
            else
                Refuse(now, late, queue, AbortCause.Timeout, Abort.NoVote + queue.Participant, effects);
        }

        // Attempts that wait for a transaction in doubt must not keep out all others.
        foreach (var stuck in _calls.FindStuck(since: now - settings.SlotLifetime))
        {
            _calls.FreeSlots(stuck);
            CountFailure(now, stuck, effects);
        }

        foreach (var queue in _calls.Suspected)
        {
            if (queue.HasUnusedSuspicion(now))
                _calls.EndSuspicion(queue);
            else
                queue.ProbeIfDue(now, effects);
        }

        AdmitWaiting(now, effects);
    }

    /// <summary>An attempt has its answer, even if its call was cancelled; null if none arrived in time.</summary>
    public void Finish(TimeSpan now, Ticket ticket, Transaction attempt, IReply? reply, Effects effects)
    {
        var lacksVote = reply is Outcome { Decision: Decision.Abort } abort && Abort.Of(attempt, abort).Cause == AbortCause.Timeout;
        if (reply is null || lacksVote)
            CountFailure(now, ticket, effects);
        else
            CountSuccess(now, ticket);
        if (lacksVote)
        {
            // The reason names one missing vote, which need not be that of the participant at fault. A probe clears the others.
            foreach (var participant in ticket.Participants)
                Suspect(now, participant);
            if (now >= ticket.Deadline && ticket.Awaited is { } crowded)
                MarkOverloaded(now, crowded, effects);
        }

        Leave(now, ticket, effects);
    }

    /// <summary>A call has stopped waiting, or has no use for its admission.</summary>
    public void Leave(TimeSpan now, Ticket ticket, Effects effects)
    {
        _calls.Remove(ticket);
        AdmitWaiting(now, effects);
    }

    /// <summary>A participant has missed a vote or a lookup. Its calls wait until it responds to a probe.</summary>
    public virtual void Suspect(TimeSpan now, string participant) => _calls.Suspect(now, participant);

    /// <summary>Answers <see cref="ProbeDue"/>.</summary>
    public void Probed(TimeSpan now, ProbeDue probe, bool hasResponded, ParticipantFault? fault, Effects effects)
    {
        if (probe.Family is { } family)
        {
            _outages.Probed(now, family, hasResponded);
            return;
        }

        var queue = _calls.QueueOf(probe.Participant);
        if (hasResponded)
        {
            _calls.EndSuspicion(queue);
        }
        else if (fault is null)
        {
            queue.Suspicion = queue.Suspicion! with { IsProbing = false, Unanswered = queue.Suspicion.Unanswered + 1 };
        }
        else
        {
            queue.Suspicion = new Suspicion(ProbeAt: now + settings.SlotLifetime);
            foreach (var ticket in queue.Tickets.Where(ticket => !ticket.AwaitsRepair).ToList())
            {
                _calls.Remove(ticket);
                effects.Tell(new Verdict(ticket, fault.ToAbort(ticket.Participants), fault));
            }
        }

        AdmitWaiting(now, effects);
    }

    private void CountSuccess(TimeSpan now, Ticket ticket)
    {
        foreach (var (index, queue) in ticket.Queues.Index())
        {
            queue.Succeeded(now, ticket, ticket.Concurrency[index]);
            _outages.Succeeded(queue, ticket);
        }
    }

    private void CountFailure(TimeSpan now, Ticket ticket, Effects effects)
    {
        foreach (var queue in ticket.Queues)
        {
            queue.Failed(ticket);
            _outages.Failed(now, queue, ticket, effects);
        }
    }

    private void AdmitWaiting(TimeSpan now, Effects effects)
    {
        while (_calls.TakeNext() is { } oldest)
            Advance(now, oldest, effects);
    }

    private void Shed(TimeSpan now, Ticket ticket, CallQueue queue, Effects effects)
    {
        Refuse(now, ticket, queue, AbortCause.Overloaded, queue.DescribeOverload(), effects);
        MarkOverloaded(now, queue, effects);
    }

    private void MarkOverloaded(TimeSpan now, CallQueue queue, Effects effects)
    {
        foreach (var hopeless in queue.MarkOverloaded(now))
            Refuse(now, hopeless, queue, AbortCause.Overloaded, queue.DescribeOverload(), effects);
    }

    private void Refuse(TimeSpan now, Ticket ticket, CallQueue queue, AbortCause cause, string reason, Effects effects)
    {
        // The busy participant is running. Any other may have to be started for a question.
        var responsive = ticket.Queues.Prepend(queue).FirstOrDefault(each => each is { Participant: not null, Suspicion: null });
        var mayAsk = cause == AbortCause.Overloaded && ticket.IsRepeatable && responsive is not null && _lookups.TryTake(now);
        _calls.Remove(ticket);
        effects.Tell(new Verdict(ticket, new Abort(cause, PositionOf(queue), reason)) { ToAsk = mayAsk ? PositionOf(responsive) : null });

        int? PositionOf(CallQueue? of) => of?.Participant is { } name ? ticket.Participants.IndexOf(name) : null;
    }
}

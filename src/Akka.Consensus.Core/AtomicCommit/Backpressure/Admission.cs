using System.Collections.Immutable;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit.Backpressure;

/// <summary>
/// Decides when each call of one process may begin an attempt. Until then the call sends nothing and holds no key. So a stall, a peak or
/// a broken participant causes less work, not more. Not thread-safe.
/// </summary>
/// <remarks>
/// A call needs a slot in each of its <see cref="Lane"/>s, and waits for one lane at a time. It also waits while a participant is under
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

    private readonly Dictionary<Lane.Id, Lane> _lanes = [];
    private readonly HashSet<Lane> _suspected = [];
    private readonly SortedSet<Ticket> _waiting = new(Ticket.ByDeadline);
    private readonly HashSet<Ticket> _counted = [];
    private readonly Queue<Lane> _freed = new();
    private readonly OutageCheck _outages = new(settings);
    private long _tickets;

    /// <summary>Whether <see cref="Tick"/> is unnecessary.</summary>
    public bool IsIdle => _lanes.Count == 0;

    /// <summary>A <see cref="Verdict"/> follows. After an admission, call <see cref="Finish"/> or <see cref="Leave"/>.</summary>
    public void Enter(TimeSpan now, Ticket ticket, Effects effects)
    {
        (ticket.Number, ticket.EnteredAt, ticket.Lanes) = (++_tickets, now, LanesOf(ticket.Participants));
        foreach (var lane in ticket.Lanes)
            lane.Calls++;
        if (Array.Find(ticket.Lanes, IsFull) is { } full)
        {
            Refuse(ticket, full, AbortCause.Overloaded, $"{settings.MaxQueued} calls of this process are waiting for {full.Key.Name}. "
                + "Try again later, or raise akka.consensus.transactions.max-waiting.", effects);
            return;
        }

        Advance(now, ticket, effects);
        foreach (var lane in ticket.Lanes)
            ProbeIfDue(now, lane, effects);
        AdmitWaiting(now, effects);
    }

    /// <summary>An admitted call has the answer to its attempt; null if none arrived in time.</summary>
    public void Finish(TimeSpan now, Ticket ticket, Transaction attempt, IReply? reply, Effects effects)
    {
        var duration = now - ticket.AdmittedAt!.Value;
        var lacksVote = reply is Outcome { Decision: Decision.Abort } abort && Abort.Of(attempt, abort).Cause == AbortCause.Timeout;
        var isCounted = _counted.Contains(ticket);
        foreach (var (index, lane) in ticket.Lanes.Index())
        {
            if (reply is not null && !lacksVote)
            {
                lane.Succeeded(now, ticket);
                _outages.Succeeded(lane, ticket);
                if (isCounted)
                    lane.Measure(duration, Math.Max(ticket.Concurrency[index], lane.Running));
                continue;
            }

            Fail(now, ticket, lane, effects);

            // The reason names one missing vote, which need not be that of the participant at fault. A probe clears the others.
            if (lacksVote && lane.Key.Scope == Lane.Scope.Participant)
                Suspect(now, lane);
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
    public void Suspect(TimeSpan now, string participant) => Suspect(now, LaneOf(Lane.Scope.Participant, participant));

    /// <summary>Answers <see cref="ProbeDue"/>.</summary>
    public void Probed(TimeSpan now, ProbeDue probe, bool hasResponded, ParticipantFault? fault, Effects effects)
    {
        if (probe.Family is { } family)
        {
            _outages.Probed(now, family, hasResponded);
            return;
        }

        var lane = _lanes[new(Lane.Scope.Participant, probe.Participant)];
        var suspicion = lane.Suspicion!;
        suspicion.IsProbing = false;
        if (hasResponded)
        {
            Clear(lane);
        }
        else if (fault is null)
        {
            suspicion.Unanswered++;
        }
        else
        {
            (suspicion.ProbeAt, suspicion.Unanswered) = (now + settings.SlotLifetime, 0);
            foreach (var ticket in lane.Queue.ToList())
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
            var lane = late.Awaited!;
            if (lane.Suspicion is null)
                Shed(now, late, lane, effects);
            else
                Refuse(late, lane, AbortCause.Timeout, Abort.NoVote + lane.Key.Name, effects);
        }

        // Attempts that wait for a transaction in doubt must not keep out those on other keys.
        foreach (var stuck in _counted.Where(ticket => IsStuck(now, ticket)).ToList())
        {
            _counted.Remove(stuck);
            FreeSlots(stuck);
            Array.ForEach(stuck.Lanes, lane => Fail(now, stuck, lane, effects));
        }

        foreach (var lane in _suspected.ToList())
        {
            if (lane is { Calls: 0, Suspicion: { IsProbing: false } unused } && now - unused.ProbeAt > settings.FaultProbeInterval)
                Clear(lane);
            else
                ProbeIfDue(now, lane, effects);
        }

        AdmitWaiting(now, effects);
    }

    /// <summary>From now on, the participant's calls wait without any slot, so that they delay no other call.</summary>
    protected virtual void Suspect(TimeSpan now, Lane lane)
    {
        if (!_suspected.Add(lane))
            return;
        lane.Suspicion = new Suspicion(now);
        foreach (var ticket in lane.Queue)
            FreeSlots(ticket);
    }

    /// <summary>
    /// Whether a call would end too late behind so many others. An attempt that runs out of time costs more than a commit, and the oldest
    /// call of a long queue always has the least time. So without a reserve, an overload would never end.
    /// </summary>
    private bool IsHopeless(TimeSpan now, Ticket ticket, Lane lane, int ahead, double margin)
    {
        var reserve = ticket.Timeout / 4 < settings.MaxAnswerDelay ? ticket.Timeout / 4 : settings.MaxAnswerDelay;
        return margin * lane.TimeFor(ahead, reserve) > ticket.Deadline - now;
    }

    private void Advance(TimeSpan now, Ticket ticket, Effects effects)
    {
        if (Array.Find(ticket.Lanes, lane => lane.Suspicion is not null) is { } suspected)
        {
            FreeSlots(ticket);
            Enqueue(ticket, suspected);
            return;
        }

        for (; ticket.Held < ticket.Lanes.Length; ticket.Held++)
        {
            var lane = ticket.Lanes[ticket.Held];
            if (!lane.HasRoom)
            {
                Wait(now, ticket, lane, effects);
                return;
            }

            lane.Taken++;
        }

        if (ticket.Awaited is not null && Array.Find(ticket.Lanes, lane => now < lane.OverloadedUntil) is { } crowded
            && IsHopeless(now, ticket, crowded, ahead: 0, QueueMargin))
        {
            Shed(now, ticket, crowded, effects);
            return;
        }

        (ticket.AdmittedAt, ticket.Concurrency) = (now, Array.ConvertAll(ticket.Lanes, lane => ++lane.Running));
        _counted.Add(ticket);
        effects.Tell(new Verdict(ticket));
    }

    private void Wait(TimeSpan now, Ticket ticket, Lane lane, Effects effects)
    {
        var isLast = lane.Queue.Max is not { } youngest || Ticket.ByAge.Compare(youngest, ticket) < 0;
        var isStanding = now - lane.Queue.Min?.EnteredAt >= settings.SlotLifetime;
        var margin = now < lane.OverloadedUntil ? ArrivalMargin : isStanding ? DoubtMargin : 0;
        if (isLast && IsHopeless(now, ticket, lane, lane.Queue.Count, margin))
            Shed(now, ticket, lane, effects);
        else
            Enqueue(ticket, lane);
    }

    private void Enqueue(Ticket ticket, Lane lane)
    {
        (ticket.Awaited = lane).Queue.Add(ticket);
        _waiting.Add(ticket);
    }

    private void AdmitWaiting(TimeSpan now, Effects effects)
    {
        while (_freed.TryDequeue(out var lane))
        {
            while (lane is { Suspicion: null, HasRoom: true, Queue.Min: { } oldest })
            {
                Dequeue(oldest);
                Advance(now, oldest, effects);
            }
        }
    }

    private void Shed(TimeSpan now, Ticket ticket, Lane lane, Effects effects)
    {
        Refuse(ticket, lane, AbortCause.Overloaded, DescribeOverload(lane), effects);
        MarkOverloaded(now, lane, effects);
    }

    /// <summary>The first call that lacks time shows that others in the queue are waiting in vain too.</summary>
    private void MarkOverloaded(TimeSpan now, Lane lane, Effects effects)
    {
        var wasOverloaded = now < lane.OverloadedUntil;
        lane.OverloadedUntil = now + settings.SlotLifetime;
        if (wasOverloaded)
            return;
        var ahead = 0;
        foreach (var waiting in lane.Queue.ToList())
        {
            if (IsHopeless(now, waiting, lane, ahead, QueueMargin))
                Refuse(waiting, lane, AbortCause.Overloaded, DescribeOverload(lane), effects);
            else
                ahead++;
        }
    }

    private static string DescribeOverload(Lane lane) => "The call cannot finish within its timeout, because this process has too many "
        + $"calls{(lane.Key.Name.Length > 0 ? $" for {lane.Key.Name}" : "")} in progress. Try again later.";

    private void Refuse(Ticket ticket, Lane lane, AbortCause cause, string reason, Effects effects)
    {
        Remove(ticket);
        int? participant = lane.Key.Scope == Lane.Scope.Participant ? ticket.Participants.IndexOf(lane.Key.Name) : null;
        effects.Tell(new Verdict(ticket, new Abort(cause, participant, reason)));
    }

    private void ProbeIfDue(TimeSpan now, Lane lane, Effects effects)
    {
        if (lane.Suspicion is not { IsProbing: false } suspicion || lane.Calls == lane.Running || now < suspicion.ProbeAt)
            return;
        (suspicion.IsProbing, suspicion.ProbeAt) = (true, now);
        effects.Tell(new ProbeDue(lane.Key.Name,
            ExponentialBackoff.After(2 * suspicion.Unanswered, settings.MinQuestionTime, settings.MaxLookupTime)));
    }

    private void Fail(TimeSpan now, Ticket ticket, Lane lane, Effects effects)
    {
        lane.Failed(ticket);
        _outages.Failed(now, lane, ticket, effects);
    }

    private bool IsStuck(TimeSpan now, Ticket ticket)
    {
        var since = now - settings.SlotLifetime;
        return ticket.AdmittedAt <= since && !ticket.Lanes.Take(ticket.Participants.Length).Any(l => l.IsAdvancingTowards(ticket, since));
    }

    private bool IsFull(Lane lane) => lane.Key.Scope == Lane.Scope.Participant && lane.Calls - lane.Slots > settings.MaxQueued;

    private void Clear(Lane lane)
    {
        _suspected.Remove(lane);
        lane.Suspicion = null;
        _freed.Enqueue(lane);
        RemoveIfUnused(lane);
    }

    private void Remove(Ticket ticket)
    {
        Dequeue(ticket);
        FreeSlots(ticket);
        _counted.Remove(ticket);
        foreach (var lane in ticket.Lanes)
        {
            lane.Calls--;
            lane.Running -= ticket.AdmittedAt is null ? 0 : 1;
            if (lane.Queue.Count > 0)
                _freed.Enqueue(lane); // its limit may have risen
            RemoveIfUnused(lane);
        }

        ticket.Lanes = [];
    }

    private void Dequeue(Ticket ticket)
    {
        if (_waiting.Remove(ticket))
            ticket.Awaited!.Queue.Remove(ticket);
    }

    private void FreeSlots(Ticket ticket)
    {
        for (; ticket.Held > 0; ticket.Held--)
        {
            var lane = ticket.Lanes[ticket.Held - 1];
            lane.Taken--;
            if (lane.Queue.Count > 0)
                _freed.Enqueue(lane);
        }
    }

    private void RemoveIfUnused(Lane lane)
    {
        if (lane is { Calls: 0, Suspicion: null })
            _lanes.Remove(lane.Key);
    }

    private Lane[] LanesOf(ImmutableArray<string> participants) =>
    [
        .. participants.Order(StringComparer.Ordinal).Select(name => LaneOf(Lane.Scope.Participant, name)),
        .. participants.Select(Lane.FamilyOf).Distinct().Order(StringComparer.Ordinal).Select(name => LaneOf(Lane.Scope.Family, name)),
        LaneOf(Lane.Scope.Process, ""),
    ];

    private Lane LaneOf(Lane.Scope scope, string name)
    {
        var key = new Lane.Id(scope, name);
        var slots = scope == Lane.Scope.Participant ? Math.Max(1, settings.MaxAttempts / 4) : settings.MaxAttempts;
        return _lanes.GetValueOrDefault(key) ?? (_lanes[key] = new Lane(key, slots, quick: settings.ResponseTimeout));
    }
}

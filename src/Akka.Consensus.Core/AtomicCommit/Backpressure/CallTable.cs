namespace Akka.Consensus.Core.AtomicCommit.Backpressure;

/// <summary>The bookkeeping of <see cref="Admission"/>: where each call waits, and which slots it has. Not thread-safe.</summary>
internal sealed class CallTable(CommitSettings settings)
{
    // A queue exists while it has a call or a suspicion, so that old measurements refuse no call.
    private readonly Dictionary<CallQueue.Id, CallQueue> _queues = [];
    private readonly HashSet<CallQueue> _suspected = [];
    private readonly SortedSet<Ticket> _waiting = new(Ticket.ByDeadline);
    private readonly HashSet<Ticket> _runningInSlots = [];
    private readonly Queue<CallQueue> _mayHaveRoom = new();
    private long _tickets;

    public bool IsEmpty => _queues.Count == 0;

    public CallQueue[] Suspected => [.. _suspected];

    public CallQueue QueueOf(string participant) => QueueOf(CallQueue.Scope.Participant, participant);

    public Ticket? FindExpired(TimeSpan now) => _waiting.Min is { } first && first.Deadline <= now ? first : null;

    public void Add(TimeSpan now, Ticket ticket)
    {
        (ticket.Number, ticket.EnteredAt) = (++_tickets, now);
        var participants = ticket.Participants.Sort(StringComparer.Ordinal);
        var families = participants.Select(CallQueue.FamilyOf).ToList();
        families.Sort(StringComparer.Ordinal);
        var queues = new List<CallQueue>(participants.Length + 2);
        foreach (var participant in participants)
            queues.Add(QueueOf(participant));
        foreach (var family in families)
        {
            if (QueueOf(CallQueue.Scope.Family, family) is var queue && queue != queues[^1])
                queues.Add(queue);
        }

        ticket.Queues = [.. queues, QueueOf(CallQueue.Scope.Process, "")];
        foreach (var queue in ticket.Queues)
            queue.Calls++;
    }

    public void Enqueue(Ticket ticket, CallQueue queue)
    {
        (ticket.Awaited = queue).Tickets.Add(ticket);
        _waiting.Add(ticket);
    }

    /// <summary>Takes the oldest call out of a queue that has room again; null if there is none.</summary>
    public Ticket? TakeNext()
    {
        for (; _mayHaveRoom.TryPeek(out var queue); _mayHaveRoom.Dequeue())
        {
            if (queue is not { Suspicion: null, HasRoom: true, Tickets.Min: { } oldest })
                continue;
            Dequeue(oldest);
            return oldest;
        }

        return null;
    }

    public void Begin(TimeSpan now, Ticket ticket)
    {
        (ticket.AdmittedAt, ticket.Concurrency) = (now, Array.ConvertAll(ticket.Queues, queue => ++queue.Running));
        _runningInSlots.Add(ticket);
    }

    public void Remove(Ticket ticket)
    {
        Dequeue(ticket);
        FreeSlots(ticket);
        foreach (var queue in ticket.Queues)
        {
            queue.Calls--;
            queue.Running -= ticket.AdmittedAt is null ? 0 : 1;
            Revisit(queue); // its limit may have risen
        }

        ticket.Queues = [];
    }

    public void FreeSlots(Ticket ticket)
    {
        _runningInSlots.Remove(ticket);
        while (ticket.Held > 0)
        {
            var queue = ticket.Queues[--ticket.Held];
            queue.Taken--;
            Revisit(queue);
        }
    }

    /// <summary>The attempts that have had their slots since this time, while their participants have finished no earlier one.</summary>
    public Ticket[] FindStuck(TimeSpan since) =>
        [.. _runningInSlots.Where(ticket => ticket.AdmittedAt <= since && !ticket.Queues.Any(q => q.IsAdvancingTowards(ticket, since)))];

    /// <summary>From now on, the participant's calls wait without any slot, so that they delay no other call.</summary>
    public void Suspect(TimeSpan now, string participant)
    {
        var queue = QueueOf(participant);
        if (!_suspected.Add(queue))
            return;
        queue.Suspicion = new Suspicion(ProbeAt: now);
        foreach (var ticket in queue.Tickets)
            FreeSlots(ticket);
    }

    public void EndSuspicion(CallQueue queue)
    {
        _suspected.Remove(queue);
        queue.Suspicion = null;
        Revisit(queue);
    }

    private void Dequeue(Ticket ticket)
    {
        if (_waiting.Remove(ticket))
            ticket.Awaited!.Tickets.Remove(ticket);
    }

    private void Revisit(CallQueue queue)
    {
        if (queue.Tickets.Count > 0)
            _mayHaveRoom.Enqueue(queue);
        else if (queue is { Calls: 0, Suspicion: null })
            _queues.Remove(queue.Key);
    }

    private CallQueue QueueOf(CallQueue.Scope scope, string name)
    {
        var key = new CallQueue.Id(scope, name);
        var slots = scope == CallQueue.Scope.Participant ? Math.Max(1, settings.MaxAttempts / 4) : settings.MaxAttempts;
        return _queues.GetValueOrDefault(key) ?? (_queues[key] = new CallQueue(key, slots, settings));
    }
}

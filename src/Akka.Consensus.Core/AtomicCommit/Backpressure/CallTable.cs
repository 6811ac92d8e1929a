namespace Akka.Consensus.Core.AtomicCommit.Backpressure;

/// <summary>The bookkeeping of <see cref="Admission"/>: where each call waits, and which slots it has. Not thread-safe.</summary>
internal sealed class CallTable(CommitSettings settings)
{
    // A queue exists while it has a call or a suspicion, so that old measurements refuse no call.
    private readonly Dictionary<string, CallQueue> _participants = [];
    private readonly HashSet<CallQueue> _suspected = [];
    private readonly SortedSet<Ticket> _waiting = new(Ticket.ByDeadline);
    private readonly HashSet<Ticket> _runningInSlots = [];
    private readonly Queue<CallQueue> _mayHaveRoom = new();
    private CallQueue? _process;
    private long _tickets;

    public bool IsEmpty => _participants.Count == 0;

    public CallQueue[] Suspected => [.. _suspected];

    public CallQueue QueueOf(string participant) => _participants.GetValueOrDefault(participant)
        ?? (_participants[participant] = new CallQueue(participant, Math.Max(1, settings.MaxAttempts / 4), settings));

    public Ticket? FindExpired(TimeSpan now) => _waiting.Min is { } first && first.Deadline <= now ? first : null;

    public void Add(TimeSpan now, Ticket ticket)
    {
        if (_process is not { Calls: > 0 })
            _process = new CallQueue(participant: null, settings.MaxAttempts, settings);
        (ticket.Number, ticket.EnteredAt) = (++_tickets, now);
        ticket.Queues = [.. ticket.Participants.Order(StringComparer.Ordinal).Select(QueueOf), _process];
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

    /// <summary>Attempts that wait for a transaction in doubt must not keep out all others.</summary>
    public void FreeStuckSlots(TimeSpan now)
    {
        var since = now - settings.SlotLifetime;
        foreach (var stuck in _runningInSlots.Where(IsStuck).ToList())
        {
            FreeSlots(stuck);
            Array.ForEach(stuck.Queues, queue => queue.Failed(stuck));
        }

        bool IsStuck(Ticket ticket) => ticket.AdmittedAt <= since && !ticket.Queues.Any(queue => queue.IsAdvancingTowards(ticket, since));
    }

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
        else if (queue is { Calls: 0, Suspicion: null, Participant: { } unused })
            _participants.Remove(unused);
    }
}

namespace Akka.Consensus.Core.Client;

/// <summary>The unanswered queries of a client. Queries are idempotent, so they can be resent. Not thread-safe.</summary>
internal sealed class Queries(ClientSettings settings)
{
    private readonly SortedDictionary<long, Pending> _pending = [];

    // The queries that wait at a node. Kept apart, because every flush looks at all of _pending.
    private readonly SortedDictionary<long, (Pending Query, NodeId Node, TimeSpan Until)> _held = [];

    private sealed class Pending(IMessage message, TimeSpan deadline, NodeId? only, Func<bool>? isHeldBack)
    {
        public bool IsHeldBack => isHeldBack?.Invoke() == true;

        public NodeId? Only { get; } = only;

        public IMessage Message { get; } = message;

        public TimeSpan Deadline { get; } = deadline;

        public TimeSpan SendAt { get; set; }
    }

    /// <summary>The number of unanswered queries.</summary>
    public int Count => _pending.Count + _held.Count;

    /// <summary>
    /// Adds a query, to be sent until its deadline: to the given node, or to any. It is not sent while <paramref name="isHeldBack"/>
    /// returns true.
    /// </summary>
    public void Add(long query, IMessage message, TimeSpan deadline, Effects effects, NodeId? only = null, Func<bool>? isHeldBack = null)
    {
        if (HasRoomFor(message))
            _pending.Add(query, new Pending(message, deadline, only, isHeldBack));
        else
            effects.Tell(new NotAsked(query));
    }

    /// <summary>Handles an answer.</summary>
    public void Answer(IQueryAnswer answer, Effects effects)
    {
        if (_pending.Remove(answer.Id) || _held.Remove(answer.Id))
            effects.Tell(new Answered(answer.Id, answer));
    }

    /// <summary>A node holds these queries. For now they are not resent, and do not time out.</summary>
    public void Hold(TimeSpan now, NodeId node, QueriesHeld held)
    {
        foreach (var id in held.Ids)
        {
            if ((_pending.Remove(id, out var pending) ? pending : _held.GetValueOrDefault(id).Query) is { } query)
                _held[id] = (query, node, now + QueriesHeld.Validity);
        }
    }

    /// <summary>Resumes sending the held queries that their node no longer confirms, or whose node is disconnected.</summary>
    public void Reclaim(TimeSpan now, NodeId? disconnected = null)
    {
        if (_held.Count == 0)
            return;
        foreach (var (id, held) in _held.Where(h => now >= h.Value.Until || h.Value.Node == disconnected).ToList())
        {
            _held.Remove(id);
            _pending.Add(id, held.Query);
        }
    }

    /// <summary>The caller no longer waits for the answer.</summary>
    public void Cancel(long query, Effects effects)
    {
        if (_pending.Remove(query) || _held.Remove(query))
            effects.Tell(new Unanswered(query));
    }

    /// <summary>Resends all unanswered queries at the next opportunity.</summary>
    public void RetryAll()
    {
        foreach (var pending in _pending.Values)
            pending.SendAt = TimeSpan.Zero;
    }

    /// <summary>Resends all unanswered queries at this time, or earlier if already due.</summary>
    public void RetryBy(TimeSpan at)
    {
        foreach (var pending in _pending.Values)
            pending.SendAt = pending.SendAt < at ? pending.SendAt : at;
    }

    /// <summary>Sends the queries that are due.</summary>
    /// <returns>Whether a query that any node may answer was resent.</returns>
    public bool Send(TimeSpan now, RoleAddress to, Effects effects)
    {
        var again = false;
        foreach (var (query, pending) in _pending.ToList())
        {
            if (now >= pending.Deadline)
            {
                _pending.Remove(query);
                effects.Tell(new Unanswered(query));
            }
            else if (now >= pending.SendAt && !pending.IsHeldBack)
            {
                again |= pending.SendAt > TimeSpan.Zero && pending.Only is null;
                pending.SendAt = now + settings.RetryInterval;
                effects.Send(pending.Only is { } only ? RoleAddress.Proposer(only) : to, pending.Message);
            }
        }

        return again;
    }

    private static bool Counts(IMessage message) => message is not Query { IsOrdinary: false };

    private bool HasRoomFor(IMessage message) =>
        _pending.Count < settings.MaxQueries || !Counts(message) || _pending.Values.Count(p => Counts(p.Message)) < settings.MaxQueries;
}

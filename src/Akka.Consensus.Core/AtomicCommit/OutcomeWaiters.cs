namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>The clients that wait for decisions at one node. Not thread-safe.</summary>
internal sealed class OutcomeWaiters(CommitSettings settings)
{
    private readonly SortedDictionary<TransactionId, List<Waiter>> _byTransaction = [];
    private TimeSpan _lookedAt;

    private readonly record struct Waiter(RoleAddress Client, long Number, TimeSpan Since);

    /// <summary>The number of waiting requests.</summary>
    public int Count { get; private set; }

    /// <summary>Adds a waiting client, unless the limit is reached.</summary>
    /// <returns>Whether the same request was already waiting.</returns>
    public bool Add(TimeSpan now, TransactionId id, RoleAddress client, long number)
    {
        if (!_byTransaction.TryGetValue(id, out var waiters))
            waiters = [];
        var before = waiters.RemoveAll(w => w.Client == client && w.Number == number);
        Count -= before;
        if (Count < settings.MaxOutcomeWaiters)
        {
            waiters.Add(new Waiter(client, number, now));
            Count++;
        }

        Put(id, waiters);
        return before > 0;
    }

    public bool HasAny(TransactionId id) => _byTransaction.ContainsKey(id);

    /// <summary>Removes and returns the clients that wait for a transaction's decision.</summary>
    public IReadOnlyList<(RoleAddress Client, long Number)> Take(TransactionId id)
    {
        if (!_byTransaction.Remove(id, out var waiters))
            return [];
        Count -= waiters.Count;
        return [.. waiters.Select(w => (w.Client, w.Number))];
    }

    /// <summary>Periodically removes the clients that have waited for too long.</summary>
    public void Tick(TimeSpan now)
    {
        if (now - _lookedAt < settings.Patience / 4)
            return;
        _lookedAt = now;
        foreach (var (id, waiters) in _byTransaction.ToList())
        {
            Count -= waiters.RemoveAll(w => now - w.Since >= settings.Patience);
            Put(id, waiters);
        }
    }

    private void Put(TransactionId id, List<Waiter> waiters)
    {
        if (waiters.Count > 0)
            _byTransaction[id] = waiters;
        else
            _byTransaction.Remove(id);
    }
}

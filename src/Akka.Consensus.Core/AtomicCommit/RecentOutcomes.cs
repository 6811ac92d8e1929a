namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>What a node remembers of a transaction that has ended.</summary>
/// <typeparam name="TKey">By what it is looked up.</typeparam>
internal interface IPastTransaction<out TKey>
{
    /// <summary>The id or the name of the transaction.</summary>
    TKey Key { get; }

    /// <summary>Tells the transaction from another one with the same key.</summary>
    long Nonce { get; }

    /// <summary>The serial number of the transaction.</summary>
    SerialNumber Serial { get; }
}

/// <summary>
/// The transactions that ended last, up to a fixed number. The oldest one is dropped for a new one; its serial number stays in
/// <see cref="ForgottenSerials"/>. Several transactions may have the same key. Not thread-safe.
/// </summary>
/// <param name="capacity">The number of transactions.</param>
/// <param name="forgotten">Gets the serial numbers of transactions that are dropped.</param>
internal sealed class RecentOutcomes<TKey, T>(int capacity, ForgottenSerials forgotten)
    where TKey : notnull
    where T : class, IPastTransaction<TKey>
{
    private readonly Dictionary<TKey, List<T>> _byKey = [];
    private readonly Queue<T> _order = new();

    /// <summary>The number of transactions.</summary>
    public int Count => _order.Count;

    /// <summary>The transactions, oldest first.</summary>
    public IEnumerable<T> Items => _order;

    /// <summary>The oldest transaction with this key; null if none is remembered.</summary>
    public T? Find(TKey key) => _byKey.GetValueOrDefault(key)?[0];

    /// <summary>The transaction with this key and nonce; null if it is not remembered.</summary>
    public T? Find(TKey key, long nonce) => _byKey.GetValueOrDefault(key)?.Find(ended => ended.Nonce == nonce);

    /// <summary>Removes all, and keeps no serial numbers.</summary>
    public void Clear()
    {
        _byKey.Clear();
        _order.Clear();
    }

    /// <summary>Adds a transaction that has ended.</summary>
    public void Add(T ended)
    {
        if (Find(ended.Key, ended.Nonce) is not null)
            return;
        if (!_byKey.TryAdd(ended.Key, [ended]))
            _byKey[ended.Key].Add(ended);
        _order.Enqueue(ended);
        if (_order.Count > capacity)
            DropOldest();
    }

    /// <summary>Drops the oldest transactions as long as they have expired, but keeps at least the given number.</summary>
    public void Expire(int least, Predicate<T> hasExpired)
    {
        while (_order.Count > least && hasExpired(_order.Peek()))
            DropOldest();
    }

    /// <summary>Releases the unused capacity.</summary>
    public void TrimExcess()
    {
        _byKey.TrimExcess();
        _order.TrimExcess();
    }

    private void DropOldest()
    {
        var oldest = _order.Dequeue();
        forgotten.Add(oldest.Serial);
        if (_byKey[oldest.Key] is { Count: > 1 } sameKey)
            sameKey.RemoveAt(0);
        else
            _byKey.Remove(oldest.Key);
    }
}

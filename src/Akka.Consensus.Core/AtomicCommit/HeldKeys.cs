namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>
/// The keys of a participant's state that its transactions hold, from the vote until the decision. A key can have several holders: those
/// that only read it, and after a recovery possibly others. It is free when the last holder releases it. Not thread-safe.
/// </summary>
internal class HeldKeys
{
    private readonly Dictionary<string, SortedList<TransactionId, bool>> _holders = [];
    private readonly Dictionary<TransactionId, List<string>> _keys = [];

    /// <summary>The first holder of a key; null if it is free.</summary>
    public TransactionId? HolderOf(string key) => HolderOf(key, mayShare: false);

    /// <summary>The holder that blocks others from a key; null if there is none.</summary>
    /// <param name="key">The key.</param>
    /// <param name="mayShare">Whether to ignore holders that only read the key.</param>
    public TransactionId? HolderOf(string key, bool mayShare) => HoldersOf(key, mayShare).Cast<TransactionId?>().FirstOrDefault();

    /// <summary>All holders that block others from a key.</summary>
    public IEnumerable<TransactionId> HoldersOf(string key, bool mayShare) =>
        _holders.TryGetValue(key, out var holders) ? mayShare ? holders.Where(h => !h.Value).Select(h => h.Key) : holders.Keys : [];

    /// <summary>Names the first of these keys that is held; null if none is.</summary>
    public string? DescribeConflict(IEnumerable<string> keys, bool mayShare, Func<TransactionId, bool>? counts = null) => keys
        .SelectMany(key => HoldersOf(key, mayShare).Where(counts ?? (_ => true)), (key, holder) => $"{key} is held by transaction {holder}")
        .FirstOrDefault();

    /// <summary>Records that a transaction holds keys.</summary>
    /// <param name="id">The transaction.</param>
    /// <param name="keys">The keys.</param>
    /// <param name="isShared">Whether the transaction only reads the keys, so that others may read them too.</param>
    public virtual void Hold(TransactionId id, IEnumerable<string> keys, bool isShared)
    {
        _keys.TryAdd(id, []);
        foreach (var key in keys)
        {
            _keys[id].Add(key);
            if (!_holders.TryGetValue(key, out var holders))
                _holders.Add(key, holders = []);
            holders[id] = isShared;
        }
    }

    /// <summary>Releases all keys of a transaction.</summary>
    public void Release(TransactionId id)
    {
        if (!_keys.Remove(id, out var keys))
            return;
        foreach (var key in keys)
        {
            if (_holders.TryGetValue(key, out var holders) && holders.Remove(id) && holders.Count == 0)
                _holders.Remove(key);
        }
    }
}

namespace Akka.Consensus.Core.Locks;

/// <summary>The locks in use, in the ordinal order of their names.</summary>
internal sealed class LockIndex
{
    private readonly SortedBlocks<string, NamedLock> _locks = new((named, name) => string.CompareOrdinal(named.Name, name));

    public int Count => _locks.Count;

    /// <summary>All of them, in order.</summary>
    public IEnumerable<NamedLock> All => _locks.All;

    public NamedLock? Find(string name) => _locks.Find(name);

    /// <summary>The locks with names after a given one, in order. For an empty name, all locks.</summary>
    public IEnumerable<NamedLock> After(string name) => _locks.After(name);

    /// <summary>Adds a lock, unless it is already there.</summary>
    public void Add(NamedLock named) => _locks.Add(named.Name, named);

    /// <summary>Removes a lock that has no holder, waiter or lock delay.</summary>
    public void ForgetIfIdle(NamedLock named)
    {
        if (named.IsIdle)
            _locks.Remove(named.Name);
    }

    public void Clear() => _locks.Clear();
}

using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Locks;

/// <summary>The locks in use, in the ordinal order of their names, and their claims. Not thread-safe.</summary>
/// <remarks>
/// A lock is either an object or in <see cref="PackedLocks"/>. Which of the two never changes an answer or a snapshot, so replicas may
/// differ in it. <c>Find</c> makes a lock an object, which the caller may change. <c>Peek</c> and the enumerations are for queries: they
/// change nothing, and may return copies.
/// </remarks>
/// <param name="recent">A lock is packed after this many later calls of <see cref="PackLater"/>, if it is plain then.</param>
internal sealed class LockStore(int recent)
{
    private readonly SortedBlocks<string, NamedLock> _locks = new((named, name) => string.CompareOrdinal(named.Name, name));
    private readonly ClaimIndex _claims = new();
    private readonly Queue<NamedLock> _recent = new();
    private PackedLocks _packed = new();

    public int LockCount => _locks.Count + _packed.Count;

    public int ClaimCount => _claims.Count + _packed.Count;

    /// <summary>How many locks are packed, and the size of their pages in bytes. It takes long to compute.</summary>
    public (int Count, long Bytes) CountPacked() => (_packed.Count, _packed.CountBytes());

    /// <summary>All locks, in order.</summary>
    public IEnumerable<NamedLock> Locks => Merge(_locks.All, _packed.All);

    /// <summary>All claims, in no order.</summary>
    public IEnumerable<Claim> Claims => _claims.All.Concat(_packed.All.Select(named => named.FirstHolder!));

    /// <summary>The locks with names after a given one, in order. For an empty name, all locks.</summary>
    public IEnumerable<NamedLock> After(string name) => Merge(_locks.After(name), _packed.After(name));

    public int CountOf(SessionId session) => _claims.CountOf(session) + _packed.CountOf(session);

    public NamedLock? Peek(string name) => _locks.TryFind(name, out var named) ? named : _packed.Find(name);

    public Claim? Peek(RequestId owner) => _claims.Find(owner) ?? _packed.Find(owner)?.FirstHolder;

    public NamedLock? Find(string name) => _locks.TryFind(name, out var named) ? named : Unpack(_packed.Find(name));

    public Claim? Find(RequestId owner) => _claims.Find(owner) ?? Unpack(_packed.Find(owner))?.FirstHolder;

    /// <summary>The claims of a session, oldest request first.</summary>
    public Claim[] FindAll(SessionId session)
    {
        foreach (var named in _packed.OfSession(session))
            Unpack(named);
        return _claims.OfSession(session);
    }

    /// <summary>Some claims of a session, for a query: the newest of those that are objects, and the oldest of the packed ones.</summary>
    public IEnumerable<Claim> SomeOf(SessionId session, int ofEach) =>
        _claims.OfSession(session).TakeLast(ofEach).Concat(_packed.OfSession(session, ofEach).Select(named => named.FirstHolder!));

    /// <summary>The claims of the owner of a claim that is an object, oldest request first.</summary>
    public IReadOnlyCollection<Claim> ClaimsOf(OwnerId ownerId) => _claims.Of(ownerId);

    /// <inheritdoc cref="ClaimIndex.AwaitedOf"/>
    public IReadOnlyCollection<Claim> AwaitedOf(OwnerId ownerId) => _claims.AwaitedOf(ownerId);

    /// <summary>Updates <see cref="AwaitedOf"/> after a claim has joined the queue or the holders of a lock.</summary>
    public void MarkAwaited(NamedLock named, Claim joined)
    {
        if (named.First is null)
            return;
        foreach (var holder in named.TakeNewHolders())
            _claims.MarkAwaited(holder);
        var inQueue = joined.At(named).Nodes?.QueueNode;
        if (inQueue?.Previous is { } before)
            _claims.MarkAwaited(before.Value);
        if (inQueue?.Next is not null)
            _claims.MarkAwaited(joined);
    }

    /// <inheritdoc cref="ClaimIndex.IsAlone"/>
    public bool IsAlone(Claim claim) => _claims.IsAlone(claim);

    /// <summary>Adds a lock, unless it is already there.</summary>
    public void Add(NamedLock named) => _locks.Add(named.Name, named);

    /// <summary>Adds a plain lock from a snapshot, with its holder.</summary>
    public void AddPacked(NamedLock named) => _packed.Add(named);

    /// <inheritdoc cref="ClaimIndex.Add"/>
    public void Add(Claim claim) =>
        Invariant.Require(_packed.Find(claim.Owner) is null && _claims.Add(claim), "a request was applied twice");

    /// <inheritdoc cref="ClaimIndex.Remove"/>
    public bool Remove(Claim claim) => _claims.Remove(claim);

    /// <summary>Removes a lock that has no holder, waiter or lock delay.</summary>
    public void ForgetIfIdle(NamedLock named)
    {
        if (named.IsIdle)
            _locks.Remove(named.Name);
    }

    /// <summary>
    /// A lock was asked for. Most are released soon, so only those that outlast many later ones are packed. Afterwards the caller must not
    /// use any lock or claim that it has found before.
    /// </summary>
    public void PackLater(NamedLock named)
    {
        _recent.Enqueue(named);
        if (_recent.Count <= recent || _recent.Dequeue() is not { IsPlain: true, FirstHolder: { } holder } old)
            return;
        _packed.Add(old);
        _locks.Remove(old.Name);
        _claims.Remove(holder);

        // The object may be in the queue once more.
        old.RemoveHolder(holder);
    }

    public void Clear()
    {
        _locks.Clear();
        _claims.Clear();
        _recent.Clear();
        _packed = new PackedLocks();
    }

    private static IEnumerable<NamedLock> Merge(IEnumerable<NamedLock> some, IEnumerable<NamedLock> others)
    {
        using var other = others.GetEnumerator();
        var hasOther = other.MoveNext();
        foreach (var named in some)
        {
            for (; hasOther && string.CompareOrdinal(other.Current.Name, named.Name) < 0; hasOther = other.MoveNext())
                yield return other.Current;
            yield return named;
        }

        for (; hasOther; hasOther = other.MoveNext())
            yield return other.Current;
    }

    private NamedLock? Unpack(NamedLock? copy)
    {
        if (copy is null)
            return null;
        _packed.Remove(copy);
        Add(copy);
        Add(copy.FirstHolder!);
        return copy;
    }
}

using System.Runtime.CompilerServices;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Locks;

/// <summary>
/// Locks that are <see cref="NamedLock.IsPlain"/>, by name and by request, stored in arrays without references. As objects such a lock
/// takes more than twice the memory, and the garbage collector must visit every one. Not thread-safe.
/// </summary>
/// <remarks>A lock has a numbered slot in a <see cref="LockPage"/>. The slots of removed locks are used again.</remarks>
internal sealed class PackedLocks
{
    private readonly List<LockPage> _pages = [];
    private readonly Stack<int> _freeSlots = new();
    private readonly Dictionary<SessionId, SortedBlocks<long, int>> _bySession = [];
    private readonly SortedBlocks<string, int> _byName;

    public PackedLocks() =>
        _byName = new([MethodImpl(StateReader.Optimized)] (slot, name) => PageOf(slot).NameAt(slot).SequenceCompareTo(name));

    public int Count => _byName.Count;

    /// <summary>The size of the pages, in bytes. It takes long to compute.</summary>
    public long CountBytes() => _pages.Sum(page => page.Bytes);

    /// <summary>Copies of all locks, in the order of their names. Do not change the collection while you read them.</summary>
    public IEnumerable<NamedLock> All => _byName.All.Select(Copy);

    public int CountOf(SessionId session) => _bySession.TryGetValue(session, out var own) ? own.Count : 0;

    /// <summary>A copy of a lock, with its holder; null if there is none.</summary>
    public NamedLock? Find(string name) => _byName.TryFind(name, out var slot) ? Copy(slot) : null;

    /// <summary>A copy of the lock that a request holds; null if there is none.</summary>
    public NamedLock? Find(RequestId owner) =>
        _bySession.TryGetValue(owner.Session, out var own) && own.TryFind(owner.Sequence, out var slot) ? Copy(slot) : null;

    /// <summary>Copies of the locks of a session.</summary>
    public NamedLock[] OfSession(SessionId session, int most = int.MaxValue) =>
        _bySession.TryGetValue(session, out var own) ? [.. own.All.Take(most).Select(Copy)] : [];

    /// <summary>Like <see cref="All"/>, for the names after a given one.</summary>
    public IEnumerable<NamedLock> After(string name) => _byName.After(name).Select(Copy);

    /// <summary>Stores a copy of a plain lock.</summary>
    [MethodImpl(StateReader.Optimized)]
    public void Add(NamedLock named)
    {
        var slot = _freeSlots.TryPop(out var free) ? free : Count;
        if (slot == _pages.Count * LockPage.Slots)
            _pages.Add(new LockPage());
        PageOf(slot).Write(slot, named);
        var (session, sequence) = named.FirstHolder!.Owner;
        if (!_bySession.TryGetValue(session, out var own))
            _bySession.Add(session, own = new(CompareSequence));
        Invariant.Require(_byName.Add(named.Name, slot) && own.Add(sequence, slot), "a lock or its holder is in the table twice");
    }

    /// <summary>Removes the lock of which this is a copy.</summary>
    public void Remove(NamedLock copy)
    {
        var (session, sequence) = copy.FirstHolder!.Owner;
        var own = _bySession[session];
        own.TryFind(sequence, out var slot);
        own.Remove(sequence);
        if (own.Count == 0)
            _bySession.Remove(session);
        _byName.Remove(copy.Name);
        PageOf(slot).Erase(slot);
        _freeSlots.Push(slot);
    }

    [MethodImpl(StateReader.Optimized)]
    private int CompareSequence(int slot, long wanted) => PageOf(slot).SequenceAt(slot).CompareTo(wanted);

    private LockPage PageOf(int slot) => _pages[slot / LockPage.Slots];

    private NamedLock Copy(int slot) => PageOf(slot).Read(slot);
}

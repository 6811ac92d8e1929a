using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Locks;

/// <summary>
/// One lock or semaphore, with its holders and its queue of waiters. It exists only while it has a holder, a waiter or a lock delay.
/// </summary>
/// <remarks>
/// The cost of a change does not depend on the number of holders and waiters. One log entry can release all locks of a session and grant
/// them to many waiters.
/// This class defines which modes are compatible. A new <see cref="LockMode"/> also needs higher limits for the fields <c>mode</c> in
/// consensus.proto, a name in Inspection/Words.cs, and the simulator's ReferenceQueues, ReferenceLocks and RandomAcquires.
/// </remarks>
internal sealed class NamedLock(string name, int permits)
{
    private Claim? _soleHolder;
    private Lists? _lists = permits == 0 ? null : new Lists { Permits = permits };

    /// <summary>Most locks never have a second holder or a waiter, and a list would take more memory than the lock itself.</summary>
    private sealed class Lists
    {
        public int Permits { get; init; }

        public LinkedList<Claim>? Holders { get; set; }

        /// <summary>What <see cref="Holders"/> hold together.</summary>
        public Holds Held { get; set; }

        /// <summary>Of <see cref="Holders"/>, at most so many at the end were added after <see cref="TakeNewHolders"/>.</summary>
        public int NewHolders { get; set; }

        public LinkedList<Claim>? Waiters { get; set; }

        public Dictionary<OwnerId, OwnerHolds>? HoldsByOwner { get; set; }

        public SortedSet<FencingToken>? Delays { get; set; }
    }

    /// <summary>What an owner that may have several claims holds of a lock.</summary>
    private sealed class OwnerHolds
    {
        /// <summary>In the order of their grants, so the tokens never decrease.</summary>
        public LinkedList<Claim> Claims { get; } = new();

        public Holds Held { get; set; }
    }

    /// <summary>Counts holds: all of them, those of two modes, and their permits.</summary>
    private readonly record struct Holds(int Count, int Exclusive, int Upgradeable, long Permits)
    {
        public static Holds Of(in Place place) =>
            new(1, place.Mode == LockMode.Exclusive ? 1 : 0, place.Mode == LockMode.Upgradeable ? 1 : 0, place.Count);

        public static Holds operator +(Holds a, Holds b) =>
            new(a.Count + b.Count, a.Exclusive + b.Exclusive, a.Upgradeable + b.Upgradeable, a.Permits + b.Permits);

        public static Holds operator -(Holds a, Holds b) =>
            new(a.Count - b.Count, a.Exclusive - b.Exclusive, a.Upgradeable - b.Upgradeable, a.Permits - b.Permits);
    }

    public string Name => name;

    /// <summary>The permits of a semaphore; 0 for a lock.</summary>
    public int Permits => _lists?.Permits ?? 0;

    /// <summary>The holders, in the order of their grants.</summary>
    public IReadOnlyCollection<Claim> Holders => _lists?.Holders ?? (IReadOnlyCollection<Claim>)(_soleHolder is null ? [] : [_soleHolder]);

    /// <summary>The only holder; null if there is none, or if the lock has had several.</summary>
    public Claim? SoleHolder => _soleHolder;

    /// <summary>The claim that has held it for the longest time; null if there is none.</summary>
    public Claim? FirstHolder => _soleHolder ?? _lists?.Holders?.First?.Value;

    /// <summary>The waiters, in the order of the queue.</summary>
    public IReadOnlyCollection<Claim> Waiters => _lists?.Waiters ?? (IReadOnlyCollection<Claim>)[];

    public Claim? First => _lists?.Waiters?.First?.Value;

    /// <summary>The lost grants whose delays prevent the next grant.</summary>
    public SortedSet<FencingToken> Delays => (_lists ??= new Lists()).Delays ??= [];

    /// <summary>Whether a lock delay prevents the next grant.</summary>
    public bool HasLockDelay => _lists?.Delays is { Count: > 0 };

    /// <summary>Whether it has nothing but a name and one plain holder, as most locks.</summary>
    public bool IsPlain => FirstHolder is { IsPlain: true } && (_soleHolder is not null || _lists!.Held.Count == 1)
        && First is null && !HasLockDelay && Permits == 0 && name.Length is > 0 and <= ResourceName.MaxBytes;

    public bool IsIdle => FirstHolder is null && First is null && !HasLockDelay;

    /// <summary>Whether a claim can hold the lock together with the present holders.</summary>
    /// <param name="claim">The claim.</param>
    /// <param name="place">What the claim wants of this lock.</param>
    /// <param name="areLeft">For a semaphore: whether enough permits are left, given how many are taken, how many are wanted, and how many
    /// there are.</param>
    public bool HasRoomFor(Claim claim, in Place place, Func<long, int, int, bool> areLeft)
    {
        var others = _soleHolder is { } sole ? Holds.Of(sole.At(this)) : _lists?.Held ?? default;
        if (place.Mode != LockMode.Permits && _lists?.HoldsByOwner?.GetValueOrDefault(claim.OwnerId) is { } own)
        {
            if (Covers(StrongestOf(own.Held), place.Mode))
                return true;
            others -= own.Held;
        }

        return !HasLockDelay && place.Mode switch
        {
            LockMode.Exclusive => others.Count == 0,
            LockMode.Shared => others.Exclusive == 0,
            LockMode.Upgradeable => others.Exclusive == 0 && others.Upgradeable == 0,
            LockMode.Permits => areLeft(others.Permits, place.Count, Permits),
            _ => throw Unknown(place.Mode),
        };
    }

    /// <summary>What an owner already holds of a lock, if the owner may have several claims.</summary>
    public (int Count, LockMode? StrongestMode, FencingToken Token) HoldsOf(OwnerId ownerId) =>
        _lists?.HoldsByOwner?.GetValueOrDefault(ownerId) is { } part
            ? (part.Claims.Count, StrongestOf(part.Held), part.Claims.Last!.Value.At(this).Token)
            : default((int, LockMode?, FencingToken));

    /// <summary>Whether an owner holds part of the lock.</summary>
    public bool IsHeldBy(OwnerId ownerId) => _lists?.HoldsByOwner is { } parts && parts.ContainsKey(ownerId);

    /// <summary>Whether a hold in one mode includes the other mode.</summary>
    public static bool Covers(LockMode held, LockMode wanted) =>
        held == LockMode.Exclusive || wanted == LockMode.Shared || held == wanted;

    /// <summary>Whether this holder alone is enough to block a claim.</summary>
    public bool Blocks(Claim holder, Claim claim) =>
        (holder.OwnerId != claim.OwnerId || Permits > 0) && WeightOf(holder) >= BlockingThresholdOf(claim);

    /// <summary>How much a holder blocks others: the number of its permits, or a weight that rises with the strength of its mode.</summary>
    public long WeightOf(Claim holder)
    {
        ref var held = ref holder.At(this);
        return held.Mode switch
        {
            LockMode.Exclusive => 3,
            LockMode.Upgradeable => 2,
            LockMode.Shared => 1,
            LockMode.Permits => held.Count,
            _ => throw Unknown(held.Mode),
        };
    }

    /// <summary>The weight from which a single holder is enough to block a claim.</summary>
    public long BlockingThresholdOf(Claim claim)
    {
        ref var wanted = ref claim.At(this);
        return wanted.Mode switch
        {
            LockMode.Exclusive => 1,
            LockMode.Upgradeable => 2,
            LockMode.Shared => 3,
            LockMode.Permits => (long)Permits - wanted.Count + 1,
            _ => throw Unknown(wanted.Mode),
        };
    }

    private static LockMode StrongestOf(Holds held) =>
        held.Exclusive > 0 ? LockMode.Exclusive : held.Upgradeable > 0 ? LockMode.Upgradeable : LockMode.Shared;

    private static InvariantException Unknown(LockMode mode) => new($"there is no lock mode {mode}");

    public void AddHolder(Claim claim)
    {
        if (_soleHolder is { } first)
        {
            _soleHolder = null;
            AddToHolders(first);
        }

        if (_lists?.Holders is null)
            _soleHolder = claim;
        else
            AddToHolders(claim);
        if (!claim.OwnerId.IsExplicit || Permits > 0)
            return;
        var parts = (_lists ??= new Lists()).HoldsByOwner ??= [];
        if (!parts.TryGetValue(claim.OwnerId, out var part))
            parts.Add(claim.OwnerId, part = new OwnerHolds());
        claim.NodesAt(this).OwnerHoldNode = part.Claims.AddLast(claim);
        part.Held += Holds.Of(claim.At(this));
    }

    /// <summary>The holders that were added since the last call, and perhaps some others. This spares a caller the walk over all.</summary>
    public IEnumerable<Claim> TakeNewHolders()
    {
        if (_soleHolder is { } sole)
            yield return sole;
        for (var node = _lists?.Holders?.Last; node is not null && _lists!.NewHolders > 0; node = node.Previous)
        {
            _lists.NewHolders--;
            yield return node.Value;
        }
    }

    public void RemoveHolder(Claim claim)
    {
        ref var place = ref claim.At(this);
        if (claim == _soleHolder)
            _soleHolder = null;
        else if (place.Nodes?.HolderNode is { } held)
            RemoveFromHolders(held);
        else
            return;
        var own = place.Nodes?.OwnerHoldNode;
        place.Nodes = null;
        if (own is null)
            return;
        var part = _lists!.HoldsByOwner![claim.OwnerId];
        part.Claims.Remove(own);
        part.Held -= Holds.Of(place);
        if (part.Claims.Count == 0)
            _lists.HoldsByOwner.Remove(claim.OwnerId);
    }

    /// <summary>
    /// Adds a claim to the queue. It goes to the end, unless its owner already holds part of the lock. Then it goes before all claims of
    /// owners that hold none, because they wait for that part anyway.
    /// </summary>
    /// <param name="claim">The claim.</param>
    /// <param name="most">How many claims of owners that hold a part may be before it. If there are more, it goes to the end too.</param>
    /// <returns>Its position in the queue, from 1.</returns>
    public int Enqueue(Claim claim, int most)
    {
        var line = (_lists ??= new Lists()).Waiters ??= new LinkedList<Claim>();
        var own = claim.NodesAt(this);
        if (IsHeldBy(claim.OwnerId))
        {
            var (before, place) = (line.First, 0);
            for (; before is not null && place < most && IsHeldBy(before.Value.OwnerId); before = before.Next)
                place++;
            if (before is not null && place < most)
            {
                own.QueueNode = line.AddBefore(before, claim);
                return place + 1;
            }
        }

        own.QueueNode = line.AddLast(claim);
        return line.Count;
    }

    /// <summary>Adds a claim from a snapshot. Claims must be added in the order in which they hold, or stand in the queue.</summary>
    public void Restore(Claim claim)
    {
        if (claim.IsHeld)
            AddHolder(claim);
        else
            Enqueue(claim, most: 0);
    }

    public void LeaveQueue(Claim claim)
    {
        ref var own = ref claim.At(this);
        if (own.Nodes?.QueueNode is not { } place)
            return;
        _lists!.Waiters!.Remove(place);
        own.Nodes = null;
    }

    private void AddToHolders(Claim claim)
    {
        _lists ??= new Lists();
        claim.NodesAt(this).HolderNode = (_lists.Holders ??= new LinkedList<Claim>()).AddLast(claim);
        _lists.Held += Holds.Of(claim.At(this));
        _lists.NewHolders = Math.Min(_lists.NewHolders + 1, _lists.Holders.Count);
    }

    private void RemoveFromHolders(LinkedListNode<Claim> holder)
    {
        _lists!.Holders!.Remove(holder);
        _lists.Held -= Holds.Of(holder.Value.At(this));
    }
}

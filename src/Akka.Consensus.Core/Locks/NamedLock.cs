namespace Akka.Consensus.Core.Locks;

/// <summary>
/// One lock or semaphore, with its holders and its queue of waiters. It exists only while it has a holder, a waiter or a lock delay.
/// </summary>
/// <remarks>
/// The cost of a change does not depend on the number of holders and waiters. One log entry can release all locks of a session and grant
/// them to many waiters.
/// </remarks>
internal sealed class NamedLock(string name, int permits)
{
    // Most locks never have a second holder, and a list would take more memory than the lock itself.
    private Claim? _soleHolder;
    private LinkedList<Claim>? _holders;
    private LinkedList<Claim>? _line;
    private Dictionary<OwnerId, Part>? _parts;
    private SortedSet<FencingToken>? _delays;
    private int _exclusive;
    private int _upgradeable;
    private long _taken;

    /// <summary>What an owner that may have several claims holds of a lock.</summary>
    private sealed class Part
    {
        /// <summary>In the order of their grants, so the tokens never decrease.</summary>
        public LinkedList<Claim> Claims { get; } = new();

        public int Exclusive { get; set; }

        public int Upgradeable { get; set; }
    }

    public string Name => name;

    /// <summary>The permits of a semaphore; 0 for a lock.</summary>
    public int Permits => permits;

    /// <summary>The holders, in the order of their grants.</summary>
    public IReadOnlyCollection<Claim> Holders => _holders ?? (IReadOnlyCollection<Claim>)(_soleHolder is null ? [] : [_soleHolder]);

    /// <summary>The claim that has held it for the longest time; null if there is none.</summary>
    public Claim? FirstHolder => _soleHolder ?? _holders?.First?.Value;

    /// <summary>The waiters, in the order of the queue.</summary>
    public IReadOnlyCollection<Claim> Line => _line ?? (IReadOnlyCollection<Claim>)[];

    public Claim? First => _line?.First?.Value;

    /// <summary>The lost grants whose delays prevent the next grant.</summary>
    public SortedSet<FencingToken> Delays => _delays ??= [];

    /// <summary>Whether a lock delay prevents the next grant.</summary>
    public bool IsKeptBack => _delays is { Count: > 0 };

    public bool IsIdle => FirstHolder is null && _line is null or { Count: 0 } && !IsKeptBack;

    /// <summary>Whether a claim can hold the lock together with the present holders.</summary>
    /// <param name="claim">The claim.</param>
    /// <param name="place">What the claim wants of this lock.</param>
    /// <param name="areLeft">For a semaphore: whether enough permits are left, given how many are taken, how many are wanted, and how many
    /// there are.</param>
    public bool HasRoomFor(Claim claim, in Place place, Func<long, int, int, bool> areLeft)
    {
        var others = (Holders: _holders?.Count ?? (_soleHolder is null ? 0 : 1), Exclusive: _exclusive, Upgradeable: _upgradeable);
        if (claim.OwnerId.IsExplicit && place.Mode != LockMode.Permits)
        {
            var own = OwnOf(claim.OwnerId);
            if (own.Best is { } best && Covers(best, place.Mode))
                return true;
            others = (others.Holders - own.Count, others.Exclusive - own.Exclusive, others.Upgradeable - own.Upgradeable);
        }

        return !IsKeptBack && place.Mode switch
        {
            LockMode.Exclusive => others.Holders == 0,
            LockMode.Shared => others.Exclusive == 0,
            LockMode.Upgradeable => others.Exclusive == 0 && others.Upgradeable == 0,
            LockMode.Permits => areLeft(_taken, place.Count, permits),
            _ => throw Unknown(place.Mode),
        };
    }

    /// <summary>What an owner already holds of a lock, if the owner may have several claims.</summary>
    public (int Count, int Exclusive, int Upgradeable, LockMode? Best, FencingToken Token) OwnOf(OwnerId ownerId)
    {
        if (_parts is null || !_parts.TryGetValue(ownerId, out var part))
            return default;
        var best = part.Exclusive > 0 ? LockMode.Exclusive : part.Upgradeable > 0 ? LockMode.Upgradeable : LockMode.Shared;
        return (part.Claims.Count, part.Exclusive, part.Upgradeable, best, part.Claims.Last!.Value.At(this).Token);
    }

    /// <summary>Whether an owner holds part of the lock.</summary>
    public bool IsPartOf(OwnerId ownerId) => _parts is not null && _parts.ContainsKey(ownerId);

    /// <summary>Whether a hold in one mode includes the other mode.</summary>
    public static bool Covers(LockMode held, LockMode wanted) =>
        held == LockMode.Exclusive || wanted == LockMode.Shared || held == wanted;

    /// <summary>Whether this holder alone is enough to block a claim.</summary>
    public bool IsBarredBy(Claim holder, Claim claim) =>
        (holder.OwnerId != claim.OwnerId || permits > 0) && WeightOf(holder) >= BarOf(claim);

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
    public long BarOf(Claim claim)
    {
        ref var wanted = ref claim.At(this);
        return wanted.Mode switch
        {
            LockMode.Exclusive => 1,
            LockMode.Upgradeable => 2,
            LockMode.Shared => 3,
            LockMode.Permits => (long)permits - wanted.Count + 1,
            _ => throw Unknown(wanted.Mode),
        };
    }

    private static InvariantException Unknown(LockMode mode) => new($"there is no lock mode {mode}");

    public void Admit(Claim claim)
    {
        ref var place = ref claim.At(this);
        if (_soleHolder is { } first)
        {
            (_holders, _soleHolder) = (new LinkedList<Claim>(), null);
            first.At(this).AmongHolders = _holders.AddLast(first);
        }

        if (_holders is null)
            _soleHolder = claim;
        else
            place.AmongHolders = _holders.AddLast(claim);
        Count(place, 1);
        if (!claim.OwnerId.IsExplicit || permits > 0)
            return;
        _parts ??= [];
        if (!_parts.TryGetValue(claim.OwnerId, out var part))
            _parts.Add(claim.OwnerId, part = new Part());
        place.AmongOwn = part.Claims.AddLast(claim);
        Count(part, place.Mode, 1);
    }

    public void Dismiss(Claim claim)
    {
        ref var place = ref claim.At(this);
        if (claim == _soleHolder)
            _soleHolder = null;
        else if (place.AmongHolders is { } held)
            _holders!.Remove(held);
        else
            return;
        place.AmongHolders = null;
        Count(place, -1);
        if (place.AmongOwn is not { } own)
            return;
        place.AmongOwn = null;
        var part = _parts![claim.OwnerId];
        part.Claims.Remove(own);
        Count(part, place.Mode, -1);
        if (part.Claims.Count == 0)
            _parts.Remove(claim.OwnerId);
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
        _line ??= new LinkedList<Claim>();
        ref var own = ref claim.At(this);
        if (IsPartOf(claim.OwnerId))
        {
            var (before, place) = (_line.First, 0);
            for (; before is not null && place < most && IsPartOf(before.Value.OwnerId); before = before.Next)
                place++;
            if (before is not null && place < most)
            {
                own.QueueNode = _line.AddBefore(before, claim);
                return place + 1;
            }
        }

        own.QueueNode = _line.AddLast(claim);
        return _line.Count;
    }

    /// <summary>Adds a claim from a snapshot. Claims must be added in the order in which they hold, or stand in the queue.</summary>
    public void Restore(Claim claim)
    {
        if (claim.IsHeld)
            Admit(claim);
        else
            claim.At(this).QueueNode = (_line ??= new LinkedList<Claim>()).AddLast(claim);
    }

    public void LeaveQueue(Claim claim)
    {
        ref var own = ref claim.At(this);
        if (own.QueueNode is not { } place)
            return;
        _line!.Remove(place);
        own.QueueNode = null;
    }

    private void Count(in Place place, int by)
    {
        _exclusive += place.Mode == LockMode.Exclusive ? by : 0;
        _upgradeable += place.Mode == LockMode.Upgradeable ? by : 0;
        _taken += (long)by * place.Count;
    }

    private static void Count(Part part, LockMode mode, int by)
    {
        part.Exclusive += mode == LockMode.Exclusive ? by : 0;
        part.Upgradeable += mode == LockMode.Upgradeable ? by : 0;
    }
}

using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Locks;

/// <summary>The owner of a claim. Claims of the same owner do not exclude each other.</summary>
/// <param name="Session">The session.</param>
/// <param name="Id">The number that the session chose for the owner. A claim without one is an owner of its own: then this is minus the
/// number of its request.</param>
internal readonly record struct OwnerId(SessionId Session, long Id)
{
    /// <summary>Whether the owner may have several claims.</summary>
    public bool IsExplicit => Id > 0;
}

/// <summary>What a claim holds or wants of one lock.</summary>
internal struct Place
{
    public NamedLock Lock;
    public LockMode Mode;
    public int Count;
    public FencingToken Token;

    /// <summary>Null while the claim is in no list of the lock, as most holders are.</summary>
    public PlaceNodes? Nodes;
}

/// <summary>The nodes of a claim in the lists of one lock.</summary>
internal sealed class PlaceNodes
{
    /// <summary>Its node in the queue, while it waits.</summary>
    public LinkedListNode<Claim>? QueueNode { get; set; }

    /// <summary>Its node among the holders, while it holds a lock that has had several.</summary>
    public LinkedListNode<Claim>? HolderNode { get; set; }

    /// <summary>Its node among the claims of its owner that hold the lock.</summary>
    public LinkedListNode<Claim>? OwnerHoldNode { get; set; }
}

/// <summary>One acquire request: it waits for its locks, then holds all of them.</summary>
internal sealed class Claim
{
    private Options? _options;
    private Place _onlyPlace;
    private TimeSpan _since = TimeSpan.MinValue;

    /// <summary>Creates a claim. The caller fills in its <see cref="Places"/>.</summary>
    /// <param name="owner">The request.</param>
    /// <param name="ownerId">The number that the session chose for the owner; 0 for none.</param>
    /// <param name="locks">The number of its locks.</param>
    /// <param name="delay">See <see cref="Delay"/>.</param>
    /// <param name="value">See <see cref="Value"/>.</param>
    public Claim(RequestId owner, long ownerId, int locks, TimeSpan delay, string? value)
    {
        Owner = owner;
        if (ownerId > 0 || locks != 1 || delay != TimeSpan.Zero || value is not null)
            _options = new Options(ownerId, locks == 1 ? null : new Place[locks], delay, value);
    }

    /// <summary>What most claims do not have. It is kept apart, so that they take less memory.</summary>
    private sealed record Options(long OwnerId = 0, Place[]? Places = null, TimeSpan Delay = default, string? Value = null)
    {
        public string? Note { get; set; }

        public LinkedListNode<Claim>? OwnerNode { get; set; }

        public LinkedListNode<Claim>? AwaitedNode { get; set; }
    }

    public RequestId Owner { get; }

    public OwnerId OwnerId => new(Owner.Session, _options is { OwnerId: > 0 and var id } ? id : -Owner.Sequence);

    /// <summary>In the order of the request.</summary>
    public Span<Place> Places => _options?.Places ?? new Span<Place>(ref _onlyPlace);

    public bool IsHeld { get; set; }

    /// <summary>Whether it is for one exclusive lock, and has no owner id, delay, value or note.</summary>
    public bool IsPlain => _options is null && _onlyPlace is { Mode: LockMode.Exclusive, Count: 0 };

    /// <summary>Its node among the claims of its owner, if the owner may have several.</summary>
    public LinkedListNode<Claim>? OwnerNode
    {
        get => _options?.OwnerNode;
        set => (_options ??= new Options()).OwnerNode = value;
    }

    /// <summary>Its node in <see cref="ClaimIndex.AwaitedOf"/>, if it is there and its owner may have several claims.</summary>
    public LinkedListNode<Claim>? AwaitedNode
    {
        get => _options?.AwaitedNode;
        set => (_options ??= new Options()).AwaitedNode = value;
    }

    /// <summary>The lock delay: how long the locks are not granted to others if this claim is lost.</summary>
    public TimeSpan Delay => _options?.Delay ?? TimeSpan.Zero;

    /// <summary>The text that others can read while the claim holds or waits.</summary>
    public string? Value => _options?.Value;

    /// <summary>The note of the previous holder.</summary>
    public string? Note => _options?.Note;

    /// <summary>How many bytes of memory its lock delays will take if it is lost. This memory is reserved from the beginning.</summary>
    public long DelayBytes => Delay > TimeSpan.Zero ? SumOfNames(LockFootprint.OfDelay) : 0;

    /// <summary>How many bytes of memory it takes, including its note and the memory reserved for lock delays.</summary>
    public long Bytes => LockFootprint.OfRequest(OwnerId, Value) + Footprint.Of(Note) + DelayBytes + SumOfNames(LockFootprint.OfLock);

    /// <summary>When it began to hold or to wait, on the clock of this replica. Only for display, and not part of a snapshot.</summary>
    public TimeSpan? Since
    {
        get => _since == TimeSpan.MinValue ? null : _since;
        set => _since = value ?? TimeSpan.MinValue;
    }

    public FencingToken Token => Places[0].Token;

    /// <summary>What it holds or wants of one of its locks.</summary>
    public ref Place At(NamedLock named) => ref Places[IndexOf(named)];

    /// <summary>The position of one of its locks in <see cref="Places"/>.</summary>
    public int IndexOf(NamedLock named)
    {
        var places = Places;
        var i = 0;
        while (places[i].Lock != named)
            i++;
        return i;
    }

    /// <summary>Its nodes in the lists of one of its locks.</summary>
    public PlaceNodes NodesAt(NamedLock named) => At(named).Nodes ??= new PlaceNodes();

    /// <summary>Keeps the note of the previous holder.</summary>
    public void SetNote(string note) => (_options ??= new Options()).Note = note;

    public Granted Answer() =>
        new(Token) { Others = _options?.Places is { } several ? [.. several.Skip(1).Select(p => p.Token)] : [], Note = Note };

    private long SumOfNames(Func<string, long> bytesOf)
    {
        var bytes = 0L;
        foreach (ref readonly var place in Places)
            bytes += bytesOf(place.Lock.Name);
        return bytes;
    }
}

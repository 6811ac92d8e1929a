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
/// <param name="owner">The request.</param>
/// <param name="ownerId">The number that the session chose for the owner; 0 for none.</param>
/// <param name="places">Its locks.</param>
/// <param name="delay">See <see cref="Delay"/>.</param>
/// <param name="value">See <see cref="Value"/>.</param>
internal sealed class Claim(RequestId owner, long ownerId, Place[] places, TimeSpan delay, string? value)
{
    private Options? _options = ownerId > 0 || delay != TimeSpan.Zero || value is not null ? new Options(ownerId, delay, value) : null;
    private TimeSpan _since = TimeSpan.MinValue;

    /// <summary>What most claims do not have. It is kept apart, so that they take less memory.</summary>
    private sealed record Options(long OwnerId = 0, TimeSpan Delay = default, string? Value = null)
    {
        public string? Note { get; set; }

        public LinkedListNode<Claim>? OwnerNode { get; set; }
    }

    public RequestId Owner => owner;

    public OwnerId OwnerId => new(owner.Session, _options is { OwnerId: > 0 and var id } ? id : -owner.Sequence);

    /// <summary>In the order of the request.</summary>
    public Place[] Places => places;

    public bool IsHeld { get; set; }

    /// <summary>Its node among the claims of its owner, if the owner may have several.</summary>
    public LinkedListNode<Claim>? OwnerNode
    {
        get => _options?.OwnerNode;
        set => (_options ??= new Options()).OwnerNode = value;
    }

    /// <summary>The lock delay: how long the locks are not granted to others if this claim is lost.</summary>
    public TimeSpan Delay => _options?.Delay ?? TimeSpan.Zero;

    /// <summary>The text that others can read while the claim holds or waits.</summary>
    public string? Value => _options?.Value;

    /// <summary>The note of the previous holder.</summary>
    public string? Note => _options?.Note;

    /// <summary>How many bytes of memory its lock delays will take if it is lost. This memory is reserved from the beginning.</summary>
    public long DelayBytes => Delay > TimeSpan.Zero ? places.Sum(p => LockFootprint.OfDelay(p.Lock.Name)) : 0;

    /// <summary>How many bytes of memory it takes, including its note and the memory reserved for lock delays.</summary>
    public long Bytes
    {
        get
        {
            var bytes = LockFootprint.OfRequest(OwnerId, Value) + Footprint.Of(Note) + DelayBytes;
            foreach (ref readonly var place in places.AsSpan())
                bytes += LockFootprint.OfLock(place.Lock.Name);
            return bytes;
        }
    }

    /// <summary>When it began to hold or to wait, on the clock of this replica. Only for display, and not part of a snapshot.</summary>
    public TimeSpan? Since
    {
        get => _since == TimeSpan.MinValue ? null : _since;
        set => _since = value ?? TimeSpan.MinValue;
    }

    public FencingToken Token => places[0].Token;

    /// <summary>What it holds or wants of one of its locks.</summary>
    public ref Place At(NamedLock named)
    {
        var i = 0;
        while (places[i].Lock != named)
            i++;
        return ref places[i];
    }

    /// <summary>Its nodes in the lists of one of its locks.</summary>
    public PlaceNodes NodesAt(NamedLock named) => At(named).Nodes ??= new PlaceNodes();

    /// <summary>Keeps the note of the previous holder.</summary>
    public void SetNote(string note) => (_options ??= new Options()).Note = note;

    public Granted Answer() => new(Token) { Others = places.Length == 1 ? [] : [.. places.Skip(1).Select(p => p.Token)], Note = Note };
}

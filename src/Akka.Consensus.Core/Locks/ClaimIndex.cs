using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Locks;

/// <summary>Claims by request, by session and by owner.</summary>
internal sealed class ClaimIndex
{
    private readonly Dictionary<SessionId, SortedBlocks<long, Claim>> _bySession = [];
    private readonly Dictionary<OwnerId, LinkedList<Claim>> _byOwner = [];
    private readonly Dictionary<OwnerId, LinkedList<Claim>> _awaited = [];

    public int Count { get; private set; }

    public IEnumerable<Claim> All => _bySession.Values.SelectMany(own => own.All);

    public Claim? Find(RequestId owner) =>
        _bySession.TryGetValue(owner.Session, out var own) && own.TryFind(owner.Sequence, out var claim) ? claim : null;

    public int CountOf(SessionId session) => _bySession.TryGetValue(session, out var own) ? own.Count : 0;

    /// <summary>The claims of a session, oldest request first.</summary>
    public Claim[] OfSession(SessionId session) => _bySession.TryGetValue(session, out var own) ? [.. own.All] : [];

    /// <summary>The claims of an owner, oldest request first.</summary>
    public IReadOnlyCollection<Claim> Of(OwnerId ownerId)
    {
        if (ownerId.IsExplicit)
            return _byOwner.TryGetValue(ownerId, out var claims) ? claims : [];
        return Find(new RequestId(ownerId.Session, -ownerId.Id)) is { } only ? [only] : [];
    }

    /// <summary>
    /// Every claim of an owner for which another claim waits, and perhaps more of its claims, in no order. An owner may have thousands of
    /// claims for which nobody has ever waited.
    /// </summary>
    public IReadOnlyCollection<Claim> AwaitedOf(OwnerId ownerId) =>
        !ownerId.IsExplicit ? Of(ownerId) : _awaited.TryGetValue(ownerId, out var claims) ? claims : [];

    /// <summary>Puts a claim into <see cref="AwaitedOf"/>, until it is removed.</summary>
    public void MarkAwaited(Claim claim)
    {
        if (!claim.OwnerId.IsExplicit || claim.AwaitedNode is not null)
            return;
        if (!_awaited.TryGetValue(claim.OwnerId, out var claims))
            _awaited.Add(claim.OwnerId, claims = []);
        claim.AwaitedNode = claims.AddLast(claim);
    }

    /// <summary>Whether its owner has no other claim. Then no earlier request can wait for this owner.</summary>
    public bool IsAlone(Claim claim) => !claim.OwnerId.IsExplicit || _byOwner[claim.OwnerId].Count == 1;

    /// <summary>Adds a claim. Of several claims of an owner, the oldest must be added first.</summary>
    /// <returns>False if its request has one already.</returns>
    public bool Add(Claim claim)
    {
        if (!_bySession.TryGetValue(claim.Owner.Session, out var own))
            _bySession.Add(claim.Owner.Session, own = new((other, sequence) => other.Owner.Sequence.CompareTo(sequence)));
        if (!own.Add(claim.Owner.Sequence, claim))
            return false;
        Count++;
        if (!claim.OwnerId.IsExplicit)
            return true;
        if (!_byOwner.TryGetValue(claim.OwnerId, out var claims))
            _byOwner.Add(claim.OwnerId, claims = []);

        // Sorted by number, not by arrival: a replica restored from a snapshot does not know the order of arrival. The loop is short,
        // because at most a window of requests can be newer.
        var before = claims.Last;
        while (before is not null && before.Value.Owner.Sequence > claim.Owner.Sequence)
            before = before.Previous;
        claim.OwnerNode = before is null ? claims.AddFirst(claim) : claims.AddAfter(before, claim);
        return true;
    }

    /// <returns>Whether the claim was there.</returns>
    public bool Remove(Claim claim)
    {
        var (session, sequence) = claim.Owner;
        if (!_bySession.TryGetValue(session, out var own) || !own.Remove(sequence))
            return false;
        Count--;
        if (own.Count == 0)
            _bySession.Remove(session);
        Unlink(_byOwner, claim.OwnerNode);
        Unlink(_awaited, claim.AwaitedNode);
        return true;
    }

    public void Clear()
    {
        _bySession.Clear();
        _byOwner.Clear();
        _awaited.Clear();
        Count = 0;
    }

    private static void Unlink(Dictionary<OwnerId, LinkedList<Claim>> lists, LinkedListNode<Claim>? node)
    {
        if (node?.List is not { } ofOwner)
            return;
        ofOwner.Remove(node);
        if (ofOwner.Count == 0)
            lists.Remove(node.Value.OwnerId);
    }
}

using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Core.SinglePaxos;

/// <summary>
/// One ballot of a proposer, in one or more instances. Phase 2 begins when a quorum has promised in every instance. An instance in which
/// the ballot is refused drops out. Not thread-safe.
/// </summary>
/// <remarks>Lamport, "Paxos Made Simple" (2001), §2.2: the proposer, phases 1 and 2.</remarks>
internal class Attempt(Ballot ballot, Quorum quorum)
{
    private readonly SortedDictionary<InstanceId, Item> _items = [];
    private readonly List<Proposal> _chosen = [];
    private readonly List<InstanceId> _open = [];

    private sealed record Item(Value? Own)
    {
        public HashSet<NodeId> Promises { get; } = [];

        public HashSet<NodeId> Votes { get; } = [];

        public Vote? Highest { get; set; }
    }

    /// <summary>The ballot.</summary>
    public Ballot Ballot => ballot;

    /// <summary>Whether phase 2 has begun.</summary>
    public bool IsProposing { get; private set; }

    /// <summary>Whether no instance is left.</summary>
    public bool IsOver => _items.Count == 0;

    /// <summary>When the messages of the current phase were last sent.</summary>
    public TimeSpan SentAt { get; set; }

    /// <summary>Adds an instance. Call this before the first message is sent.</summary>
    /// <param name="instance">The instance.</param>
    /// <param name="own">The value to propose if no acceptor of the quorum has accepted one; null to propose nothing.</param>
    public void Add(InstanceId instance, Value? own) => _items.Add(instance, new Item(own));

    /// <summary>The messages of the current phase, for every acceptor. Sending them again is harmless.</summary>
    public IEnumerable<IMessage> Messages() => IsProposing
        ? MessageBatch.Split(_items.Select(i => new Proposal(i.Key, ValueOf(i.Value)!))).Select(p => new Accept(ballot, p))
        : MessageBatch.Split(_items.Keys).Select(i => new Prepare(ballot, i));

    /// <summary>Takes the promise of an acceptor.</summary>
    /// <returns>Whether phase 2 begins now.</returns>
    public bool Receive(NodeId from, Promise promise)
    {
        if (!IsCurrent(promise.Ballot) || IsProposing)
            return false;
        foreach (var (instance, accepted) in promise.Instances)
        {
            if (!_items.TryGetValue(instance, out var item))
                continue;
            Count(item.Promises, from);
            if (accepted is { } vote && (item.Highest is not { } known || IsNewer(vote.Ballot, known.Ballot)))
                item.Highest = vote;
        }

        return TryPropose();
    }

    /// <summary>Takes the vote of an acceptor.</summary>
    public void Receive(NodeId from, Accepted accepted)
    {
        if (accepted.Ballot != ballot || !IsProposing)
            return;
        foreach (var instance in accepted.Instances)
        {
            if (!_items.TryGetValue(instance, out var item))
                continue;
            item.Votes.Add(from);
            if (!HasVotes(item.Votes))
                continue;
            _chosen.Add(new Proposal(instance, ValueOf(item)!));
            _items.Remove(instance);
        }
    }

    /// <summary>Drops an instance in which an acceptor refused the ballot.</summary>
    /// <returns>Whether the instance was still part of the attempt.</returns>
    public bool Drop(InstanceId instance) => _items.Remove(instance);

    /// <summary>Begins phase 2 if a quorum has promised in every remaining instance, and at least one remains.</summary>
    /// <returns>Whether there are values to propose now.</returns>
    public bool TryPropose()
    {
        if (IsProposing || IsOver || !_items.Values.All(i => HasPromises(i.Promises)))
            return false;
        IsProposing = true;
        _open.AddRange(_items.Where(i => ValueOf(i.Value) is null).Select(i => i.Key));
        foreach (var instance in _open)
            _items.Remove(instance);
        return !IsOver;
    }

    /// <summary>The values chosen since the last call.</summary>
    public IReadOnlyList<Proposal> TakeChosen() => Take(_chosen);

    /// <summary>The instances, since the last call, in which the quorum had accepted nothing and there was no value to propose.</summary>
    public IReadOnlyList<InstanceId> TakeOpen() => Take(_open);

    /// <summary>Whether a promise belongs to this ballot, and not to an earlier one.</summary>
    protected virtual bool IsCurrent(Ballot promised) => promised == ballot;

    /// <summary>Whether a quorum has promised.</summary>
    protected virtual bool HasPromises(IReadOnlySet<NodeId> promises) => quorum.IsPhase1(promises);

    /// <summary>Whether a quorum has accepted, so that the value is chosen.</summary>
    protected virtual bool HasVotes(IReadOnlySet<NodeId> votes) => quorum.IsPhase2(votes);

    /// <summary>Counts a promise, once per acceptor.</summary>
    protected virtual void Count(HashSet<NodeId> promises, NodeId from) => promises.Add(from);

    /// <summary>Whether a vote takes precedence over another. Only the value of the highest ballot may have been chosen.</summary>
    protected virtual bool IsNewer(Ballot ballot, Ballot known) => ballot > known;

    private static Value? ValueOf(Item item) => item.Highest?.Value ?? item.Own;

    private static List<T> Take<T>(List<T> items)
    {
        List<T> taken = [.. items];
        items.Clear();
        return taken;
    }
}

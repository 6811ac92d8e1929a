using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.SinglePaxos;

/// <summary>The durable state of an acceptor: the promise and the last vote of each instance. Not thread-safe.</summary>
/// <param name="minGarbage">With fewer obsolete entries than this, it is not worth rewriting the journal.</param>
internal class AcceptorState(int minGarbage = AcceptorState.MinGarbage)
{
    /// <summary>The usual number of obsolete entries from which the journal is rewritten.</summary>
    public const int MinGarbage = 1024;

    private readonly Dictionary<InstanceId, (Ballot Promised, Vote? Accepted)> _instances = [];
    private int _garbage;

    /// <summary>The number of stored instances.</summary>
    public int Count => _instances.Count;

    /// <summary>The stored instances, in order.</summary>
    public IEnumerable<InstanceId> Instances => _instances.Keys.Order();

    /// <summary>The number of entries that a checkpoint would write.</summary>
    protected virtual int CheckpointSize => _instances.Count;

    protected bool IsCheckpointDue => _garbage > minGarbage + CheckpointSize;

    /// <summary>The promised ballot of an instance: lower ballots are refused. Never decreases (P1).</summary>
    public Ballot PromisedIn(InstanceId instance) => _instances.TryGetValue(instance, out var known) ? known.Promised : Ballot.Zero;

    /// <summary>The last vote in this instance; null if there is none.</summary>
    public Vote? AcceptedIn(InstanceId instance) => _instances.TryGetValue(instance, out var known) ? known.Accepted : null;

    /// <summary>The last votes in these instances.</summary>
    public IReadOnlyList<AcceptedState> AcceptedStates(IReadOnlyList<InstanceId> instances) =>
        [.. instances.Select(i => new AcceptedState(i, AcceptedIn(i)))];

    /// <summary>Restores a stored event.</summary>
    public virtual void Recover(IEvent stored)
    {
        switch (stored)
        {
            case Promised promised:
                Apply(promised);
                break;
            case Voted voted:
                Apply(voted);
                break;
            case VotesCopied copied:
                Apply(copied);
                break;
            case Forgotten forgotten:
                Apply(forgotten);
                break;
            case AcceptorCheckpoint kept:
                Restore(kept.Instances);
                break;
            default:
                throw new InvariantException($"an acceptor does not store {stored.GetType().Name}");
        }
    }

    /// <summary>Stores a promise.</summary>
    public void Promise(Ballot ballot, IReadOnlyList<InstanceId> instances, Effects effects)
    {
        foreach (var instance in instances)
            Invariant.Require(ballot > PromisedIn(instance), "P1: a promise never goes down");
        var promised = NewPromised(ballot, instances);
        effects.Persist(promised);
        Apply(promised);
    }

    /// <summary>Stores a vote.</summary>
    public void Vote(Ballot ballot, IReadOnlyList<Proposal> proposals, Effects effects)
    {
        foreach (var (instance, _) in proposals)
            Invariant.Require(ballot >= PromisedIn(instance), "P2: no vote below the promise");
        var voted = NewVoted(ballot, proposals);
        effects.Persist(voted);
        Apply(voted);
    }

    /// <summary>Stores those votes of another acceptor that are higher than this one's.</summary>
    public void Copy(IEnumerable<AcceptedState> votes, Effects effects)
    {
        var copied = new VotesCopied([.. votes.Where(v => v.Accepted?.Ballot > (AcceptedIn(v.Instance)?.Ballot ?? Ballot.Zero))]);
        if (copied.Votes.Count == 0)
            return;
        effects.Persist(copied);
        Apply(copied);
    }

    /// <summary>Drops instances that are no longer needed.</summary>
    public void Forget(IReadOnlyList<InstanceId> instances, Effects effects)
    {
        var known = instances.Where(_instances.ContainsKey).ToList();
        if (known.Count == 0)
            return;
        var forgotten = new Forgotten(known);
        Apply(forgotten);
        if (IsCheckpointDue)
            Checkpoint(effects);
        else
            effects.Persist(forgotten);
    }

    /// <summary>Stores the whole state.</summary>
    protected void Checkpoint(Effects effects)
    {
        effects.Persist(NewCheckpoint([.. Instances.Select(i => new InstanceState(i, PromisedIn(i), AcceptedIn(i)))]));
        _garbage = 0;
    }

    /// <summary>Creates the event of a promise.</summary>
    protected virtual Promised NewPromised(Ballot ballot, IReadOnlyList<InstanceId> instances) => new(ballot, instances);

    /// <summary>Creates the event of a vote.</summary>
    protected virtual Voted NewVoted(Ballot ballot, IReadOnlyList<Proposal> proposals) => new(ballot, proposals);

    /// <summary>Creates the checkpoint, which replaces all earlier events.</summary>
    protected virtual ICheckpoint NewCheckpoint(IReadOnlyList<InstanceState> instances) => new AcceptorCheckpoint(instances);

    /// <summary>Restores a checkpoint.</summary>
    protected void Restore(IReadOnlyList<InstanceState> instances)
    {
        _instances.Clear();
        _garbage = 0;
        foreach (var (instance, promised, accepted) in instances)
            _instances.Add(instance, (promised, accepted));
    }

    private void Apply(Promised promised)
    {
        foreach (var instance in promised.Instances)
            _instances[instance] = (promised.Ballot, AcceptedIn(instance));
    }

    private void Apply(Voted voted)
    {
        foreach (var (instance, value) in voted.Proposals)
            _instances[instance] = (voted.Ballot, new Vote(voted.Ballot, value));
    }

    private void Apply(VotesCopied copied)
    {
        foreach (var (instance, vote) in copied.Votes)
            _instances[instance] = (vote!.Value.Ballot > PromisedIn(instance) ? vote.Value.Ballot : PromisedIn(instance), vote);
    }

    private void Apply(Forgotten forgotten)
    {
        foreach (var instance in forgotten.Instances)
            _garbage += _instances.Remove(instance) ? 1 : 0;
    }
}

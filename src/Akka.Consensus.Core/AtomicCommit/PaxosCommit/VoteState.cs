using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Core.SinglePaxos;

namespace Akka.Consensus.Core.AtomicCommit.PaxosCommit;

/// <summary>
/// The durable state of an acceptor of votes: its promises and votes, and the outcomes of ended transactions. Not thread-safe.
/// </summary>
internal class VoteState : AcceptorState
{
    private readonly Dictionary<string, Transaction> _open = [];
    private readonly ForgottenSerials _forgotten;

    // The name of the instances stands for the id and the nonce.
    private readonly RecentOutcomes _ended;
    private readonly Dictionary<string, YesVotes> _stacked = [];
    private readonly List<Transaction> _toDrop = [];
    private bool _hasWritten;

    /// <summary>An acceptor's memory, empty. With few outcomes to remember, checkpoints are small and come sooner.</summary>
    public VoteState(CommitSettings settings)
        : base((int)Math.Min(MinGarbage, 8L * settings.MaxOutcomes))
    {
        _forgotten = new ForgottenSerials();
        _ended = new RecentOutcomes(settings.MaxOutcomes, _forgotten);
    }

    /// <summary>The transactions with stored promises or votes.</summary>
    public IReadOnlyCollection<Transaction> Open => [.. _open.Values.OrderBy(VoteValue.NameOf, StringComparer.Ordinal)];

    /// <summary>The transactions that wait for <see cref="DropEnded"/>.</summary>
    public IReadOnlyList<Transaction> ToDrop => _toDrop;

    /// <summary>The number of remembered outcomes.</summary>
    public int EndedCount => _ended.Count;

    protected override int CheckpointSize => base.CheckpointSize + _ended.Count;

    /// <summary>The transaction with this instance name, if promises or votes of it are stored; otherwise null.</summary>
    public Transaction? Find(string name) => _open.GetValueOrDefault(name);

    /// <summary>The votes of this transaction, if they wait for a predecessor's outcome; otherwise null.</summary>
    public YesVotes? Stacked(string name) => _stacked.GetValueOrDefault(name);

    /// <summary>Whether a promise or a vote of the transaction is stored.</summary>
    public bool Knows(Transaction transaction) => _open.ContainsKey(VoteValue.NameOf(transaction))
        || VoteValue.InstancesOf(transaction).Any(instance => PromisedIn(instance) > Ballot.Zero || AcceptedIn(instance) is not null);

    /// <summary>The outcome of the transaction with this instance name; null if it has not ended, or has been forgotten.</summary>
    public VotesEnded? Ended(string name) =>
        _ended.Find(new TransactionId(name)) is { } ended ? new(name, ended.Serial, ended.Decision, ended.Reason) : null;

    /// <summary>Whether an unknown transaction may have ended and been forgotten.</summary>
    public virtual bool MayHaveForgotten(Transaction transaction) => _forgotten.MayInclude(transaction.SerialNumber);

    /// <summary>
    /// Makes sure that a transaction that is unknown now is still unknown after a crash. Votes whose write seemed to fail before a restart
    /// may still land, until a new row is written. Tell others only when this is durable.
    /// </summary>
    public void StoreForgotten(Effects effects)
    {
        if (!_hasWritten)
            Checkpoint(effects);
        _hasWritten = true;
    }

    public override void Recover(IEvent stored)
    {
        switch (stored)
        {
            case VotesEnded ended:
                Apply(ended);
                break;
            case VotesCheckpoint kept:
                Restore(kept.Instances);
                _open.Clear();
                _stacked.Clear();
                foreach (var transaction in kept.Transactions)
                    Begin(transaction);
                _ended.Clear();
                _forgotten.Restore(kept.Forgotten);
                foreach (var ended in kept.Ended)
                    Apply(ended);
                foreach (var votes in kept.Stacked)
                    Apply(votes);
                break;
            case VoteBatch batch:
                Apply(batch);
                break;
            case VotesAccepted accepted:
                Begin(accepted.Transaction);
                base.Recover(stored);
                break;
            case VotesPromised promised:
                Begin(promised.Transaction);
                base.Recover(stored);
                break;
            case Forgotten forgotten:
                foreach (var instance in forgotten.Instances)
                    Close(instance.Name);
                base.Recover(stored);
                break;
            default:
                base.Recover(stored);
                break;
        }
    }

    /// <summary>Call this before storing promises or votes of a transaction.</summary>
    public void Begin(Transaction transaction) => _open[VoteValue.NameOf(transaction)] = transaction;

    /// <summary>Stores a transaction that has no promises or votes yet.</summary>
    public void Register(Transaction transaction, Effects effects)
    {
        var registered = RegistrationOf(transaction);
        effects.Persist(registered);
        Recover(registered);
    }

    /// <summary>Stores a batch in one row. None of its transactions may have a vote or a promise above ballot 0.</summary>
    public void Store(VoteBatch batch, Effects effects)
    {
        Apply(batch);
        effects.Persist(batch);
        if (IsCheckpointDue)
            Checkpoint(effects);
        _hasWritten = true;
    }

    /// <summary>Stores what the outcome of a transaction means for the votes that are stacked on it.</summary>
    public void Resolve(string predecessor, Decision decision, Effects effects)
    {
        if (ConsequencesOf(predecessor, decision) is { } batch)
            Store(batch, effects);
    }

    /// <summary>A transaction has ended: stores its outcome. Its votes stay until <see cref="DropEnded"/>.</summary>
    public void End(Transaction transaction, VotesEnded ended, Effects effects)
    {
        if (Ended(ended.Name) is null && (ended.Decision is not null || !MayHaveForgotten(transaction)))
        {
            Apply(ended);
            effects.Persist(ended);
            _hasWritten = true;
        }

        if (Knows(transaction))
            _toDrop.Add(transaction);
    }

    /// <summary>Forgets the votes of all ended transactions in one row. Until then, the state is that of a crash before this row.</summary>
    public void DropEnded(Effects effects)
    {
        Drop(_toDrop, effects);
        _toDrop.Clear();
    }

    /// <summary>Forgets the votes of transactions without storing an outcome.</summary>
    public void Drop(IEnumerable<Transaction> transactions, Effects effects)
    {
        List<InstanceId> instances = [.. transactions.SelectMany(VoteValue.InstancesOf)];
        foreach (var instance in instances)
            Close(instance.Name);
        Forget(instances, effects);
    }

    protected override Promised NewPromised(Ballot ballot, IReadOnlyList<InstanceId> instances) =>
        new VotesPromised(_open[instances[0].Name], ballot, instances);

    protected override SinglePaxos.Voted NewVoted(Ballot ballot, IReadOnlyList<Proposal> proposals) =>
        new VotesAccepted(_open[proposals[0].Instance.Name], ballot, proposals);

    protected override ICheckpoint NewCheckpoint(IReadOnlyList<InstanceState> instances)
    {
        var outcomes = _ended.Items.Select(end => new VotesEnded(end.Id.Value, end.Serial, end.Decision, Abort.ForCheckpoint(end.Reason)));
        return new VotesCheckpoint(instances, [.. Open], [.. outcomes], _forgotten.Items) { Stacked = [.. _stacked.Values] };
    }

    /// <summary>Whether votes do not count yet.</summary>
    protected virtual bool AreConditional(YesVotes votes) => votes.After.Count > 0;

    /// <summary>A transaction with a vote on an aborted one can never commit, because that vote counts at no acceptor.</summary>
    protected virtual VoteBatch? ConsequencesOf(string predecessor, Decision decision)
    {
        List<YesVotes>? above = null;
        foreach (var votes in _stacked.Values)
        {
            for (var i = 0; i < votes.After.Count; i++)
            {
                if (votes.After[i].Name == predecessor && above?[^1] != votes)
                    (above ??= []).Add(votes);
            }
        }

        return above is null ? null : decision == Decision.Commit
            ? new([], above.ConvertAll(votes => votes with { After = [.. votes.After.Where(each => each.Name != predecessor)] }), [])
            : new([], [], above.ConvertAll(votes => new VotesEnded(VoteValue.NameOf(votes.Transaction), votes.Transaction.SerialNumber,
                Decision.Abort, VoteChains.Cascade)));
    }

    private static VotesPromised RegistrationOf(Transaction transaction) =>
        new(transaction, Ballot.Zero, [VoteValue.InstanceOf(transaction, transaction.Participants[0])]);

    private void Close(string name)
    {
        _open.Remove(name);
        _stacked.Remove(name);
    }

    private void Apply(VoteBatch batch)
    {
        foreach (var transaction in batch.Begun)
            Recover(RegistrationOf(transaction));
        foreach (var votes in batch.Prepared)
            Apply(votes);
        foreach (var ended in batch.Ended)
        {
            Apply(ended);
            if (Find(ended.Name) is { } open)
                Recover(new Forgotten(VoteValue.InstancesOf(open)));
        }
    }

    private void Apply(YesVotes votes)
    {
        var (transaction, name) = (votes.Transaction, VoteValue.NameOf(votes.Transaction));
        if (AreConditional(votes))
        {
            _stacked[name] = votes;
            Recover(RegistrationOf(transaction));
            return;
        }

        _stacked.Remove(name);
        var yes = VoteValue.Of(AtomicCommit.Vote.Yes, reason: null);
        var proposals = Array.ConvertAll(VoteValue.InstancesOf(transaction), instance => new Proposal(instance, yes));
        Recover(new VotesAccepted(transaction, Ballot.Zero, proposals));
    }

    /// <summary>The votes on an ended transaction are resolved at once, because its outcome will be forgotten.</summary>
    private void Apply(VotesEnded ended)
    {
        if (ended.Decision is not { } decision)
        {
            _forgotten.Add(ended.Serial);
            return;
        }

        _ended.Add(new TransactionResult(new TransactionId(ended.Name), Nonce: 0, ended.Serial, decision, ended.Reason));
        if (ConsequencesOf(ended.Name, decision) is { } consequences)
            Apply(consequences);
    }
}

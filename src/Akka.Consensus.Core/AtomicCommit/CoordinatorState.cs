using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>
/// The durable state of a node's coordinators: the decisions that some participants have not acknowledged, the outcomes of recent
/// transactions, and the rounds that may have been used. Not thread-safe.
/// </summary>
internal class CoordinatorState
{
    private readonly CommitSettings _settings;
    private readonly SortedDictionary<TransactionId, Transaction> _begun = [];
    private readonly SortedDictionary<TransactionId, CommitDecided> _active = [];
    private readonly SortedDictionary<TransactionId, AbortDecided> _aborting = [];
    private readonly ForgottenSerials _forgotten = new();
    private readonly ForgottenSerials _checkpointed = new();
    private readonly RecentOutcomes _ended;
    private readonly RoundsOfCoordinators _rounds;
    private int _rows;

    /// <summary>Creates an empty state.</summary>
    public CoordinatorState(NodeId self, CommitSettings settings)
    {
        _settings = settings;
        _ended = new RecentOutcomes(settings.MaxOutcomes, _forgotten);
        _rounds = new RoundsOfCoordinators(self, this);
    }

    private sealed class RoundsOfCoordinators(NodeId self, CoordinatorState state) : BallotGenerator(self)
    {
        protected override void Store(SinglePaxos.RoundsReserved reserved, Effects effects)
        {
            state._rows++;
            state.Write(new RoundsReserved(reserved.Round), effects);
        }
    }

    /// <summary>The undecided transactions of two-phase and three-phase commit.</summary>
    public IReadOnlyCollection<Transaction> Begun => _begun.Values;

    /// <summary>The commits that some participants have not acknowledged.</summary>
    public IReadOnlyCollection<CommitDecided> Active => _active.Values;

    /// <summary>The aborts that some participants have not acknowledged.</summary>
    public IReadOnlyCollection<AbortDecided> Aborting => _aborting.Values;

    /// <summary>All serial numbers are higher. Entities may have forgotten lower ones from an earlier group with the same id.</summary>
    public long SerialFloor { get; init; }

    /// <summary>The number of remembered outcomes.</summary>
    public int OutcomeCount => _ended.Count;

    /// <summary>The outcome of an ended transaction with this id; null if unknown.</summary>
    public TransactionResult? Find(TransactionId id) => _ended.Find(id);

    /// <summary>The outcome of this transaction; null if unknown.</summary>
    public TransactionResult? Find(Transaction transaction) => _ended.Find(transaction.Id, transaction.Nonce);

    /// <summary>Whether an unknown transaction may have ended here and been forgotten.</summary>
    public virtual bool MayHaveForgotten(Transaction transaction) => _forgotten.MayInclude(transaction.SerialNumber);

    /// <summary>
    /// Makes sure that a transaction that may have been forgotten still counts as such after a crash. Replay alone does not ensure that:
    /// the outcomes that have pushed it out may never have been stored. Tell others only when this is durable.
    /// A checkpoint from before a restart does not count: a commit that seemed to have failed may still land, until a new row is written.
    /// </summary>
    public virtual void StoreForgotten(Transaction transaction, Effects effects)
    {
        if (MayHaveForgotten(transaction) && !_checkpointed.MayInclude(transaction.SerialNumber))
            Checkpoint(effects);
    }

    /// <summary>Assigns a serial number. Send messages that contain it only when its reservation is durable.</summary>
    public long NextSerial(Effects effects) => _rounds.Next(Ballot.Zero with { Round = SerialFloor }, effects).Round;

    /// <summary>Whether this node may have assigned a serial number.</summary>
    public bool MayHaveAssigned(long serial) => serial <= _rounds.LastReserved;

    /// <summary>Restores a stored event.</summary>
    public void Recover(IEvent stored)
    {
        if (stored is CoordinatorCheckpoint kept)
            Restore(kept);
        else
            Apply(stored);
    }

    /// <summary>
    /// The next ballot, higher than <paramref name="seen"/>. Send messages that contain it only when its reservation is durable.
    /// </summary>
    public Ballot NextBallot(Ballot seen, Effects effects) => _rounds.Next(seen, effects);

    /// <summary>Stores that a transaction has begun. Send messages about it only when that is durable.</summary>
    public virtual void Begin(Transaction transaction, Effects effects) => Store(new TransactionBegun(transaction), effects);

    /// <summary>Stores a decision for delivery, unless it is stored already. Send messages about it only when that is durable.</summary>
    public virtual void Decide(Transaction transaction, Decision decision, string? reason, IEnumerable<string> unacknowledged,
        Effects effects)
    {
        if (IsDelivering(transaction.Id, transaction.Nonce))
            return;
        IEvent decided = decision == Decision.Commit
            ? new CommitDecided(transaction, [.. unacknowledged])
            : new AbortDecided(transaction.Id, transaction.Nonce, transaction.SerialNumber, reason ?? "") { Undelivered = transaction };
        Store(decided, effects);
    }

    /// <summary>
    /// Stores the outcome of a transaction that needs no acknowledgements. Send messages about it only when that is durable.
    /// </summary>
    public virtual void Close(TransactionResult outcome, Effects effects)
    {
        if (_ended.Find(outcome.Id, outcome.Nonce) is null)
            Store(EventOf(outcome), effects);
    }

    /// <summary>Records the end of a transaction. For a stored decision, also stores the end.</summary>
    public void End(TransactionResult ended, Effects effects)
    {
        if (IsDelivering(ended.Id, ended.Nonce))
            Store(EventOf(ended), effects);
        else
            _ended.Add(ended);
    }

    private bool IsDelivering(TransactionId id, long nonce) =>
        _active.GetValueOrDefault(id)?.Transaction.Nonce == nonce || _aborting.GetValueOrDefault(id)?.Nonce == nonce;

    private static IEvent EventOf(TransactionResult outcome) => outcome.Decision == Decision.Commit
        ? new CommitEnded(outcome.Id, outcome.Nonce, outcome.Serial)
        : new AbortDecided(outcome.Id, outcome.Nonce, outcome.Serial, outcome.Reason ?? "");

    private void Store(IEvent change, Effects effects)
    {
        Apply(change);
        Write(change, effects);
    }

    private void Write(IEvent change, Effects effects)
    {
        if (_rows < 2 * (_settings.MaxOutcomes + _active.Count + _aborting.Count + _begun.Count))
            effects.Persist(change);
        else
            Checkpoint(effects);
    }

    private void Checkpoint(Effects effects)
    {
        _checkpointed.Restore(_forgotten.Items);
        var kept = new CoordinatorCheckpoint(_rounds.LastReserved, [.. _begun.Values], [.. _active.Values],
            [.. _ended.Items.Select(ended => ended with { Reason = Abort.ForCheckpoint(ended.Reason) })], _forgotten.Items);
        var aborting = _aborting.Values.Select(aborted => aborted with { Reason = Abort.ForCheckpoint(aborted.Reason) ?? "" });
        effects.Persist(kept with { Aborting = [.. aborting] });
        _rows = 0;
    }

    private void Apply(IEvent change)
    {
        _rows++;
        switch (change)
        {
            case TransactionBegun begun:
                _begun[begun.Transaction.Id] = begun.Transaction;
                break;
            case CommitDecided decided:
                _begun.Remove(decided.Transaction.Id);
                _active[decided.Transaction.Id] = decided;
                break;
            case AbortDecided { Undelivered: not null } aborted:
                _begun.Remove(aborted.Id);
                _aborting[aborted.Id] = aborted;
                break;
            case AbortDecided aborted:
                if (IsDelivering(aborted.Id, aborted.Nonce))
                    _aborting.Remove(aborted.Id);
                if (_begun.TryGetValue(aborted.Id, out var undecided) && undecided.Nonce == aborted.Nonce)
                    _begun.Remove(aborted.Id);
                _ended.Add(new TransactionResult(aborted.Id, aborted.Nonce, aborted.Serial, Decision.Abort, aborted.KnownReason));
                break;
            case CommitEnded ended:
                _active.Remove(ended.Id);
                _ended.Add(new TransactionResult(ended.Id, ended.Nonce, ended.Serial, Decision.Commit));
                break;
            case RoundsReserved reserved:
                _rounds.Recover(new SinglePaxos.RoundsReserved(reserved.Round));
                break;
            default:
                throw new InvariantException($"a coordinator does not store {change.GetType().Name}");
        }
    }

    /// <summary>A checkpoint replaces all earlier events, which may still be in the journal.</summary>
    private void Restore(CoordinatorCheckpoint kept)
    {
        _begun.Clear();
        _active.Clear();
        _aborting.Clear();
        _ended.Clear();
        _forgotten.Restore(kept.Forgotten);
        _rows = 0;
        _rounds.Recover(new SinglePaxos.RoundsReserved(kept.Round));
        foreach (var begun in kept.Begun)
            _begun[begun.Id] = begun;
        foreach (var active in kept.Active)
            _active[active.Transaction.Id] = active;
        foreach (var aborted in kept.Aborting)
            _aborting[aborted.Id] = aborted;
        foreach (var ended in kept.Ended)
            _ended.Add(ended);
    }
}

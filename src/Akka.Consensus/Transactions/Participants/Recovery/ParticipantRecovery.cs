using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>Recovers a participant's votes and its state, and decides what it may do with them. Nothing else decides that.</summary>
internal sealed class ParticipantRecovery
{
    private readonly Eventsourced _actor;
    private readonly ParticipantRole _role;
    private readonly VoteOwners _owners;
    private readonly ConsensusSettings _settings;
    private readonly ReplayCheck _replay;
    private readonly SnapshotSearch _search;
    private RecoveryResult _result = RecoveryResult.KeepsEvents;
    private bool _hasFormerHistory;

    public ParticipantRecovery(IActorContext context, Eventsourced actor, ParticipantRole role, VoteOwners owners,
        ConsensusSettings settings)
    {
        (_actor, _role, _owners, _settings) = (actor, role, owners, settings);
        _replay = new ReplayCheck(role);
        _search = new SnapshotSearch(actor, new JournalScan(context, actor), () => Entity?.AppliesFormerEvents != false);
    }

    /// <summary>A subclass sets it in its constructor; null if the journal has only votes.</summary>
    public IParticipantState? State { get; set; }

    /// <summary>The application is asked each time whether it keeps its events, because that may depend on its state.</summary>
    public RecoveryResult Result => Entity?.KeepsEvents == true ? _result.And(RecoveryResult.KeepsEvents) : _result;

    /// <summary>Whether the stores have anything that only a participant can read.</summary>
    public bool HasTransactions { get => field || _replay.HasOwnHistory; private set; }

    /// <summary>Whether this instance has stored the events of a command.</summary>
    public bool HasCommands { get; private set; }

    /// <summary>Whether all history is the application's. Its former class may run again, and cannot read a checkpoint.</summary>
    public bool IsConverting => (_hasFormerHistory || HasCommands) && !HasTransactions && Entity?.SupportsFormerClass == true;

    /// <summary>Whether fewer events were replayed than the journal has numbers. The cause may be harmless.</summary>
    public bool HasSkippedNumbers => _replay.Count < _actor.LastSequenceNr;

    /// <summary>Whether the state already has the effect of the event that is being replayed.</summary>
    public bool IsInSnapshot => _actor.IsRecovering && _actor.LastSequenceNr <= _search.AppliedUpTo;

    /// <summary>Whether a new snapshot would save the next recovery a search or an audit.</summary>
    public bool WantsSnapshot => Entity?.IsAudited == true || (_search.HasRun && !IsConverting && _replay.Problem is null);

    private IEntityState? Entity => State as IEntityState;

    /// <summary>Holds a snapshot back from Akka until it is known to be the right one to begin with.</summary>
    /// <returns>The message for Akka's recovery; null for none.</returns>
    public object? Intercept(object message) =>
        (Entity is null ? message : Entity.Intercept(message)) is { } audited ? _search.Intercept(audited) : null;

    public void Restore(SnapshotOffer offer)
    {
        _replay.Restored(offer.Metadata.SequenceNr, isOwn: offer.Snapshot is ParticipantCheckpoint);
        if (offer.Snapshot is ParticipantCheckpoint kept)
        {
            State?.Restore(kept);
            RecoverVotes(kept);
            return;
        }

        var entity = Entity ?? throw new EntityStateException(
            $"The snapshot of {_actor.PersistenceId} is a {offer.Snapshot.GetType()}, which this actor did not write.");
        entity.RestoreFormer(offer.Snapshot);
    }

    public void Replay(object stored)
    {
        _replay.Replayed(_actor.LastSequenceNr, stored, IsInSnapshot);
        if (stored is IEvent own)
        {
            State?.Replay(own);
            RecoverVotes(own);
        }
        else
        {
            Entity?.ReplayFormer(stored);
        }
    }

    /// <summary>Call it after the last event.</summary>
    public RecoveryResult Complete()
    {
        _replay.Reach(_actor.LastSequenceNr);
        _hasFormerHistory = _actor.LastSequenceNr > 0;
        var ofState = Entity?.Complete() ?? RecoveryResult.Sound;
        var ofJournal = _replay.Problem is { } damage ? RecoveryResult.Doubtful(damage) : RecoveryResult.Sound;
        return _result = JudgeBeginning().And(ofState).And(ofJournal).And(JudgeSetup());
    }

    public void Stored(bool isOfCommand) => (HasCommands, HasTransactions) = (HasCommands || isOfCommand, HasTransactions || !isOfCommand);

    /// <summary>Adds a finding that the participant has made while running.</summary>
    public void Restrict(RecoveryResult finding) => _result = _result.And(finding);

    /// <summary>The snapshot from which a later recovery continues.</summary>
    /// <exception cref="InvalidOperationException">The participant may take none, or its state does not survive serialization.</exception>
    public ParticipantCheckpoint CreateCheckpoint()
    {
        if (!_result.MayTakeSnapshots)
            throw new InvalidOperationException(_result.Problem);
        var votes = (ParticipantCheckpoint)_owners.Sign(_role.CreateCheckpoint());
        return State?.AddTo(votes) ?? votes;
    }

    private void RecoverVotes(IEvent stored)
    {
        _owners.Recover(stored);
        _role.Recover(stored);
    }

    private RecoveryResult JudgeBeginning()
    {
        const string Problem = "Its first events were deleted, and no snapshot replaces them. Set SnapshotPluginId in its "
            + "constructor to the store that has the snapshot, or use a new persistence id to begin with the initial state.";
        if (Entity is null || !_replay.LacksBeginning)
            return RecoveryResult.Sound;
        return HasTransactions ? RecoveryResult.PartlyRead(Problem) : RecoveryResult.Unusable(Problem);
    }

    /// <summary>The events of a movable participant keep its former instances from writing. Without a lease, nothing else does.</summary>
    private RecoveryResult JudgeSetup() =>
        _role.StableName is not null && _settings.PruneEventsAfter is null ? RecoveryResult.KeepsEvents : RecoveryResult.Sound;
}

using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>Recovers a participant's votes and its state, and decides what it may do with them. Nothing else decides that.</summary>
internal sealed class ParticipantRecovery
{
    private const string AcceptKey = "akka.consensus.transactions.accept-missing-events";

    // A recovery is long if it reads the events of so many snapshot intervals.
    private const int LongRecovery = 10;

    private readonly ActorSystem _system;
    private readonly Eventsourced _actor;
    private readonly ParticipantRole _role;
    private readonly VoteOwners _owners;
    private readonly ConsensusSettings _settings;
    private readonly ReplayCheck _replay;
    private readonly SnapshotSearch _search;
    private RecoveryResult _result = RecoveryResult.KeepsEvents;
    private bool _hasFormerHistory;
    private long _rowsRead;

    public ParticipantRecovery(IActorContext context, Eventsourced actor, ParticipantRole role, VoteOwners owners,
        ConsensusSettings settings)
    {
        (_system, _actor, _role, _owners, _settings) = (context.System, actor, role, owners, settings);
        _replay = new ReplayCheck(role);
        _search = new SnapshotSearch(actor, new JournalScan(context, actor), () => Entity?.AppliesFormerEvents != false);
    }

    /// <summary>A subclass sets it in its constructor; null if the journal has only votes.</summary>
    public IParticipantState? State { get; set; }

    /// <summary>What it may do now. A conversion ends while it runs, and whether it keeps its events may depend on its state.</summary>
    public RecoveryResult Result => IsConverting ? _result.And(RecoveryResult.Converting)
        : Entity?.KeepsEvents == true ? _result.And(RecoveryResult.KeepsEvents)
        : _result;

    /// <summary>What the state lacks that a repair can bring back; null if nothing.</summary>
    public string? UnreadData => _result.MayTakeSnapshots ? null : _result.Problem;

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

    /// <summary>Whether a new snapshot would save the next recovery a search or an audit, or would end an accepted loss.</summary>
    public bool WantsSnapshot => Entity?.IsAudited == true || (_result.Problem is null ? _search.HasRun : IsLossAccepted);

    private bool IsLossAccepted => _settings.AcceptsMissingEvents.Contains(_actor.PersistenceId);

    private IEntityState? Entity => State as IEntityState;

    /// <summary>Holds a snapshot back from Akka until it is known to be the right one to begin with.</summary>
    /// <returns>The message for Akka's recovery; null for none.</returns>
    public object? Intercept(object message)
    {
        if (message is ReplayedMessage)
            _rowsRead++;
        return (Entity is null ? message : Entity.Intercept(message)) is { } audited ? _search.Intercept(audited) : null;
    }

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
        var ofWriters = _replay.Duplicate is { } duplicate ? RecoveryResult.Doubtful(duplicate) : RecoveryResult.Sound;
        _result = JudgeLoss().And(Entity?.Complete() ?? RecoveryResult.Sound).And(ofWriters).And(JudgeSetup());
        if (!_result.MayVote)
            Entity!.RefuseWork("Some of its events are missing, so its state may be wrong. The health check has the remedy.");
        if (IsConverting && _rowsRead / LongRecovery >= _settings.ParticipantSnapshotInterval)
        {
            Warn($"{_actor.GetType().Name} reads all its events at each start, until its first transaction. When no former class of this "
                + "actor can run any more, override SupportsFormerClass with false.");
        }

        return _result;
    }

    public void Stored(bool isOfCommand) => (HasCommands, HasTransactions) = (HasCommands || isOfCommand, HasTransactions || !isOfCommand);

    /// <summary>Adds a finding that the participant has made while running.</summary>
    public void Restrict(RecoveryResult finding) => _result = _result.And(finding);

    /// <summary>The snapshot from which a later recovery continues.</summary>
    /// <exception cref="InvalidOperationException">The state does not survive serialization.</exception>
    public ParticipantCheckpoint CreateCheckpoint()
    {
        var votes = (ParticipantCheckpoint)_owners.Sign(_role.CreateCheckpoint());
        return State?.AddTo(votes) ?? votes;
    }

    private void RecoverVotes(IEvent stored)
    {
        _owners.Recover(stored);
        _role.Recover(stored);
    }

    private RecoveryResult JudgeLoss()
    {
        var lacksState = Entity is not null && _replay.LacksBeginning;
        var loss = lacksState ? "Its first events were deleted, and no snapshot replaces them." : _replay.Loss ?? FindPrunedEvents();
        if (loss is null)
            return RecoveryResult.Sound;

        // Any other participant votes on the data of its resource, which has lost nothing.
        if (Entity is null || IsLossAccepted)
        {
            return RecoveryResult.Doubtful($"{loss} Restore the events from a backup, or compare the state with the other participants "
                + "and correct it. The report ends with a recovery from a later snapshot.");
        }

        var problem = $"{loss} It accepts no transaction or change. Set SnapshotPluginId to the store that has its latest snapshot, or "
            + $"restore that or the events from a backup, and restart it. To continue without them, add its persistence id to {AcceptKey}.";
        return lacksState && !HasTransactions ? RecoveryResult.Unusable(problem) : RecoveryResult.Incomplete(problem);
    }

    /// <summary>A former class may skip a few numbers after its snapshot. A participant that has pruned there had a later one.</summary>
    private string? FindPrunedEvents()
    {
        var mayHavePruned = _search.FoundNoEvents && SnapshotStores.IsChosen(_system.Settings.Config);
        return mayHavePruned && _replay.FirstGap >= (HasTransactions ? 1 : _settings.ParticipantSnapshotInterval)
            ? $"Its journal lacks the {_replay.FirstGap} events after the snapshot of its former class."
            : null;
    }

    private RecoveryResult JudgeSetup()
    {
        // The events of a movable participant keep its former instances from writing. Without a lease, nothing else does.
        var isMovable = _role.StableName is not null;
        if (isMovable && _settings.PruneEventsAfter is null)
            return RecoveryResult.KeepsEvents;
        if (SnapshotStores.FindWeakness(_system.Settings.Config, _actor.SnapshotPluginId) is not { } weakness)
            return RecoveryResult.Sound;
        if (!_role.MayHaveLostVotes) // an in-memory journal has its own warning
            Warn($"Participants of transactions delete no events, because {weakness}");
        return RecoveryResult.KeepsEvents;
    }

    private void Warn(string problem) => ParticipantProblems.Of(_system).Report(problem, degrades: false);
}

using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Transactions.Runtime;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>Recovers a participant's votes and its state, and decides what it may do with them. Nothing else decides that.</summary>
internal sealed class ParticipantRecovery
{
    public const string RollbackRemedy = "Its former class may still run, and would miss that change. Deploy it with SupportsFormerClass "
        + "returning false, once no node runs the former class.";

    private const string Accept = "add its persistence id to akka.consensus.transactions.accept-missing-events.";

    private const string DroppedRows = "An event adapter drops the events of transactions. Bind it only to your own types.";

    // A recovery is long if it reads the events of so many snapshot intervals.
    private const int LongRecovery = 10;

    private readonly ActorSystem _system;
    private readonly Eventsourced _actor;
    private readonly ParticipantRole _role;
    private readonly VoteOwners _owners;
    private readonly ConsensusSettings _settings;
    private readonly ReplayCheck _replay;
    private readonly JournalAdapters _adapters;
    private readonly JournalScan _scan;
    private readonly SnapshotSearch _search;
    private RecoveryResult _result = RecoveryResult.KeepsEvents;
    private bool _hasFormerHistory;
    private bool _hasAllRows;
    private long _rowsRead;
    private string? _otherId;

    public ParticipantRecovery(IActorContext context, Eventsourced actor, ParticipantRole role, VoteOwners owners,
        ConsensusSettings settings)
    {
        (_system, _actor, _role, _owners, _settings) = (context.System, actor, role, owners, settings);
        _replay = new ReplayCheck(role);
        _adapters = new JournalAdapters(_system, actor);
        _scan = new JournalScan(context, actor);
        _search = new SnapshotSearch(actor, _scan, () => History?.AppliesFormerEvents != false);
    }

    public required ParticipantChecks Checks { private get; init; }

    /// <summary>A subclass sets it in its constructor; null if the journal has only votes.</summary>
    public IParticipantState? State { get; set; }

    /// <summary>The core that takes the participant's messages.</summary>
    public IRole Core => Entity?.Core ?? _role;

    /// <summary>What it may do now. A conversion ends while it runs, and whether it keeps its events may depend on its state.</summary>
    public RecoveryResult Result => IsConverting ? _result.And(RecoveryResult.Converting)
        : History?.KeepsEvents == true ? _result.And(RecoveryResult.KeepsEvents)
        : _result;

    /// <summary>What the state lacks that a repair can bring back; null if nothing.</summary>
    public string? UnreadData => _result.MayTakeSnapshots ? null : _result.Problem;

    /// <summary>Why the application may not delete events that a checkpoint replaces; null if it may.</summary>
    public string? NeedForEvents => _result.Problem ?? SnapshotWeakness;

    /// <summary>Why the application may not delete events at all; null if it may.</summary>
    public string? NeedForFence => _role.StableName is null || AwaitsRollback ? null
        : "They keep a paused former instance from voting. Remove the call of DeleteMessages. To save space, set "
            + "akka.consensus.transactions.prune-events-after. To erase data, call turn.EraseAsync in RunCommand.";

    /// <summary>The events up to this number were missing from the application's history, and the state does without them.</summary>
    public long DiscardedUpTo => _result.Problem is null ? _replay.FirstGap?.Last ?? 0 : 0;

    /// <summary>Whether the stores have anything that only a participant can read.</summary>
    public bool HasTransactions { get => field || _replay.HasOwnHistory; private set; }

    /// <summary>Whether all history is the application's. Its former class may run again, and cannot read a checkpoint.</summary>
    public bool IsConverting =>
        !HasTransactions && History?.SupportsFormerClass == true && (_hasFormerHistory || History.AppliesFormerEvents);

    /// <summary>Whether the application has said that the former class may run, so that the journal must stay readable for it.</summary>
    public bool AwaitsRollback => IsConverting && History!.ExpectsFormerClass;

    /// <summary>Whether fewer events were replayed than the journal has numbers. The cause may be harmless.</summary>
    private bool HasSkippedNumbers => _replay.Count < _actor.LastSequenceNr;

    /// <summary>Whether the state already has the effect of the event that is being replayed.</summary>
    public bool IsInSnapshot => _actor.IsRecovering && _actor.LastSequenceNr <= _search.AppliedUpTo;

    /// <summary>Whether a new snapshot would save the next recovery a search or an audit, or would end an accepted loss.</summary>
    public bool WantsSnapshot => Entity?.IsAudited == true || (_result.Problem is null ? _search.HasRun : IsLossAccepted);

    private bool IsLossAccepted => _settings.AcceptsMissingEvents.Contains(_actor.PersistenceId);

    private string? SnapshotWeakness =>
        SnapshotStores.FindWeakness(_system.Settings.Config, _actor.SnapshotPluginId) ?? Checks.SnapshotLoss;

    private IEntityState? Entity => State as IEntityState;

    private IEntityHistory? History => _actor as IEntityHistory;

    /// <summary>Holds a snapshot back from Akka until it is known to be the right one to begin with.</summary>
    /// <returns>The message for Akka's recovery; null for none.</returns>
    public object? Intercept(object message)
    {
        if (message is ReplayedMessage replayed)
        {
            _rowsRead++;
            NoteId(replayed.Persistent.PersistenceId, _actor.PersistenceId);
        }

        var audited = Entity is null ? message : Entity.Intercept(message);
        return audited is RecoverySuccess end && !_scan.IsRunning ? CountRows(end) : audited is null ? null : _search.Intercept(audited);
    }

    public void Restore(SnapshotOffer offer)
    {
        NoteId(offer.Metadata.PersistenceId, _actor.SnapshotterId);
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

    /// <summary>Why the state may be wrong; null if nothing says so.</summary>
    public string? StateDoubt => _result.DoubtsState ? _result.Problem : null;

    /// <summary>Call it after the last event.</summary>
    /// <param name="ofSetup">What is wrong with the participant's journal or place.</param>
    public RecoveryResult Complete(RecoveryResult ofSetup)
    {
        _replay.Reach(_actor.LastSequenceNr);
        _hasFormerHistory = _actor.LastSequenceNr > 0;
        var (reading, damage) = Entity?.Complete() ?? (RecoveryResult.Sound, null);
        var ofLoss = JudgeLoss();
        if (HasSkippedNumbers && _adapters.DropsOwnRows)
            ofLoss = RecoveryResult.Doubtful(DroppedRows) with { MayServe = ofLoss.MayServe };
        _result = RecoveryResult.Sound;
        Restrict(ofSetup.And(JudgeOwner()).And(ofLoss).And(JudgeDamage(damage ?? _replay.Duplicate)).And(reading).And(JudgeStores()));
        if (IsConverting && _rowsRead / LongRecovery >= _settings.ParticipantSnapshotInterval)
        {
            Warn($"{_actor.GetType().Name} reads all its events at each start, until its first transaction. When no former class of this "
                + "actor can run any more, override SupportsFormerClass with false.");
        }

        return _result;
    }

    /// <summary>The participant is writing a row of its own.</summary>
    public void Stored() => HasTransactions = true;

    /// <inheritdoc cref="ParticipantRole.EraseResults"/>
    public void EraseResults() => _role.EraseResults();

    /// <summary>Adds a finding, which the participant may also have made while running.</summary>
    public RecoveryResult Restrict(RecoveryResult finding)
    {
        _result = _result.And(finding);
        if (!_result.MayVote)
            _role.RefuseWork(_result);
        return _result;
    }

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
        if (Entity is null)
            _role.Recover(stored);
    }

    /// <summary>
    /// An event that an adapter drops looks like a gap. But the journal counts rows, not events. So a read that may return one row fewer
    /// than there are numbers reaches the last event only if a row is missing.
    /// </summary>
    private object? CountRows(RecoverySuccess end)
    {
        var last = _actor.LastSequenceNr;
        _replay.Reach(Math.Max(last, end.HighestSequenceNr));
        if ((FindLostBeginning() is null ? _replay.LaterGap : _replay.FirstGap) is not { First: var first } || !_adapters.MayDropEvents)
            return end;

        // Only the highest number vouches for the rows after the last event. The next event makes them countable.
        _hasAllRows = first <= last || HasTransactions;
        return first > last ? end : _scan.Begin((first, last, last - first), read => _hasAllRows &= read.SequenceNr < last,
            failure => failure is null ? end : new ReplayMessagesFailure(failure));
    }

    // A database that ignores case, accents or trailing spaces returns the rows of another id.
    private void NoteId(string stored, string own) => _otherId ??= stored == own ? null : stored;

    /// <summary>Another name alone is no problem: an actor may have a new address, and a region a new name.</summary>
    private RecoveryResult JudgeOwner()
    {
        var rival = _role.Branches.Select(b => _owners.RivalIn(b.Transaction)).FirstOrDefault(name => name is not null);
        var isOfSameRegion = _owners.Latest is { } latest && _role.StableName is { } own && latest != own
            && MovableParticipants.RouteOf(latest) == MovableParticipants.RouteOf(own);
        var problem = _otherId is not null ? $"It has read the rows of '{_otherId}'. Give the id columns a binary collation."
            : (rival ?? (isOfSameRegion ? _owners.Latest : null)) is { } owner
                ? $"Its journal has a vote of {owner}. Give each participant its own persistence id."
                : null;
        if (problem is null || IsLossAccepted)
            return JudgeDamage(problem);

        // Without transactions of its own to finish, it must not even show the other's data.
        var hasOwnTransactions = _role.Branches.Any(b => b.Transaction.Participants.Contains(b.Name));
        return RecoveryResult.Doubtful($"{problem} If that data is its own, {Accept}") with { MayServe = hasOwnTransactions };
    }

    /// <summary>Any participant but an entity votes on the data of its resource, which has lost nothing.</summary>
    private RecoveryResult JudgeDamage(string? problem) => problem is null ? RecoveryResult.Sound
        : Entity is null || IsLossAccepted ? RecoveryResult.Accepted($"{problem} Or compare the state with the other participants, and "
            + "correct it. The report ends with a recovery from a later snapshot.")
        : RecoveryResult.Doubtful($"{problem} To accept its state, {Accept}");

    private RecoveryResult JudgeLoss()
    {
        var laterGap = _replay.LaterGap is var (first, last) ? $"Its journal lacks the events {first} to {last}." : null;
        var lostVote = _replay.LostVote is { } id ? $"Its journal has the commit of transaction {id}, but not the vote." : null;
        var loss = (_hasAllRows ? null : FindLostBeginning() ?? laterGap) ?? lostVote;
        if (loss is null)
        {
            if (_replay.LacksBeginning && !_hasAllRows && Entity is not null)
                Warn($"{_actor.GetType().Name} starts without events that were deleted. If a snapshot has them, correct SnapshotPluginId.");
            return RecoveryResult.Sound;
        }

        var result = JudgeDamage($"{loss} Restore the events or its snapshot, or correct SnapshotPluginId, and restart it.");
        return result.MayVote || HasTransactions || !_replay.LacksBeginning
            ? result
            : RecoveryResult.Unusable($"{result.Problem} Akka's default snapshot store is {SnapshotStores.Local}.");
    }

    /// <summary>
    /// A former class may skip a few numbers after its snapshot, or empty itself by deleting its events and snapshots. But if a participant
    /// has pruned there, it had a later snapshot.
    /// </summary>
    private string? FindLostBeginning()
    {
        if (Entity is not null && _replay.LacksBeginning)
            return IsDiscarded() ? null : "Its first events were deleted, and no snapshot replaces them.";
        var skipped = _replay.FirstGap is var (first, last) ? last - first + 1 : 0;
        var mayHavePruned = _search.FoundNoEvents && SnapshotStores.IsChosen(_system.Settings.Config);
        return mayHavePruned && skipped >= (HasTransactions ? 1 : _settings.ParticipantSnapshotInterval)
            ? $"Its journal lacks the {skipped} events after the snapshot of its former class."
            : null;
    }

    /// <summary>
    /// A participant's own deletions leave a row of its own, or the events of a whole snapshot interval. An actor without a snapshot store
    /// has not looked into Akka's default store, where its former class may have a snapshot.
    /// </summary>
    private bool IsDiscarded()
    {
        var prunes = !History!.KeepsEvents && (_role.StableName is null || _settings.PruneEventsAfter is not null);
        var hasNoSnapshot = _actor.SnapshotPluginId != SnapshotStores.None || SnapshotStores.HasNoFiles(_system.Settings.Config);
        return History.AppliesFormerEvents && !HasTransactions && hasNoSnapshot
            && !_adapters.DropsOwnRows && !(prunes && _replay.Count >= _settings.ParticipantSnapshotInterval);
    }

    private RecoveryResult JudgeStores()
    {
        // The events of a movable participant keep its former instances from writing. Without a lease, nothing else does.
        var isMovable = _role.StableName is not null;
        if (isMovable && _settings.PruneEventsAfter is null)
            return RecoveryResult.KeepsEvents;
        if (SnapshotWeakness is not { } weakness)
            return RecoveryResult.Sound;
        if (!_role.MayHaveLostVotes) // an in-memory journal has its own warning
            Warn($"Participants of transactions delete no events, because {weakness}");
        return RecoveryResult.KeepsEvents;
    }

    private void Warn(string problem) => ParticipantProblems.Of(_system).Report(problem, degrades: false);
}

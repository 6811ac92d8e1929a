using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>
/// Chooses where a recovery begins if the newest snapshot is the application's. Such a snapshot has neither votes nor ids, so it must not
/// replace a participant's events. The recovery begins at an earlier snapshot, or at the first event. If events are missing for that, it
/// takes the state from the newest snapshot, and the votes and ids from the events that remain.
/// </summary>
/// <param name="actor">The participant.</param>
/// <param name="scan">Reads its events.</param>
/// <param name="appliesFormerEvents">Whether the events of a former actor can stand in for its snapshot.</param>
internal sealed class SnapshotSearch(Eventsourced actor, JournalScan scan, Func<bool> appliesFormerEvents)
{
    private LoadSnapshotResult? _newest;
    private long? _firstOwn;
    private long _lastFormer;
    private long _lastMissing;
    private long _reached;

    /// <summary>Whether the newest snapshot is the application's.</summary>
    public bool HasRun { get; private set; }

    /// <summary>Whether the journal has no event before that snapshot.</summary>
    public bool FoundNoEvents { get; private set; }

    /// <summary>The events up to this number are replayed although the state already has their effects.</summary>
    public long AppliedUpTo { get; private set; }

    /// <returns>The message for Akka's recovery; null for none.</returns>
    public object? Intercept(object message)
    {
        if (scan.IsRunning)
            return scan.Intercept(message);
        if (_newest is not null)
        {
            return message switch
            {
                LoadSnapshotResult earlier => Consider(earlier),
                LoadSnapshotFailed => End(WithRemainingEvents()),
                _ => message,
            };
        }

        if (message is not LoadSnapshotResult { Snapshot: { Snapshot: not ParticipantCheckpoint, Metadata.SequenceNr: var number } } newest)
            return message;
        (_newest, HasRun) = (newest, true);
        scan.Begin(number, Add, unreadable =>
        {
            FoundNoEvents = unreadable is null && _reached == 0 && number > 0;
            if (_reached < number)
                _lastMissing = number;
            return unreadable is null && _firstOwn is not null ? Consider(newest) : End(newest);
        });
        return null;
    }

    private void Add(IPersistentRepresentation stored)
    {
        if (stored.SequenceNr > _reached + 1)
            _lastMissing = stored.SequenceNr - 1;
        _reached = stored.SequenceNr;
        if (stored.Payload is IEvent)
            _firstOwn ??= _reached;
        else if (_firstOwn is null)
            _lastFormer = _reached;
    }

    private LoadSnapshotResult? Consider(LoadSnapshotResult loaded)
    {
        var (number, isOwn) = (loaded.Snapshot?.Metadata.SequenceNr ?? 0, loaded.Snapshot?.Snapshot is ParticipantCheckpoint);
        if (!isOwn && number >= _firstOwn)
        {
            actor.LoadSnapshot(actor.SnapshotterId, new SnapshotSelectionCriteria(number - 1), loaded.ToSequenceNr);
            return null;
        }

        // Only a complete journal proves that no vote precedes a snapshot of the application.
        var isEnough = isOwn ? _lastMissing <= number : _lastMissing == 0 && (_lastFormer <= number || appliesFormerEvents());
        return End(isEnough ? loaded : WithRemainingEvents());
    }

    private LoadSnapshotResult WithRemainingEvents()
    {
        var newest = _newest!.Snapshot;
        AppliedUpTo = newest.Metadata.SequenceNr;
        var before = new SnapshotMetadata(newest.Metadata.PersistenceId, _firstOwn!.Value - 1, newest.Metadata.Timestamp);
        return new LoadSnapshotResult(new SelectedSnapshot(before, newest.Snapshot), _newest.ToSequenceNr);
    }

    private LoadSnapshotResult End(LoadSnapshotResult chosen)
    {
        _newest = null;
        return chosen;
    }
}

using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>
/// Chooses where a recovery begins if the newest snapshot is the application's. Such a snapshot has neither votes nor ids, so it must not
/// replace a participant's events. The recovery begins at an earlier snapshot, or at the first event. If events are missing for that, it
/// takes the state from the newest snapshot, and the votes and ids from the events that remain.
/// </summary>
/// <remarks>
/// An old event may be unreadable, which ends a scan. The search then reads backwards from the snapshot, around each such row. It stops at
/// the last row that it may skip, because each failure is slow and logs an error. An earlier vote would be followed by all those events of
/// a former release, and commands wait for decisions. So that vote is decided, and the snapshot has its effect.
/// </remarks>
/// <param name="actor">The participant.</param>
/// <param name="scan">Reads its events.</param>
/// <param name="appliesFormerEvents">Whether the events of a former actor can stand in for its snapshot.</param>
internal sealed class SnapshotSearch(Eventsourced actor, JournalScan scan, Func<bool> appliesFormerEvents)
{
    private const int MaxUnreadable = 32;

    private LoadSnapshotResult? _newest;
    private long? _firstOwn;
    private long _lastFormer;
    private long _lastMissing;
    private long _reached;
    private int _unreadable;

    /// <summary>Whether the newest snapshot is the application's.</summary>
    public bool HasRun { get; private set; }

    /// <summary>Whether the journal has no event before that snapshot.</summary>
    public bool FoundNoEvents => HasRun && _lastMissing > 0 && _lastFormer == 0 && _firstOwn is null && _unreadable == 0;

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
        return Scan(upTo: number, size: number);
    }

    private object? Scan(long upTo, long size)
    {
        var from = Math.Max(1, upTo - size + 1);
        _reached = from - 1;
        return scan.Begin((from, upTo, long.MaxValue), Add, failure =>
        {
            // A range without rows follows each unreadable row. If that fails too, the cause was the journal, whatever its exception.
            if (failure is not null && (size == 0 || JournalScan.IsOutage(failure)))
                return new LoadSnapshotFailed(failure);
            if (failure is not null && from < upTo)
                return Scan(upTo, (upTo - from + 1) / 2);
            if (_reached < upTo)
                _lastMissing = Math.Max(_lastMissing, upTo);
            if (failure is not null)
            {
                _unreadable++;
                return Scan(upTo - 1, size: 0);
            }

            return from > 1 && _unreadable < MaxUnreadable ? Scan(from - 1, Math.Max(1, 2 * size))
                : _firstOwn is null ? End(_newest!)
                : Consider(_newest!);
        });
    }

    private void Add(IPersistentRepresentation stored)
    {
        if (stored.SequenceNr > _reached + 1)
            _lastMissing = Math.Max(_lastMissing, stored.SequenceNr - 1);
        _reached = stored.SequenceNr;
        if (stored.Payload is IEvent)
            _firstOwn = Math.Min(_firstOwn ?? _reached, _reached);
        else if (_firstOwn is null || _reached < _firstOwn)
            _lastFormer = Math.Max(_lastFormer, _reached);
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

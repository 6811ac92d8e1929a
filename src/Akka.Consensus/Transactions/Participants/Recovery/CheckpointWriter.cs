using Akka.Consensus.Core.AtomicCommit;
using Akka.Event;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>
/// Writes a participant's snapshots, and handles the responses of its stores. Akka's methods for snapshots and deletions cannot be
/// overridden, so a response is the first sign that the application has called one. A new snapshot then repairs what recovery needs.
/// </summary>
internal sealed class CheckpointWriter
{
    private const string NoStore = "Set akka.persistence.snapshot-store.plugin to a durable store.";

    // One failed snapshot is only logged, and the second in a row degrades health.
    private const double ToleratedIntervals = 1.5;

    private readonly Eventsourced _actor;
    private readonly ParticipantRecovery _recovery;
    private readonly ParticipantReports _reports;
    private readonly ILoggingAdapter _log;
    private readonly JournalLease? _lease;
    private readonly int? _interval;
    private long? _saving;
    private long? _deleting;

    // The application has deleted the events up to this number.
    private long _deleted;

    public CheckpointWriter(Eventsourced actor, int? interval, ParticipantRecovery recovery, JournalLease? lease,
        ParticipantReports reports, ILoggingAdapter log)
    {
        (_actor, _recovery, _lease, _reports, _log, _interval) = (actor, recovery, lease, reports, log, interval);
        Plan = new SnapshotSchedule(interval, DeleteEvents, actor.DeleteSnapshots) { Pruning = lease?.Pruning };

        void DeleteEvents(long upTo)
        {
            if (!recovery.Result.MayDelete)
                return;
            _deleting = upTo;
            actor.DeleteMessages(upTo);
        }
    }

    public SnapshotSchedule Plan { get; }

    /// <summary>
    /// Captures the state that results from all events stored so far, and writes it when the last of them is durable, under that event's
    /// sequence number.
    /// </summary>
    public void TakeIfDue(ParticipantRole role, ParticipantJournal journal)
    {
        if (!_recovery.Result.MayTakeSnapshots || !Plan.TryBegin(role.Receipts.Count, role.OutcomeCount))
            return;
        try
        {
            var captured = _recovery.CreateCheckpoint();
            var kept = _lease?.Pruning.AddTo(captured, _lease.Mark) ?? captured;
            journal.WhenDurable(() =>
            {
                _saving = _actor.SnapshotSequenceNr;
                _actor.SaveSnapshot(kept);
            });
        }
        catch (Exception unfit)
        {
            _log.Warning("{0} keeps its events instead of taking a snapshot. {1}", _actor.PersistenceId, unfit.Message);
            Fail(unfit.Message);
        }
    }

    /// <returns>False if the message is for the application.</returns>
    public bool Handle(object message)
    {
        // Until a conversion ends, the application's handlers take and delete the snapshots, as its former class did.
        if (_recovery.IsConverting)
            return false;
        switch (message)
        {
            // Of two responses with one number, the second counts as the application's. So the last write is always a checkpoint.
            case SaveSnapshotSuccess saved when saved.Metadata.SequenceNr == _saving:
                _saving = null;
                Plan.Saved(saved.Metadata);
                _reports.SnapshotSaved();
                return true;
            case SaveSnapshotSuccess saved:
                Plan.Demand(isNewestLost: saved.Metadata.SequenceNr == Plan.Durable);
                return true;
            case SaveSnapshotFailure failure:
                _log.Warning("{0} could not store a snapshot, and keeps its events: {1}", _actor.PersistenceId, failure.Cause.Message);
                if (failure.Metadata.SequenceNr == _saving)
                    Fail(failure.Cause.Message);
                else
                    Plan.Demand(isNewestLost: failure.Metadata.SequenceNr == Plan.Durable); // Akka deletes the snapshot of that number
                return true;
            case DeleteMessagesSuccess deleted when deleted.ToSequenceNr == _deleting:
                _deleting = null;
                Plan.Swept(deleted.ToSequenceNr);
                return true;
            case DeleteMessagesSuccess deleted:
                OnApplicationDeleted(deleted.ToSequenceNr);
                return true;
            case DeleteMessagesFailure failure:
                WarnOfRetry("events", failure.Cause);
                Plan.NotSwept();
                return true;
            case DeleteSnapshotsSuccess deleted:
                if (Plan.Durable > 0 && deleted.Criteria.MaxSequenceNr >= Plan.Durable)
                    Plan.Demand(isNewestLost: true);
                return true;
            case DeleteSnapshotSuccess deleted when deleted.Metadata.SequenceNr == Plan.Durable:
                Plan.Demand(isNewestLost: true);
                return false;
            case DeleteSnapshotsFailure failure:
                WarnOfRetry("snapshots", failure.Cause);
                return true;
            default:
                return false;
        }
    }

    private void OnApplicationDeleted(long upTo)
    {
        _reports.ReportDeletion();
        if (upTo <= Plan.Durable)
            return;
        _deleted = Math.Max(_deleted, upTo);
        if (_interval is null)
            Fail(NoStore);
        else if (_recovery.UnreadData is { } problem)
            Fail(problem);
        else
            Plan.Demand(isNewestLost: false);
    }

    private void Fail(string cause)
    {
        _saving = null;
        Plan.Failed();
        if (_deleted > Plan.Durable)
        {
            _reports.ReportState($"It has deleted its events up to {_deleted}, and no snapshot with its votes replaces them. Remove the "
                + $"call of DeleteMessages, and restore the events from a backup. {cause}");
        }
        else if (_actor.LastSequenceNr - Plan.Durable > _interval * ToleratedIntervals)
        {
            _reports.ReportNoSnapshots(_actor.LastSequenceNr - Plan.Durable, cause);
        }
    }

    private void WarnOfRetry(string what, Exception cause) => _log.Warning(
        "{0} could not delete old {1}, and will retry after the next snapshot: {2}", _actor.PersistenceId, what, cause.Message);
}

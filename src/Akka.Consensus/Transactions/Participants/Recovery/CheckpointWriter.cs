using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Event;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>
/// Writes a participant's snapshots, and handles the responses of its stores. A call of Akka's own methods for snapshots and deletions can
/// bypass <see cref="StoreRequests"/>, so a response may be the first sign of it. A new snapshot then repairs what recovery needs.
/// </summary>
internal sealed class CheckpointWriter
{
    // One failed snapshot is only logged, and the second in a row degrades health.
    private const double ToleratedIntervals = 1.5;

    private readonly Eventsourced _actor;
    private readonly ParticipantRecovery _recovery;
    private readonly ParticipantReports _reports;
    private readonly ILoggingAdapter _log;
    private readonly JournalLease? _lease;
    private readonly int? _interval;
    private readonly List<SnapshotSelectionCriteria> _deletingSnapshots = [];

    // Those who wait for the next snapshot, and for the one in progress.
    private List<Action<ISnapshotResponse>> _requests = [];
    private List<Action<ISnapshotResponse>> _served = [];
    private long? _saving;
    private long? _deleting;

    public CheckpointWriter(Eventsourced actor, int? interval, ParticipantRecovery recovery, JournalLease? lease,
        ParticipantReports reports, ILoggingAdapter log)
    {
        (_actor, _recovery, _lease, _reports, _log, _interval) = (actor, recovery, lease, reports, log, interval);
        Plan = new SnapshotSchedule(interval, DeleteEvents, DeleteSnapshots) { Pruning = lease?.Pruning };

        void DeleteEvents(long upTo)
        {
            if (!recovery.Result.MayDelete)
                return;
            _deleting = upTo;
            actor.DeleteMessages(upTo);
        }

        void DeleteSnapshots(SnapshotSelectionCriteria criteria)
        {
            _deletingSnapshots.Add(criteria);
            actor.DeleteSnapshots(criteria);
        }
    }

    public SnapshotSchedule Plan { get; }

    /// <summary>Takes the responses to the requests of others.</summary>
    public Action<object>? OnOtherResponse { get; set; }

    /// <summary>Makes a snapshot due, which has all events stored so far.</summary>
    public void Request(Action<ISnapshotResponse> done) => _requests.Add(done);

    /// <summary>
    /// Captures the state that results from all events stored so far, and writes it when the last of them is durable, under that event's
    /// sequence number.
    /// </summary>
    public void TakeIfDue(ParticipantRole role, ParticipantJournal journal)
    {
        if (_recovery.Result is { MayTakeSnapshots: false } result)
        {
            if (_requests.Count > 0)
                Answer(ref _requests, FailureOf(result.Problem));
            return;
        }

        if (!Plan.TryBegin(role.Receipts.Weight, role.OutcomeCount, isRequested: _requests.Count > 0))
            return;
        (_served, _requests) = (_requests, []);
        try
        {
            var captured = _recovery.CreateCheckpoint();
            var kept = _lease?.Pruning.AddTo(captured, _lease.Mark) ?? captured;
            journal.WhenDurable(() => Save(kept));
        }
        catch (Exception unfit)
        {
            _log.Warning("{0} keeps its events instead of taking a snapshot. {1}", _actor.PersistenceId, unfit.Message);
            Fail(FailureOf(unfit.Message));
        }
    }

    public SaveSnapshotFailure FailureOf(string? reason) => new(Metadata, new InvalidOperationException(reason));

    /// <returns>False if the message is for the application.</returns>
    public bool Handle(object message)
    {
        switch (message)
        {
            // Of two responses with one number, the second counts as the application's. So the last write is always a checkpoint.
            case SaveSnapshotSuccess saved when saved.Metadata.SequenceNr == _saving:
                _saving = null;
                Plan.Saved(saved.Metadata);
                _reports.SnapshotSaved();
                Answer(ref _served, saved);
                return true;
            case SaveSnapshotFailure failure when failure.Metadata.SequenceNr == _saving:
                _log.Warning("{0} could not store a snapshot, and keeps its events: {1}", _actor.PersistenceId, failure.Cause.Message);
                Fail(failure);
                return true;
            case DeleteMessagesSuccess deleted when deleted.ToSequenceNr == _deleting:
                _deleting = null;
                Plan.Swept(deleted.ToSequenceNr);
                return true;
            case DeleteMessagesFailure failure when failure.ToSequenceNr == _deleting:
                _deleting = null;
                WarnOfRetry("events", failure.Cause);
                Plan.NotSwept();
                return true;
            case DeleteSnapshotsSuccess deleted when _deletingSnapshots.Remove(deleted.Criteria):
                return true;
            case DeleteSnapshotsFailure failure when _deletingSnapshots.Remove(failure.Criteria):
                WarnOfRetry("snapshots", failure.Cause);
                return true;
            case SaveSnapshotSuccess or SaveSnapshotFailure or DeleteMessagesSuccess or DeleteMessagesFailure or DeleteSnapshotsSuccess
                or DeleteSnapshotsFailure when !_recovery.IsConverting:
                Repair(message);
                OnOtherResponse?.Invoke(message);
                return true;
            case DeleteSnapshotSuccess when !_recovery.IsConverting:
                Repair(message);
                return false;
            default:
                return false;
        }
    }

    private SnapshotMetadata Metadata => new(_actor.SnapshotterId, _actor.SnapshotSequenceNr, DateTime.UtcNow);

    private static void Answer(ref List<Action<ISnapshotResponse>> waiting, ISnapshotResponse response)
    {
        (var answered, waiting) = (waiting, []);
        answered.ForEach(done => done(response));
    }

    private void Save(ParticipantCheckpoint kept)
    {
        _saving = _actor.SnapshotSequenceNr;

        // An event of Akka's Persist may have become durable since the capture. And Akka deletes the snapshot of a number for which a
        // write has failed, so the newest is never written again.
        if (_recovery.UnreadData is { } missed)
            Fail(FailureOf(missed));
        else if (_saving == Plan.Durable && Plan.Durable > 0)
            Handle(new SaveSnapshotSuccess(Metadata));
        else
            _actor.SaveSnapshot(kept);
    }

    private void Repair(object response)
    {
        var written = (response as SaveSnapshotSuccess)?.Metadata ?? (response as SaveSnapshotFailure)?.Metadata;
        var isNewestLost = Plan.Durable > 0 && ((response as DeleteSnapshotsSuccess)?.Criteria.MaxSequenceNr >= Plan.Durable
            || (written ?? (response as DeleteSnapshotSuccess)?.Metadata)?.SequenceNr == Plan.Durable);
        var deleted = (response as DeleteMessagesSuccess)?.ToSequenceNr;
        if (deleted is not null && (_recovery.NeedForFence ?? _recovery.NeedForEvents) is { } need)
            _reports.Warn("deletion", $"has deleted events. {need}");
        if (isNewestLost)
            Plan.Durable = 0;
        var isNeeded = isNewestLost || response is SaveSnapshotSuccess || deleted > Plan.Durable;
        if (!isNeeded)
            return;
        Request(repair =>
        {
            if (repair is SaveSnapshotFailure failure && deleted is not null)
            {
                _reports.ReportState(_recovery.Restrict(RecoveryResult.Doubtful($"It has deleted its events up to {deleted}, and no "
                    + "snapshot with its votes replaces them. Remove the call of DeleteMessages, and restore the events from a backup. "
                    + failure.Cause.Message)));
            }
        });
    }

    private void Fail(SaveSnapshotFailure failure)
    {
        _saving = null;
        Plan.Failed();
        Answer(ref _served, failure);
        if (_actor.LastSequenceNr - Plan.Durable > _interval * ToleratedIntervals)
            _reports.ReportNoSnapshots(_actor.LastSequenceNr - Plan.Durable, failure.Cause.Message);
    }

    private void WarnOfRetry(string what, Exception cause) => _log.Warning(
        "{0} could not delete old {1}, and will retry after the next snapshot: {2}", _actor.PersistenceId, what, cause.Message);
}

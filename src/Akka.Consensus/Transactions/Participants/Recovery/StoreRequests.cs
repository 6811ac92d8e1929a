using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>
/// Carries out the application's snapshots and deletions. Each gets Akka's usual reply, and none removes what recovery needs. During a
/// conversion they are Akka's own, as in the former class.
/// </summary>
internal sealed class StoreRequests(IActorRef self, Eventsourced actor, ParticipantRecovery recovery, CheckpointWriter checkpoints,
    ParticipantJournal journal, ParticipantReports reports)
{
    // During a conversion: the newest snapshot, if a request has changed that, and the last deleted event.
    private long? _formerSnapshot;
    private long _deleted;

    private long Newest => checkpoints.Plan.Durable;

    /// <param name="snapshot">The application's snapshot, which lacks the votes and ids.</param>
    public void SaveSnapshot(object snapshot)
    {
        var isConverting = Begin();
        if (recovery.UnreadData is { } reason)
        {
            Reply(checkpoints.FailureOf(reason));
        }
        else if (isConverting)
        {
            Track(newest: actor.SnapshotSequenceNr);
            actor.SaveSnapshot(snapshot);
        }
        else
        {
            checkpoints.Request(Reply);
        }
    }

    public void DeleteMessages(long upTo)
    {
        var isConverting = Begin();
        upTo = upTo == long.MaxValue ? actor.LastSequenceNr : upTo;
        var need = recovery.NeedForFence ?? (isConverting ? recovery.UnreadData : recovery.NeedForEvents);
        if (need is null && isConverting && upTo <= actor.LastSequenceNr)
            Track(deleted: upTo);
        if (need is not null)
            Refuse(need);
        else if (upTo > actor.LastSequenceNr)
            Refuse($"Its last event has the number {actor.LastSequenceNr}, which is less than {upTo}.");
        else if (isConverting)
            actor.DeleteMessages(upTo);
        else if (upTo <= Newest)
            Delete(response: null);
        else
            checkpoints.Request(Delete);

        // If the snapshot is ever lost, the remaining row shows that this was not an actor which has emptied itself.
        void Delete(ISnapshotResponse? response)
        {
            if (response is SaveSnapshotFailure failure)
                Refuse($"No snapshot replaces them. {failure.Cause.Message}");
            else
                journal.Store(new ParticipantStarted(), () => actor.DeleteMessages(upTo));
        }

        void Refuse(string reason) => Reply(new DeleteMessagesFailure(
            new InvalidOperationException(reports.Warn("refused deletion", $"has not deleted its events. {reason}")), upTo));
    }

    public void DeleteSnapshots(SnapshotSelectionCriteria criteria)
    {
        if (criteria.MaxSequenceNr >= (_formerSnapshot ?? Newest))
            Track(newest: 0);
        actor.DeleteSnapshots(Begin() || criteria.MaxSequenceNr < Newest
            ? criteria
            : new SnapshotSelectionCriteria(Newest - 1, criteria.MaxTimeStamp, criteria.MinSequenceNr, criteria.MinTimestamp));
    }

    public void DeleteSnapshot(long sequenceNr)
    {
        if (sequenceNr == (_formerSnapshot ?? Newest))
            Track(newest: 0);
        if (Begin() || sequenceNr < Newest)
            actor.DeleteSnapshot(sequenceNr);
        else
            Reply(new DeleteSnapshotFailure(new(actor.SnapshotterId, sequenceNr, DateTime.UtcNow), new InvalidOperationException(
                "Recovery needs the newest snapshot, which has the votes and ids. Delete only earlier ones.")));
    }

    private void Track(long? newest = null, long deleted = 0)
    {
        (_formerSnapshot, _deleted) = (newest ?? _formerSnapshot, Math.Max(_deleted, deleted));
        journal.DiscardedUpTo = _deleted > (_formerSnapshot ?? Newest) && recovery.UnreadData is null ? _deleted : 0;
    }

    /// <summary>An application that has made no request expects no response, such as one to the instance before a restart.</summary>
    /// <returns>Whether the actor is converting.</returns>
    private bool Begin()
    {
        checkpoints.OnOtherResponse = Reply;
        return recovery.IsConverting;
    }

    // The sender marks it for the application, also when it returns from a stash. An answer to it goes nowhere.
    private void Reply(object response) => self.Tell(response, ActorRefs.Nobody);
}

using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Persistence;

namespace Akka.Consensus.Transactions;

/// <summary>Replaces an entity's history with one snapshot. Nothing is deleted before that snapshot is durable.</summary>
internal sealed class Erasure(Eventsourced actor, ParticipantRecovery recovery, CheckpointWriter checkpoints, ParticipantJournal journal)
{
    private readonly List<TaskCompletionSource> _awaitingSnapshot = [];

    /// <param name="storeLastEvent">Stores the event that empties the state, and then runs its argument.</param>
    public Task RunAsync(Action<Action> storeLastEvent)
    {
        var obstacle = recovery.AwaitsRollback ? ParticipantRecovery.RollbackRemedy
            : actor.SnapshotPluginId == SnapshotStores.None ? "It has no snapshot store. Set akka.persistence.snapshot-store.plugin."
            : recovery.NeedForEvents;
        if (obstacle is not null)
            return Task.FromException(Failure(obstacle));
        var saved = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var lastEvent = 0L;
        recovery.EraseResults();
        storeLastEvent(() =>
        {
            // If the snapshot is ever lost, this row shows that the history was not simply discarded.
            lastEvent = actor.LastSequenceNr;
            journal.Store(new ParticipantStarted(), done: null);
            checkpoints.Request(response =>
            {
                _awaitingSnapshot.Remove(saved);
                if (response is SaveSnapshotFailure failure)
                    saved.TrySetException(Failure($"No snapshot replaces its events. {failure.Cause.Message}"));
                else
                    saved.TrySetResult();
            });
        });
        _awaitingSnapshot.Add(saved);
        return DeleteAsync(actor.Journal, actor.SnapshotStore, actor.PersistenceId, actor.SnapshotterId);

        // The stores answer to the task, because the application expects no response, and the actor may stop.
        async Task DeleteAsync(IActorRef events, IActorRef snapshots, string persistenceId, string snapshotterId)
        {
            await saved.Task.ConfigureAwait(false);
            await RequestAsync(events, replyTo => new DeleteMessagesTo(persistenceId, lastEvent, replyTo)).ConfigureAwait(false);
            await RequestAsync(snapshots, _ => new DeleteSnapshots(snapshotterId, new(lastEvent))).ConfigureAwait(false);
        }
    }

    /// <summary>Before a stop or a restart.</summary>
    public void Abandon() => _awaitingSnapshot.ForEach(saved => saved.TrySetException(Failure("The actor has stopped. Try again.")));

    private static InvalidOperationException Failure(string reason) => new($"The entity's history was not erased. {reason}");

    private static async Task RequestAsync(IActorRef store, Func<IActorRef, object> request)
    {
        var response = await store.Ask<object>(request, JournalRangeActor.Timeout, CancellationToken.None).ConfigureAwait(false);
        if (((response as DeleteMessagesFailure)?.Cause ?? (response as DeleteSnapshotsFailure)?.Cause) is { } cause)
            throw Failure($"Try again. {cause.Message}");
    }
}

using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Akka.Persistence.Snapshot;

namespace Akka.Consensus.Journal;

/// <summary>
/// The snapshot store of a voter (<c>akka.consensus.snapshot-store</c>), on the store that this node has locked. Started by
/// Akka.Persistence.
/// </summary>
/// <remarks>
/// A learner has one snapshot; each new one replaces the last. A damaged snapshot, unlike a damaged journal row, is not a loss: the store
/// sets it aside, the learner starts without one, and fetches one from another node. Only transient errors, such as a busy disk, are
/// reported to the learner as failures.
/// </remarks>
internal sealed class ConsensusSnapshotStore : SnapshotStore
{
    private readonly ActorSystem _system = Context.System;
    private readonly ILoggingAdapter _log = Context.GetLogger();

    protected override async Task<SelectedSnapshot?> LoadAsync(string persistenceId, SnapshotSelectionCriteria criteria,
        CancellationToken cancellationToken)
    {
        var journal = JournalExtension.Get(_system).Of(persistenceId);
        return await journal.LoadSnapshotAsync(journal.StoredId(persistenceId), _log).ConfigureAwait(false) is { } snapshot
            ? new SelectedSnapshot(new SnapshotMetadata(persistenceId, 0, DateTime.MinValue), snapshot)
            : null;
    }

    protected override Task SaveAsync(SnapshotMetadata metadata, object snapshot, CancellationToken cancellationToken)
    {
        var journal = JournalExtension.Get(_system).Of(metadata.PersistenceId);
        return journal.Snapshots.Thread.RunAsync(() =>
        {
            journal.Snapshots.Save(journal.StoredId(metadata.PersistenceId), snapshot, _log);
            return Done.Instance;
        });
    }

    /// <summary>
    /// Does nothing. After a failed write Akka.Persistence deletes the snapshot with that sequence number. Here all snapshots have the same
    /// number, so it would delete the previous one, which still replaces entries that the journal has dropped.
    /// </summary>
    protected override Task DeleteAsync(SnapshotMetadata metadata, CancellationToken cancellationToken) => Task.CompletedTask;

    protected override Task DeleteAsync(string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken) =>
        Task.CompletedTask;
}

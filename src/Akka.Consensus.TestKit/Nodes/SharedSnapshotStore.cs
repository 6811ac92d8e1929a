using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Snapshot;

namespace Akka.Consensus.TestKit.Nodes;

/// <summary>The snapshot store of <see cref="SharedPersistence"/>.</summary>
internal sealed class SharedSnapshotStore : SnapshotStore
{
    private readonly ActorSystem _system = Context.System;
    private readonly List<(SnapshotMetadata Metadata, Serialized State)> _snapshots = SharedPersistence.Of(Context.System).Snapshots;

    protected override Task<SelectedSnapshot?> LoadAsync(string persistenceId, SnapshotSelectionCriteria criteria,
        CancellationToken cancellationToken)
    {
        lock (_snapshots)
        {
            var (metadata, state) =
                _snapshots.Where(s => Matches(s.Metadata, persistenceId, criteria)).OrderBy(s => s.Metadata.SequenceNr).LastOrDefault();
            return Task.FromResult(state is null ? null : new SelectedSnapshot(metadata, state.Read(_system)));
        }
    }

    protected override Task SaveAsync(SnapshotMetadata metadata, object snapshot, CancellationToken cancellationToken)
    {
        lock (_snapshots)
            _snapshots.Add((metadata, Serialized.Of(_system, snapshot)));
        return Task.CompletedTask;
    }

    protected override Task DeleteAsync(SnapshotMetadata metadata, CancellationToken cancellationToken) =>
        DeleteAsync(metadata.PersistenceId, new(metadata.SequenceNr, DateTime.MaxValue, metadata.SequenceNr), cancellationToken);

    protected override Task DeleteAsync(string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken)
    {
        lock (_snapshots)
            _snapshots.RemoveAll(s => Matches(s.Metadata, persistenceId, criteria));
        return Task.CompletedTask;
    }

    private static bool Matches(SnapshotMetadata stored, string persistenceId, SnapshotSelectionCriteria criteria) =>
        stored.PersistenceId == persistenceId
        && stored.SequenceNr >= criteria.MinSequenceNr && stored.SequenceNr <= criteria.MaxSequenceNr
        && stored.Timestamp >= (criteria.MinTimestamp ?? DateTime.MinValue) && stored.Timestamp <= criteria.MaxTimeStamp;
}

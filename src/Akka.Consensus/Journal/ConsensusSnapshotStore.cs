using Akka.Consensus.Core;
using Akka.Event;
using Akka.Persistence;
using Akka.Persistence.Snapshot;
using Akka.Serialization;

namespace Akka.Consensus.Journal;

/// <summary>
/// The snapshot store of a voter (<c>akka.consensus.snapshot-store</c>), on the database that this node has locked.
/// With SQLite the snapshots are in a separate file beside the journal, so that writing a large snapshot never delays a vote. Started by
/// Akka.Persistence.
/// </summary>
/// <remarks>
/// A learner has one snapshot; each new one replaces the last. A damaged snapshot, unlike a damaged journal row, is not a loss: the store
/// sets it aside, the learner starts without one, and fetches one from another node. Only transient errors, such as a busy disk, are
/// reported to the learner as failures.
/// </remarks>
internal sealed class ConsensusSnapshotStore : SnapshotStore
{
    private const string Create = """
        CREATE TABLE IF NOT EXISTS snapshot (
          persistence_id TEXT NOT NULL,
          sequence_number BIGINT NOT NULL,
          created BIGINT NOT NULL,
          snapshot BYTEA,
          manifest TEXT,
          serializer_id INTEGER,
          PRIMARY KEY (persistence_id, sequence_number)
        )
        """;

    private const string Select = """
        SELECT sequence_number, snapshot, serializer_id, manifest FROM snapshot WHERE persistence_id = @p0 ORDER BY sequence_number LIMIT 1
        """;

    private readonly Akka.Serialization.Serialization _serialization = Context.System.Serialization;
    private readonly IJournalStore _store = JournalExtension.Get(Context.System).Store;
    private readonly DatabaseThread _database = JournalExtension.Get(Context.System).Snapshots;
    private readonly ILoggingAdapter _log = Context.GetLogger();

    private string Replace => $"""
        INSERT INTO snapshot (persistence_id, sequence_number, created, snapshot, manifest, serializer_id)
        {_store.Fence.Row("@p0, 0, @p1, @p2, @p3, @p4")}
        ON CONFLICT (persistence_id, sequence_number) DO UPDATE
        SET created = excluded.created, snapshot = excluded.snapshot, manifest = excluded.manifest, serializer_id = excluded.serializer_id
        """;

    protected override Task<SelectedSnapshot?> LoadAsync(string persistenceId, SnapshotSelectionCriteria criteria,
        CancellationToken cancellationToken) => _database.RunAsync(() => Load(persistenceId));

    protected override Task SaveAsync(SnapshotMetadata metadata, object snapshot, CancellationToken cancellationToken) =>
        _database.RunAsync(() => Save(metadata.PersistenceId, snapshot));

    /// <summary>
    /// Does nothing. After a failed write Akka.Persistence deletes the snapshot with that sequence number. Here all snapshots have the same
    /// number, so it would delete the previous one, which still replaces entries that the journal has dropped.
    /// </summary>
    protected override Task DeleteAsync(SnapshotMetadata metadata, CancellationToken cancellationToken) => Task.CompletedTask;

    protected override Task DeleteAsync(string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken) =>
        Task.CompletedTask;

    private SelectedSnapshot? Load(string persistenceId)
    {
        try
        {
            _database.Command(Create).ExecuteNonQuery();
            using var reader = _database.Command(Select, persistenceId).ExecuteReader();
            if (!reader.Read())
                return null;
            var stored = _serialization.Deserialize((byte[])reader[1], reader.GetInt32(2), (string)reader[3]);

            // A learner stores no events, so the sequence number of its snapshot is 0.
            return stored is Snapshot && reader.GetInt64(0) == 0
                ? new SelectedSnapshot(new SnapshotMetadata(persistenceId, 0, DateTime.MinValue), stored)
                : throw new InvalidDataException("the stored row is not a learner's snapshot");
        }
        catch (Exception damage) when (!JournalFailures.IsTransient(damage, _store.Rows.IsDamage))
        {
            PutAside(damage.Message);
            return null;
        }
    }

    private int Save(string persistenceId, object snapshot)
    {
        try
        {
            var serializer = (SerializerWithStringManifest)_serialization.FindSerializerFor(snapshot);
            _database.Command(Create).ExecuteNonQuery();
            return WriteFence.Write(_database.Command(Replace, persistenceId, DateTime.UtcNow.Ticks, serializer.ToBinary(snapshot),
                serializer.Manifest(snapshot), serializer.Identifier));
        }
        catch (Exception damage) when (_store.Rows.IsDamage(damage))
        {
            PutAside(damage.Message);
            throw;
        }
        finally
        {
            // The statement would keep a copy of the snapshot in memory.
            _database.Disconnect();
        }
    }

    private void PutAside(string found)
    {
        _database.Disconnect();
        if (_store.PutSnapshotsAside() is { } aside)
            _log.Warning("the snapshots were damaged ({0}) and are now in {1}; this node gets them from another one", found, aside);
        else
            _log.Warning("the snapshot is damaged ({0}) and will be replaced; this node gets one from another", found);
    }
}

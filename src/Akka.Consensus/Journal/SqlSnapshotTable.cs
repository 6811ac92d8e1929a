using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Serialization;
using Akka.Event;
using Akka.Serialization;

namespace Akka.Consensus.Journal;

/// <summary>
/// The table <c>snapshot</c> in SQLite or PostgreSQL. With SQLite it is in a separate file beside the journal, so that writing a large
/// snapshot never delays a vote.
/// </summary>
internal sealed class SqlSnapshotTable(ExtendedActorSystem system, ISqlSnapshots store) : ISnapshotTable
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
        SELECT sequence_number, snapshot, serializer_id, manifest, created FROM snapshot WHERE persistence_id = @p0
        ORDER BY sequence_number LIMIT 1
        """;

    private readonly DatabaseThread _database = new(ISnapshotTable.ThreadName, store.OpenSnapshots);

    public StoreThread Thread => _database;

    private string Replace => $"""
        INSERT INTO snapshot (persistence_id, sequence_number, created, snapshot, manifest, serializer_id)
        {store.Fence.Row("@p0, 0, @p1, @p2, @p3, @p4")}
        ON CONFLICT (persistence_id, sequence_number) DO UPDATE
        SET created = excluded.created, snapshot = excluded.snapshot, manifest = excluded.manifest, serializer_id = excluded.serializer_id
        """;

    public Snapshot? Load(string persistenceId, ILoggingAdapter log)
    {
        try
        {
            _database.Command(Create).ExecuteNonQuery();
            var pieces = PiecesOf(persistenceId);
            using var reader = _database.Command(Select, persistenceId).ExecuteReader();
            if (!reader.Read())
                return null;
            var (manifest, created) = ((string)reader[3], reader.GetInt64(4));
            pieces = manifest == SnapshotPieces.Manifest ? pieces : null;
            var stored = system.Serialization.Deserialize((byte[])reader[1], reader.GetInt32(2),
                pieces is null ? manifest : ConsensusSerializer.SnapshotManifest);

            // A learner stores no events, so the sequence number of its snapshot is 0.
            if (stored is not Snapshot snapshot || reader.GetInt64(0) != 0)
                throw new InvalidDataException("the stored row is not a learner's snapshot");
            return pieces is null ? snapshot : snapshot with { State = pieces.Read(created) };
        }
        catch (Exception damage) when (!JournalFailures.IsTransient(damage, store.IsDamage))
        {
            PutAside(damage.Message, log);
            return null;
        }
    }

    public void Save(string persistenceId, object snapshot, ILoggingAdapter log)
    {
        try
        {
            var serializer = (SerializerWithStringManifest)system.Serialization.FindSerializerFor(snapshot);
            _database.Command(Create).ExecuteNonQuery();
            var (pieces, created, manifest) = (PiecesOf(persistenceId), DateTime.UtcNow.Ticks, serializer.Manifest(snapshot));
            if (pieces is not null && snapshot is Snapshot large && SnapshotPieces.Suit(large))
            {
                pieces.Write(created, large.State);
                (snapshot, manifest) = (large with { State = [] }, SnapshotPieces.Manifest);
            }

            WriteFence.Write(
                _database.Command(Replace, persistenceId, created, serializer.ToBinary(snapshot), manifest, serializer.Identifier));
            pieces?.Tidy();
        }
        catch (Exception damage) when (store.IsDamage(damage))
        {
            PutAside(damage.Message, log);
            throw;
        }
        finally
        {
            // The statement would keep a copy of the snapshot in memory.
            _database.Disconnect();
        }
    }

    /// <summary>Null for a database on a server, which another process may take over between two pieces.</summary>
    private SnapshotPieces? PiecesOf(string persistenceId)
    {
        var pieces = store.Fence == WriteFence.None ? new SnapshotPieces(_database, persistenceId) : null;
        pieces?.Tidy();
        return pieces;
    }

    private void PutAside(string found, ILoggingAdapter log)
    {
        _database.Disconnect();
        if (store.PutSnapshotsAside() is { } aside)
            log.Warning("The snapshots were damaged ({0}) and have been moved to {1}. "
                + "This node will fetch a snapshot from another node.", found, aside);
        else
            log.Warning("The snapshot is damaged ({0}). This node will fetch a replacement from another node.", found);
    }
}

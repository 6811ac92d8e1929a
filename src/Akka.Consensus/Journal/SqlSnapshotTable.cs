using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Journal.Sqlite;
using Akka.Consensus.Serialization;
using Akka.Event;
using Akka.Serialization;

namespace Akka.Consensus.Journal;

/// <summary>The table <c>snapshot</c>. It has a file of its own, so that writing a large snapshot never delays a vote.</summary>
internal sealed class SqlSnapshotTable(ExtendedActorSystem system, SnapshotFile file) : ISnapshotTable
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

    private const string Replace = """
        REPLACE INTO snapshot (persistence_id, sequence_number, created, snapshot, manifest, serializer_id)
        VALUES (@p0, 0, @p1, @p2, @p3, @p4)
        """;

    private readonly DatabaseThread _database = new(ISnapshotTable.ThreadName, file.Connect);

    public StoreThread Thread => _database;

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
        catch (Exception damage) when (!JournalFailures.IsTransient(damage, SqliteFailures.IsDamage))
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
            if (snapshot is Snapshot large && SnapshotPieces.Suit(large))
            {
                pieces.Write(created, large.State);
                (snapshot, manifest) = (large with { State = [] }, SnapshotPieces.Manifest);
            }

            _database.Command(Replace, persistenceId, created, serializer.ToBinary(snapshot), manifest, serializer.Identifier)
                .ExecuteNonQuery();
            pieces.Tidy();
        }
        catch (Exception damage) when (SqliteFailures.IsDamage(damage))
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

    private SnapshotPieces PiecesOf(string persistenceId)
    {
        var pieces = new SnapshotPieces(_database, persistenceId);
        pieces.Tidy();
        return pieces;
    }

    private void PutAside(string found, ILoggingAdapter log)
    {
        _database.Disconnect();
        file.Renew(found, log);
    }
}

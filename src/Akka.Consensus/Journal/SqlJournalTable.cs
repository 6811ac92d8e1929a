using System.Data.Common;
using Akka.Actor;
using Akka.Consensus.Serialization;
using Akka.Persistence;
using Akka.Serialization;

namespace Akka.Consensus.Journal;

/// <summary>The table <c>journal</c> in SQLite or PostgreSQL.</summary>
/// <param name="system">Has the serializer of the rows.</param>
/// <param name="open">Opens a connection whose commits are on disk when they return.</param>
/// <param name="fence">The database's fence.</param>
internal sealed class SqlJournalTable(ExtendedActorSystem system, Func<DbConnection> open, WriteFence fence) : IJournalTable
{
    private const string Select = """
        SELECT sequence_number, message, identifier, manifest, writer_uuid FROM journal
        WHERE persistence_id = @p0 AND sequence_number BETWEEN @p1 AND @p2 AND NOT deleted ORDER BY sequence_number LIMIT @p3
        """;

    private readonly DatabaseThread _database = new(IJournalTable.ThreadName, open);
    private readonly string _insert = Insert(fence);

    // A replaced process must not delete either: the table may now be that of another id, whose rows have the same numbers.
    private readonly string _delete = $"DELETE FROM journal WHERE persistence_id = @p0 AND sequence_number <= @p1 AND {fence.Condition}";

    // Akka's replay filter uses this id to detect that two processes have written to one journal.
    private readonly string _writer = Guid.NewGuid().ToString("N");

    public StoreThread Thread => _database;

    /// <summary>The statement for one row.</summary>
    public static string Insert(WriteFence fence) => $"""
        INSERT INTO journal (created, deleted, persistence_id, sequence_number, message, tags, manifest, identifier, writer_uuid)
        {fence.Row("@p0, FALSE, @p1, @p2, @p3, '', @p4, @p5, @p6")}
        """;

    public void Write(IReadOnlyList<IPersistentRepresentation> rows)
    {
        var serializer = (SerializerWithStringManifest)system.Serialization.FindSerializerForType(typeof(StoredRow));

        // A single statement is a transaction by itself.
        if (rows.Count > 1)
            _database.Command("BEGIN").ExecuteNonQuery();
        foreach (var row in rows)
        {
            WriteFence.Write(_database.Command(_insert, DateTime.UtcNow.Ticks, row.PersistenceId, row.SequenceNr,
                ((StoredRow)row.Payload).Bytes, serializer.Manifest(row.Payload), serializer.Identifier, _writer));
        }

        if (rows.Count > 1)
            _database.Command("COMMIT").ExecuteNonQuery();
    }

    public List<IPersistentRepresentation> Read(string persistenceId, long from, long to, int max)
    {
        using var reader = _database.Command(Select, persistenceId, from, to, (long)max).ExecuteReader();
        var page = new List<IPersistentRepresentation>();
        while (reader.Read())
        {
            var row = system.Serialization.Deserialize((byte[])reader[1], reader.GetInt32(2), (string)reader[3]);
            page.Add(new Persistent(row, reader.GetInt64(0), persistenceId, writerGuid: reader[4] as string));
        }

        return page;
    }

    public long Highest(string persistenceId) =>
        _database.Command("SELECT max(sequence_number) FROM journal WHERE persistence_id = @p0", persistenceId).ExecuteScalar()
            as long? ?? 0;

    public void Delete(string persistenceId, long upTo) => _database.Command(_delete, persistenceId, upTo).ExecuteNonQuery();
}

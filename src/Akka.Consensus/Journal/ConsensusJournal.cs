using System.Collections.Immutable;
using System.Diagnostics;
using Akka.Actor;
using Akka.Consensus.Serialization;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Serialization;

namespace Akka.Consensus.Journal;

/// <summary>
/// The journal plugin of a voter (<c>akka.consensus.journal</c>), on the SQLite or PostgreSQL database that this node has checked and
/// locked. It is only for the voter's roles. The actor never blocks: it passes all work to one thread, in order. So a restarted role reads
/// everything that its previous incarnation wrote.
/// </summary>
internal class ConsensusJournal : AsyncWriteJournal
{
    // Other roles write between two pages of a replay.
    private const int PageSize = 256;

    private const string Select = """
        SELECT sequence_number, message, identifier, manifest, writer_uuid FROM journal
        WHERE persistence_id = @p0 AND sequence_number BETWEEN @p1 AND @p2 AND NOT deleted ORDER BY sequence_number LIMIT @p3
        """;

    private const string Highest = "SELECT max(sequence_number) FROM journal WHERE persistence_id = @p0";

    // The highest number is not lost by this, because a role deletes only below its last checkpoint.
    private const string Delete = "DELETE FROM journal WHERE persistence_id = @p0 AND sequence_number <= @p1";

    private readonly Akka.Serialization.Serialization _serialization = Context.System.Serialization;
    private readonly DatabaseThread _database = JournalExtension.Get(Context.System).Journal;
    private readonly JournalWriter _writer;

    /// <summary>Called by Akka.Persistence.</summary>
    public ConsensusJournal()
    {
        var serializer = (SerializerWithStringManifest)_serialization.FindSerializerForType(typeof(StoredRow));
        var fence = JournalExtension.Get(Context.System).Store.Fence;
        _writer = new JournalWriter(_database, fence, serializer.Identifier, serializer.Manifest(new StoredRow([])));
    }

    public override Task<long> ReadHighestSequenceNrAsync(string persistenceId, long fromSequenceNr, CancellationToken cancellationToken) =>
        _database.RunAsync(() => _database.Command(Highest, persistenceId).ExecuteScalar() as long? ?? 0);

    public override async Task ReplayMessagesAsync(IActorContext context, string persistenceId, long fromSequenceNr, long toSequenceNr,
        long max, Action<IPersistentRepresentation> recoveryCallback)
    {
        while (await _database.RunAsync(() => Read(persistenceId, fromSequenceNr, toSequenceNr, max)).ConfigureAwait(false)
            is [.., var last] page)
        {
            page.ForEach(recoveryCallback);
            (fromSequenceNr, max) = (last.SequenceNr + 1, max - page.Count);
        }
    }

    protected override Task DeleteMessagesToAsync(string persistenceId, long toSequenceNr, CancellationToken cancellationToken) =>
        _database.RunAsync(() => _database.Command(Delete, persistenceId, toSequenceNr).ExecuteNonQuery());

    /// <summary>Takes writes before the base class does, whose answers would wait for the .NET thread pool.</summary>
    protected override bool AroundReceive(Receive receive, object message)
    {
        if (message is not WriteMessages asked)
            return base.AroundReceive(receive, message);
        _writer.Add(asked, Self);
        return true;
    }

    protected override Task<IImmutableList<Exception>> WriteMessagesAsync(IEnumerable<AtomicWrite> messages,
        CancellationToken cancellationToken) => throw new UnreachableException($"{nameof(AroundReceive)} takes all writes");

    private List<IPersistentRepresentation> Read(string persistenceId, long from, long to, long max)
    {
        using var reader = _database.Command(Select, persistenceId, from, to, Math.Min(max, PageSize)).ExecuteReader();
        var page = new List<IPersistentRepresentation>();
        while (reader.Read())
        {
            var row = _serialization.Deserialize((byte[])reader[1], reader.GetInt32(2), (string)reader[3]);
            page.Add(new Persistent(row, reader.GetInt64(0), persistenceId, writerGuid: reader[4] as string));
        }

        return page;
    }
}

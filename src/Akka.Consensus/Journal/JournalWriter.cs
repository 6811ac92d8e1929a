using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Serialization;
using Akka.Consensus.Threads;
using Akka.Persistence;

namespace Akka.Consensus.Journal;

/// <summary>
/// Writes the rows of a node's roles with group commit: all rows that arrive during one transaction's sync go into the next transaction.
/// Thread-safe.
/// </summary>
/// <param name="database">The journal's database.</param>
/// <param name="fence">The database's fence.</param>
/// <param name="identifier">The identifier of the serializer that reads the rows.</param>
/// <param name="manifest">The rows' manifest.</param>
internal sealed class JournalWriter(DatabaseThread database, WriteFence fence, int identifier, string manifest)
{
    private const int MaxRows = 400;

    private readonly string _insert = Insert(fence);

    // Akka's replay filter uses this id to detect that two processes have written to one journal.
    private readonly string _writer = Guid.NewGuid().ToString("N");

    private readonly ConcurrentQueue<Request> _waiting = new();

    private sealed record Request(WriteMessages Asked, IActorRef Journal)
    {
        public IReadOnlyList<IPersistentRepresentation> Rows { get; } =
            [.. Asked.Messages.OfType<AtomicWrite>().SelectMany(w => (IEnumerable<IPersistentRepresentation>)w.Payload)];
    }

    /// <summary>The statement for one row.</summary>
    public static string Insert(WriteFence fence) => $"""
        INSERT INTO journal (created, deleted, persistence_id, sequence_number, message, tags, manifest, identifier, writer_uuid)
        {fence.Row("@p0, FALSE, @p1, @p2, @p3, '', @p4, @p5, @p6")}
        """;

    /// <summary>Writes a role's rows, and reports success or failure to the role.</summary>
    /// <param name="asked">The journal plugin's request.</param>
    /// <param name="journal">The journal plugin's actor.</param>
    public void Add(WriteMessages asked, IActorRef journal)
    {
        _waiting.Enqueue(new Request(asked, journal));
        database.Post(WriteWaiting);
    }

    private void WriteWaiting()
    {
        var (batch, rows) = (new List<Request>(), new List<IPersistentRepresentation>());
        while (rows.Count < MaxRows && _waiting.TryDequeue(out var next))
        {
            batch.Add(next);
            rows.AddRange(next.Rows);
        }

        // After a failure it is unknown what was written.
        var failure = database.Try(() => Write(rows));
        using var scope = new InlineScope();
        foreach (var request in batch)
            Answer(request, failure);
    }

    private void Write(List<IPersistentRepresentation> rows)
    {
        // A single statement is a transaction by itself.
        if (rows.Count > 1)
            database.Command("BEGIN").ExecuteNonQuery();
        foreach (var row in rows)
        {
            WriteFence.Write(database.Command(_insert, DateTime.UtcNow.Ticks, row.PersistenceId, row.SequenceNr,
                ((StoredRow)row.Payload).Bytes, manifest, identifier, _writer));
        }

        if (rows.Count > 1)
            database.Command("COMMIT").ExecuteNonQuery();
        foreach (var row in rows)
            ((StoredRow)row.Payload).OnDurable?.Invoke();
    }

    /// <summary>
    /// Replies like Akka's own journals. A role has one pending request at a time, and the order between roles does not matter.
    /// </summary>
    private static void Answer(Request request, Exception? failure)
    {
        var (asked, role) = (request.Asked, request.Asked.PersistentActor);
        role.Tell(failure is null
            ? WriteMessagesSuccessful.Instance : new WriteMessagesFailed(failure, asked.Messages.Count(m => m is AtomicWrite)),
                request.Journal);
        foreach (var message in asked.Messages)
        {
            if (message is not AtomicWrite write)
            {
                role.Tell(new LoopMessageSuccess(message.Payload, asked.ActorInstanceId), message.Sender);
                continue;
            }

            foreach (var row in (IEnumerable<IPersistentRepresentation>)write.Payload)
            {
                role.Tell(failure is null
                    ? new WriteMessageSuccess(row, asked.ActorInstanceId) : new WriteMessageFailure(row, failure, asked.ActorInstanceId),
                        row.Sender);
            }
        }
    }
}

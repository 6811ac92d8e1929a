using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Serialization;
using Akka.Consensus.Threads;
using Akka.Persistence;

namespace Akka.Consensus.Journal;

/// <summary>
/// Writes the rows of a node's roles with group commit: all rows that arrive during one sync go into the next write. Thread-safe.
/// </summary>
internal sealed class JournalWriter(IJournalTable table, Action? beforeWrite = null)
{
    private const int MaxRows = 400;

    private readonly ConcurrentQueue<Request> _waiting = new();

    private sealed record Request(WriteMessages Asked, IActorRef Journal)
    {
        public IReadOnlyList<IPersistentRepresentation> Rows { get; } =
            [.. Asked.Messages.OfType<AtomicWrite>().SelectMany(w => (IEnumerable<IPersistentRepresentation>)w.Payload)];
    }

    /// <summary>Writes a role's rows, and reports success or failure to the role.</summary>
    /// <param name="asked">The journal plugin's request.</param>
    /// <param name="journal">The journal plugin's actor.</param>
    public void Add(WriteMessages asked, IActorRef journal)
    {
        _waiting.Enqueue(new Request(asked, journal));
        table.Thread.Post(WriteWaiting);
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
        var failure = table.Thread.Try(() => Write(rows));
        using var scope = new InlineScope();
        foreach (var request in batch)
            Answer(request, failure);
    }

    private void Write(List<IPersistentRepresentation> rows)
    {
        beforeWrite?.Invoke();
        table.Write(rows);

        // Only a role's last row counts for its mark.
        foreach (var row in Enumerable.Reverse(rows).DistinctBy(row => row.PersistenceId))
            ((StoredRow)row.Payload).OnDurable?.Invoke();
    }

    /// <summary>
    /// Replies like Akka's own journals. A role has one pending request at a time, and the order between roles does not matter.
    /// </summary>
    /// <remarks>
    /// It does not send <see cref="WriteMessagesFailed"/>. That would let the role write its next row before the failed one stops it, and
    /// the journal would have a gap.
    /// </remarks>
    private static void Answer(Request request, Exception? failure)
    {
        var (asked, role) = (request.Asked, request.Asked.PersistentActor);
        if (failure is null)
            role.Tell(WriteMessagesSuccessful.Instance, request.Journal);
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

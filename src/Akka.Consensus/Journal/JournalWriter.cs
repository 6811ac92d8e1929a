using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Serialization;
using Akka.Consensus.Threads;
using Akka.Persistence;

namespace Akka.Consensus.Journal;

/// <summary>
/// Writes the rows of a node's roles with group commit: the rows that arrive during one sync go into the next write. Each role has a
/// limited share of a write, so the log's rows never wait for a backlog of transactions. Thread-safe.
/// </summary>
/// <param name="table">The node's journal.</param>
/// <param name="prefix">The start of each persistence id that is not stored.</param>
internal sealed class JournalWriter(IJournalTable table, string prefix = "")
{
    /// <summary>How many rows of one role a write takes. A role tolerates a crash between any two of its rows.</summary>
    public const int MaxRowsOfRole = 256;

    private readonly ConcurrentQueue<Request> _arrived = new();

    // At most one for each role. Only the store's thread uses it.
    private readonly List<Request> _unanswered = [];

    private sealed class Request(WriteMessages asked, IActorRef journal)
    {
        public WriteMessages Asked => asked;

        public IActorRef Journal => journal;

        public Queue<IPersistentRepresentation> Unwritten { get; } =
            new(asked.Messages.OfType<AtomicWrite>().SelectMany(w => (IEnumerable<IPersistentRepresentation>)w.Payload));

        public bool IsAnswered { get; set; }
    }

    /// <summary>Writes a role's rows, and reports success or failure to the role.</summary>
    /// <param name="asked">The journal plugin's request.</param>
    /// <param name="journal">The journal plugin's actor.</param>
    /// <param name="beforeWrite">Throws to make a write fail.</param>
    public void Add(WriteMessages asked, IActorRef journal, Action? beforeWrite = null)
    {
        var request = new Request(asked, journal);
        _arrived.Enqueue(request);
        table.Thread.Post(() =>
        {
            // No later work of the thread may come between its writes: a restarted role must read all rows of its predecessor.
            while (!request.IsAnswered)
                WriteNext(beforeWrite);
        });
    }

    private void WriteNext(Action? beforeWrite)
    {
        while (_arrived.TryDequeue(out var next))
            _unanswered.Add(next);
        var rows = new List<IPersistentRepresentation>();
        foreach (var request in _unanswered)
        {
            for (var taken = 0; taken < MaxRowsOfRole && request.Unwritten.TryDequeue(out var row); taken++)
                rows.Add(prefix.Length == 0 ? row : row.Update(row.SequenceNr, row.PersistenceId[prefix.Length..], false, null, null));
        }

        // After a failure it is unknown what was written, so the remaining rows must not follow.
        var failure = table.Thread.Try(() => Write(rows, beforeWrite));
        using var scope = new InlineScope();
        foreach (var request in _unanswered)
        {
            request.IsAnswered = failure is not null || request.Unwritten.Count == 0;
            if (request.IsAnswered)
                Answer(request, failure);
        }

        _unanswered.RemoveAll(request => request.IsAnswered);
    }

    private void Write(List<IPersistentRepresentation> rows, Action? beforeWrite)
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

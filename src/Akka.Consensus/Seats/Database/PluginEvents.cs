using System.Collections.Immutable;
using Akka.Actor;
using Akka.Consensus.Journal;
using Akka.Persistence;

namespace Akka.Consensus.Seats.Database;

/// <summary>Blocking requests to the application's journal plugin. Thread-safe.</summary>
/// <param name="thread">Talks to the plugin.</param>
/// <param name="prefix">Precedes each persistence id in the plugin, which other voters may share.</param>
internal sealed class PluginEvents(PluginThread thread, string prefix)
{
    private readonly string _writer = Guid.NewGuid().ToString("N");

    /// <inheritdoc cref="IJournalTable.Thread"/>
    public PluginThread Thread => thread;

    /// <summary>Writes events atomically.</summary>
    public void Write(string persistenceId, params IEnumerable<(long Number, object Payload)> events)
    {
        var batch = events.Select(IPersistentRepresentation (e) =>
            new Persistent(e.Payload, e.Number, prefix + persistenceId, sender: ActorRefs.NoSender, writerGuid: _writer)).ToImmutableList();
        var last = batch[^1].SequenceNr;

        // WriteMessagesSuccessful proves nothing: it also precedes rejections.
        var answer = thread.Ask(answers => new WriteMessages([new AtomicWrite(batch)], answers, actorInstanceId: 0),
            a => a is WriteMessageFailure or WriteMessageRejected || (a as WriteMessageSuccess)?.Persistent.SequenceNr == last)[^1];

        // Without the cause, whose type might be taken for damage. If there is damage, the replay after the restart finds it.
        if (((answer as WriteMessageFailure)?.Cause ?? (answer as WriteMessageRejected)?.Cause) is { } cause)
            throw new IOException(thread.NoteFailure(cause));
        if (answer is not WriteMessageSuccess)
            throw new IOException("The persistence plugin rejected the write.");
    }

    /// <inheritdoc cref="IJournalTable.Read"/>
    public List<IPersistentRepresentation> Read(string persistenceId, long from, long to, int max)
    {
        // The plugin fetches far more rows than max, unless the range limits it. The range is empty where rows were deleted.
        var near = Math.Min(to, from + max - 1);
        var page = Page(persistenceId, from, near, max);
        return page.Count == 0 && near < to ? Page(persistenceId, from, to, max) : page;
    }

    /// <inheritdoc cref="IJournalTable.Highest"/>
    public long Highest(string persistenceId) => ((RecoverySuccess)Replay(persistenceId, from: 1, to: 0, max: 0)[^1]).HighestSequenceNr;

    /// <inheritdoc cref="IJournalTable.Delete"/>
    public void Delete(string persistenceId, long upTo)
    {
        if (thread.Ask(answers => new DeleteMessagesTo(prefix + persistenceId, upTo, answers), _ => true) is [DeleteMessagesFailure failed])
            throw new IOException(thread.NoteFailure(failed.Cause), failed.Cause);
    }

    // The writer's id is passed on for the replay filter of the voter's own plugin.
    private List<IPersistentRepresentation> Page(string persistenceId, long from, long to, int max) =>
    [
        .. Replay(persistenceId, from, to, max).OfType<ReplayedMessage>().Select(replayed => replayed.Persistent)
            .Select(row => new Persistent(row.Payload, row.SequenceNr, persistenceId, writerGuid: row.WriterGuid)),
    ];

    private List<object> Replay(string persistenceId, long from, long to, int max)
    {
        var replayed = thread.Ask(answers => new ReplayMessages(from, to, max, prefix + persistenceId, answers),
            answer => answer is RecoverySuccess or ReplayMessagesFailure);
        return replayed[^1] is ReplayMessagesFailure { Cause: var cause }
            ? throw new IOException(thread.NoteFailure(cause), cause)
            : replayed;
    }
}

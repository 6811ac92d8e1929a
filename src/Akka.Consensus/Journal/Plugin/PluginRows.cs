using Akka.Consensus.Core.Seats;
using Akka.Persistence;

namespace Akka.Consensus.Journal.Plugin;

/// <summary>One node's rows in a journal plugin, written through a <see cref="DatabaseJournal"/>. Only for the journal's thread.</summary>
/// <param name="events">The plugin.</param>
/// <param name="runner">Runs the writes on the same plugin.</param>
/// <param name="journal">Decides when a write counts.</param>
/// <param name="check">The journal's check after a failure.</param>
internal sealed class PluginRows(PluginEvents events, StatementRunner runner, DatabaseJournal journal, RowCheck check)
{
    public StoreThread Thread => events.Thread;

    /// <summary>Precedes each persistence id in <c>events</c>.</summary>
    public string Prefix { get; init; } = "";

    /// <summary>Is added to each sequence number. The rows up to it are those of former nodes.</summary>
    public long Base { get; init; }

    /// <inheritdoc cref="IJournalStore.ReportRetries"/>
    public Action<string>? Retrying { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Why a write is waiting; null if none is. Thread-safe.</summary>
    public string? Problem => journal.Obstacle is { } cause ? $"This node cannot write to its journal, and keeps trying. {cause}" : null;

    /// <summary>Writes each batch atomically. A running node waits for as long as the database fails, and a command does not.</summary>
    public void Write(params IEnumerable<RowBatch> batches)
    {
        var outcome = new Outcome();
        runner.Run(journal.Write([.. batches.Select(b => b with { Stream = Prefix + b.Stream, First = Base + b.First })], outcome),
            pause => AwaitRetry((Pause)pause));
        if (outcome.HasFailed)
            throw new IOException(outcome.Failure);
    }

    /// <inheritdoc cref="IJournalTable.Read"/>
    public List<IPersistentRepresentation> Read(string persistenceId, long from, long to, int max) =>
        events.Read(Prefix + persistenceId, Base + Math.Max(from, 1), Base + Math.Min(to, long.MaxValue - Base), max)
            .ConvertAll<IPersistentRepresentation>(row =>
                new Persistent(row.Payload, row.SequenceNr - Base, persistenceId, writerGuid: row.WriterGuid));

    /// <inheritdoc cref="IJournalTable.Highest"/>
    public long Highest(string persistenceId)
    {
        var highest = events.Highest(Prefix + persistenceId);
        lock (runner.Gate)
            check.Count(Prefix + persistenceId, highest);
        return Math.Max(0, highest - Base);
    }

    /// <inheritdoc cref="IJournalTable.Delete"/>
    public void Delete(string persistenceId, long upTo) => events.Delete(Prefix + persistenceId, Base + upTo);

    private void AwaitRetry(Pause pause)
    {
        (Retrying ?? throw new IOException(journal.Obstacle))(Problem!);
        if (!events.Thread.TrySleep(pause.Length))
            throw new IOException("The journal is closed.");
    }
}

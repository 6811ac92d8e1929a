using Akka.Consensus.Core.Seats;
using Akka.Persistence;

namespace Akka.Consensus.Journal.Plugin;

/// <summary>One node's rows in a journal plugin, written through a <see cref="DatabaseJournal"/>. Only for the journal's thread.</summary>
/// <param name="events">The plugin.</param>
/// <param name="runner">Runs the writes on the same plugin.</param>
/// <param name="journal">Decides when a write counts.</param>
internal abstract class PluginRows(PluginEvents events, StatementRunner runner, DatabaseJournal journal)
{
    public StoreThread Thread => events.Thread;

    /// <inheritdoc cref="IJournalStore.ReportRetries"/>
    public Action<string>? Retrying { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Why a write is waiting; null if none is. Thread-safe.</summary>
    public string? Problem => journal.Obstacle is { } cause ? $"This node cannot write to its journal, and keeps trying. {cause}" : null;

    protected PluginEvents Events => events;

    protected StatementRunner Runner => runner;

    /// <summary>Writes each batch atomically. A running node waits for as long as the database fails, and a command does not.</summary>
    public virtual void Write(params IEnumerable<RowBatch> batches) =>
        runner.Require(outcome => journal.Write([.. batches], outcome), pause => AwaitRetry((Pause)pause));

    /// <inheritdoc cref="IJournalTable.Read"/>
    public abstract List<IPersistentRepresentation> Read(string persistenceId, long from, long to, int max);

    /// <inheritdoc cref="IJournalTable.Highest"/>
    public abstract long Highest(string persistenceId);

    /// <inheritdoc cref="IJournalTable.Delete"/>
    public abstract void Delete(string persistenceId, long upTo);

    private void AwaitRetry(Pause pause)
    {
        (Retrying ?? throw new IOException(journal.Obstacle))(Problem!);
        if (!events.Thread.TrySleep(pause.Length))
            throw new IOException("The journal is closed.");
    }
}

/// <summary>The rows of a voter with the store <c>plugin</c>.</summary>
internal sealed class VoterRows : PluginRows
{
    private readonly PluginJournal _journal;

    public VoterRows(PluginEvents events, StatementRunner runner, PluginJournal journal)
        : base(events, runner, journal) => _journal = journal;

    public override List<IPersistentRepresentation> Read(string persistenceId, long from, long to, int max) =>
        Events.Read(persistenceId, Math.Max(from, 1), to, max);

    /// <remarks>A replay asks for this first, and ends there.</remarks>
    public override long Highest(string persistenceId)
    {
        var highest = Events.Highest(persistenceId);
        Runner.Require(outcome => _journal.Adopt(persistenceId, highest, outcome));
        return highest;
    }

    public override void Delete(string persistenceId, long upTo) => Events.Delete(persistenceId, upTo);
}

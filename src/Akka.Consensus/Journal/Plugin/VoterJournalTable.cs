using Akka.Persistence;

namespace Akka.Consensus.Journal.Plugin;

/// <summary>The rows of a voter with the store <c>plugin</c>.</summary>
internal sealed class VoterJournalTable(PluginEvents events, StatementRunner runner, Core.Seats.PluginJournal journal, PluginFormat format)
    : PluginJournalTable(events.Thread, runner, journal, format)
{
    /// <remarks>A replay asks for this first, and ends there.</remarks>
    public override long Highest(string persistenceId)
    {
        var highest = events.Highest(persistenceId);
        Runner.Require(outcome => journal.Adopt(persistenceId, highest, outcome));
        return highest;
    }

    protected override List<IPersistentRepresentation> ReadRows(string persistenceId, long from, long to, int max) =>
        events.Read(persistenceId, Math.Max(from, 1), to, max);

    protected override void DeleteRows(string persistenceId, long upTo) => events.Delete(persistenceId, upTo);
}

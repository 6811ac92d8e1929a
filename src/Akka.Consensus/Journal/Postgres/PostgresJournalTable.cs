using Akka.Persistence;

namespace Akka.Consensus.Journal.Postgres;

/// <summary>Lets a row count only when no failover to a synchronous standby can lose it, whether it was written or only read.</summary>
/// <param name="table">The rows.</param>
/// <param name="commits">Watches each connection of that table.</param>
internal sealed class PostgresJournalTable(IJournalTable table, CommitWatch commits) : IJournalTable
{
    public StoreThread Thread => table.Thread;

    public void Write(IReadOnlyList<IPersistentRepresentation> rows) => commits.Commit(() => table.Write(rows));

    public List<IPersistentRepresentation> Read(string persistenceId, long from, long to, int max)
    {
        var page = table.Read(persistenceId, from, to, max);
        if (page.Count > 0)
            commits.ConfirmReads();
        return page;
    }

    public long Highest(string persistenceId)
    {
        // A role takes it for damage if this row is missing from the replay that follows.
        var highest = table.Highest(persistenceId);
        if (highest > 0)
            commits.ConfirmReads();
        return highest;
    }

    // If a failover undoes a deletion, only rows return that a checkpoint has replaced.
    public void Delete(string persistenceId, long upTo) => table.Delete(persistenceId, upTo);
}

using Akka.Consensus.Core;
using Akka.Event;

namespace Akka.Consensus.Journal.Postgres;

/// <summary>
/// Lets a snapshot count only when no failover to a synchronous standby can lose it, because the voters then drop the entries that it
/// replaces.
/// </summary>
/// <param name="table">The snapshots.</param>
/// <param name="commits">Watches each connection of that table.</param>
internal sealed class PostgresSnapshotTable(ISnapshotTable table, CommitWatch commits) : ISnapshotTable
{
    public StoreThread Thread => table.Thread;

    public Snapshot? Load(string persistenceId, ILoggingAdapter log)
    {
        var snapshot = table.Load(persistenceId, log);
        if (snapshot is not null)
            commits.ConfirmReads();
        return snapshot;
    }

    public void Save(string persistenceId, object snapshot, ILoggingAdapter log) =>
        commits.Commit(() => table.Save(persistenceId, snapshot, log));
}

using Akka.Actor;

namespace Akka.Consensus.Journal;

/// <summary>
/// The place of a voter's journal and snapshots. It is checked before the node votes, and locked against other processes until it is
/// disposed.
/// </summary>
/// <remarks>
/// <para>The safety of the log depends on four properties of a store. A write returns only when it is durable. Only one process uses the
/// store, and one that has lost it cannot write (JournalHold, WriteFence). A changed, missing or older row is detected at the start
/// (RowChain, HighWaterMark). IsDamage distinguishes damaged content from a transient failure, such as a full disk.</para>
/// <para>A new database implements this interface, as PostgresStore does with SqlJournalTable and SqlSnapshotTable, and is opened in
/// JournalExtension. A new file in the data directory implements IEmbeddedJournal, as JournalLog does, and is opened in EmbeddedStore. Its
/// snapshots stay in SQLite. Add the name of either to JournalSettings and reference.conf.</para>
/// </remarks>
internal interface IJournalStore : IDisposable
{
    /// <summary>The journal's name in messages to an operator: the file, or the database.</summary>
    string Name { get; }

    /// <summary>The last rows that are known to be on disk.</summary>
    HighWaterMark Mark { get; }

    /// <summary>Whether any exception means that the stored content is damaged. False for a busy or full disk.</summary>
    bool IsDamage(Exception failure);

    /// <summary>Gives access to the journal. Call it once, and close the table's thread before you dispose the store.</summary>
    IJournalTable OpenTable(ExtendedActorSystem system);

    /// <summary>Gives access to the snapshots. Call it once, and close the table's thread before you dispose the store.</summary>
    ISnapshotTable OpenSnapshotTable(ExtendedActorSystem system);

    /// <summary>Something that happened on opening and that an operator should know; null for nothing.</summary>
    string? Notice { get; }

    /// <summary>
    /// Whether the store has found a journal of an existing group, beside this node's own. Then the node must not bootstrap a group: if
    /// all nodes have lost only their data directories, a new group would lack the old one's data.
    /// </summary>
    bool HasFormerJournal => false;

    /// <summary>What the store waits for; null for nothing. Thread-safe.</summary>
    string? Problem => null;

    /// <summary>Confirms that no other process uses the database.</summary>
    JournalHold Hold { get; }

    /// <summary>Reports each failure of a write that the store repeats by itself, and that therefore no role sees.</summary>
    void ReportRetries(Action<string> report)
    {
    }

    /// <summary>Refuses a journal that lacks the last rows of a role. A store that can list its roles has done so on opening.</summary>
    /// <exception cref="JournalException">Rows are missing, or the database cannot be asked.</exception>
    void RequireRows(IEnumerable<string> persistenceIds)
    {
    }
}

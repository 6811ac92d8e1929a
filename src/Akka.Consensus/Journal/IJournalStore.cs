using Akka.Actor;

namespace Akka.Consensus.Journal;

/// <summary>
/// The place of a voter's journal and snapshots: its data directory, or a seat. It is checked before the node votes, and locked against
/// other processes until it is disposed.
/// </summary>
/// <remarks>
/// The safety of the log depends on four properties of a store. A write returns only when it is durable. Only one process uses the store
/// (JournalHold). A changed, missing or older row is detected at the start (RowChain, HighWaterMark). IsDamage distinguishes damaged
/// content from a transient failure, such as a full disk.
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

    /// <summary>What the store waits for; null for nothing. Thread-safe.</summary>
    string? Problem => null;

    /// <summary>The <see cref="Problem"/>, if it keeps the node from serving. Thread-safe.</summary>
    string? Obstacle => Problem;

    /// <summary>Confirms that no other process uses the database.</summary>
    JournalHold Hold { get; }

    /// <summary>Reports each failure of a write that the store repeats by itself, and that therefore no role sees.</summary>
    void ReportRetries(Action<string> report)
    {
    }
}

using System.Data.Common;
using Akka.Actor;

namespace Akka.Consensus.Journal;

/// <summary>
/// The place of a voter's journal and snapshots. It is checked before the node votes, and locked against other processes until it is
/// disposed.
/// </summary>
internal interface IJournalStore : IDisposable
{
    /// <summary>The journal's rows.</summary>
    IJournalRows Rows { get; }

    /// <summary>Gives access to the journal. Call it once, and close the table's thread before you dispose the store.</summary>
    IJournalTable OpenTable(ExtendedActorSystem system);

    /// <summary>Opens a connection to the snapshots. Its commits are on disk when they return. The caller disposes it.</summary>
    /// <exception cref="DbException">The connection cannot be opened.</exception>
    DbConnection OpenSnapshots();

    /// <summary>Something that happened on opening and that an operator should know; null for nothing.</summary>
    string? Notice { get; }

    /// <summary>The snapshots are damaged: sets them aside and starts without any.</summary>
    /// <returns>Where they are now; null if they stay in place until the next snapshot replaces them.</returns>
    string? PutSnapshotsAside();

    /// <summary>Confirms that no other process uses the database.</summary>
    JournalHold Hold { get; }

    /// <summary>Keeps this process from writing after another one has taken the database.</summary>
    WriteFence Fence { get; }
}

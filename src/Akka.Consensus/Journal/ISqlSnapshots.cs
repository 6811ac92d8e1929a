using System.Data.Common;

namespace Akka.Consensus.Journal;

/// <summary>A store whose snapshots are in a <see cref="SqlSnapshotTable"/>.</summary>
internal interface ISqlSnapshots : IJournalStore
{
    /// <summary>Opens a connection to the snapshots. Its commits are on disk when they return. The caller disposes it.</summary>
    /// <exception cref="DbException">The connection cannot be opened.</exception>
    DbConnection OpenSnapshots();

    /// <summary>The snapshots are damaged: sets them aside and starts without any.</summary>
    /// <returns>Where they are now; null if they stay in place until the next snapshot replaces them.</returns>
    string? PutSnapshotsAside();

    /// <summary>Keeps this process from writing after another one has taken the database.</summary>
    WriteFence Fence { get; }
}

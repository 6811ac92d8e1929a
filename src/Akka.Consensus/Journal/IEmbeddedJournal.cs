using Akka.Actor;

namespace Akka.Consensus.Journal;

/// <summary>A journal in the node's data directory, which stays locked until this is disposed.</summary>
internal interface IEmbeddedJournal : IDisposable
{
    /// <summary>The absolute path of the journal's file.</summary>
    string Name { get; }

    /// <summary>The last rows that are known to be on disk.</summary>
    HighWaterMark Mark { get; }

    /// <summary>Confirms that no other process uses the directory.</summary>
    JournalHold Hold { get; }

    /// <inheritdoc cref="IJournalStore.OpenTable"/>
    IJournalTable OpenTable(ExtendedActorSystem system);
}

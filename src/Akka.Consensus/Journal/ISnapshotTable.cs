using Akka.Consensus.Core;
using Akka.Event;

namespace Akka.Consensus.Journal;

/// <summary>What the snapshot plugin needs of a store. Call the methods only on <see cref="Thread"/>.</summary>
internal interface ISnapshotTable
{
    /// <summary>The name of <see cref="Thread"/> in a debugger.</summary>
    const string ThreadName = "akka.consensus.snapshots";

    /// <summary>Does all work in order, apart from the journal's work.</summary>
    StoreThread Thread { get; }

    /// <summary>A learner's snapshot; null if it has none, or a damaged one. Throws only for a transient failure.</summary>
    Snapshot? Load(string persistenceId, ILoggingAdapter log);

    /// <summary>Replaces a learner's snapshot. It is on disk when this returns. If it throws, the old or the new one remains.</summary>
    void Save(string persistenceId, object snapshot, ILoggingAdapter log);
}

using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Serialization;
using Akka.Event;
using Akka.Persistence;
using Akka.Serialization;

namespace Akka.Consensus.Journal.Plugin;

/// <summary>A learner's snapshots in the application's snapshot store.</summary>
/// <remarks>
/// After a failed save, Akka deletes the snapshot with that sequence number. So every save has a new number, and a learner relies only on
/// a snapshot whose save has succeeded.
/// </remarks>
/// <param name="thread">Talks to the plugin.</param>
/// <param name="prefix">Precedes each persistence id in the plugin, which other voters may share.</param>
/// <param name="system">Has the serializer of the snapshots.</param>
internal sealed class PluginSnapshotTable(PluginThread thread, string prefix, ExtendedActorSystem system) : ISnapshotTable
{
    // The highest sequence number that this process has seen or used.
    private long _number;

    /// <inheritdoc />
    public StoreThread Thread => thread;

    private SerializerWithStringManifest Serializer =>
        (SerializerWithStringManifest)system.Serialization.FindSerializerForType(typeof(Snapshot));

    /// <inheritdoc />
    public Snapshot? Load(string persistenceId, ILoggingAdapter log)
    {
        SelectedSnapshot? latest;
        try
        {
            latest = Latest(persistenceId);
        }
        catch (IOException failure) when (JournalFailures.FindDamage(failure, PluginChecks.IsDamage) is { } damage)
        {
            return Skip(damage, log);
        }

        if (latest is null)
            return null;
        _number = Math.Max(_number, latest.Metadata.SequenceNr);
        if (Parse(latest.Snapshot, log) is not { } snapshot)
            return null;

        // Its save may have been reported as failed, and Akka's deletion may still be on its way.
        Store(persistenceId, (StoredRow)latest.Snapshot, log);
        return snapshot;
    }

    /// <inheritdoc />
    public void Save(string persistenceId, object snapshot, ILoggingAdapter log) =>
        Store(persistenceId, new StoredRow(Serializer.ToBinary(snapshot)), log);

    /// <summary>The plugin's latest snapshot, not yet parsed; null if there is none.</summary>
    public SelectedSnapshot? Latest(string persistenceId)
    {
        var answer = Ask(new LoadSnapshot(prefix + persistenceId, SnapshotSelectionCriteria.Latest, long.MaxValue));
        return answer is LoadSnapshotFailed failed
            ? throw new IOException(failed.Cause.Message, failed.Cause)
            : ((LoadSnapshotResult)answer).Snapshot;
    }

    private static Snapshot? Skip(Exception damage, ILoggingAdapter log)
    {
        log.Warning("The snapshot is damaged ({0}). This node will fetch a replacement from another node.", damage.Message);
        return null;
    }

    // The plugin stores plain bytes, so that a failure to parse them cannot be confused with a failure of the database.
    private Snapshot? Parse(object stored, ILoggingAdapter log)
    {
        try
        {
            return (Snapshot)Serializer.FromBinary(((StoredRow)stored).Bytes, ConsensusSerializer.SnapshotManifest);
        }
        catch (Exception damage) when (damage is not OutOfMemoryException)
        {
            return Skip(damage, log);
        }
    }

    private void Store(string persistenceId, StoredRow snapshot, ILoggingAdapter log)
    {
        // The clock keeps the number above those that an earlier process used for a failed save, or for a snapshot that is now unreadable.
        var now = DateTime.UtcNow;
        _number = Math.Max(_number + 1, now.Ticks);
        var saved = Ask(new SaveSnapshot(new SnapshotMetadata(prefix + persistenceId, _number, now), snapshot));
        if (saved is not SaveSnapshotSuccess)
            throw new IOException((saved as SaveSnapshotFailure)?.Cause.Message);
        if (Ask(new DeleteSnapshots(prefix + persistenceId, new SnapshotSelectionCriteria(_number - 1))) is DeleteSnapshotsFailure failed)
            log.Warning("Older snapshots could not be deleted, and remain until the next snapshot: {0}", failed.Cause.Message);
    }

    private object Ask(object request) => thread.Ask(_ => request, _ => true)[0];
}

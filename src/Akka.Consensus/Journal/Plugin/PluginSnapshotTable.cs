using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;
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
/// <param name="format">The form of new payloads.</param>
/// <param name="upgrade">Changes that form to plain bytes.</param>
internal sealed class PluginSnapshotTable(
    PluginThread thread, string prefix, ExtendedActorSystem system, PluginFormat format, Action upgrade) : ISnapshotTable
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
        byte[] stored, content;
        try
        {
            if (Latest(persistenceId) is not { } latest)
                return null;
            _number = Math.Max(_number, latest.Metadata.SequenceNr);
            stored = PluginFormat.BytesOf(latest.Snapshot);
            content = PieceRange.Parse(stored)?.Read(number => Piece(persistenceId, number)) ?? stored;
        }
        catch (IOException failure) when (JournalFailures.FindDamage(failure, PluginChecks.IsDamage) is { } damage)
        {
            return Skip(damage, log);
        }

        if (Parse(content, log) is not { } snapshot)
            return null;

        // Its save may have been reported as failed, and Akka's deletion may still be on its way.
        Store(persistenceId, stored, log);
        return snapshot;
    }

    /// <inheritdoc />
    public void Save(string persistenceId, object snapshot, ILoggingAdapter log)
    {
        // A group's format is never lowered, and release 0.3 does not start in a group of the fourth.
        if (!format.IsPlain && MembershipCodec.Read(new StateReader(((Snapshot)snapshot).State.Head))?.Level >= Versions.Fourth)
            upgrade();
        var content = Serializer.ToBinary(snapshot);
        Store(persistenceId, format.NeedsPieces(content) ? WritePieces(persistenceId, content) : content, log);
    }

    /// <summary>The plugin's latest snapshot, not yet parsed; null if there is none.</summary>
    public SelectedSnapshot? Latest(string persistenceId, long upTo = long.MaxValue)
    {
        var answer = Ask(new LoadSnapshot(prefix + persistenceId, SnapshotSelectionCriteria.Latest, upTo));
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
    private Snapshot? Parse(byte[] content, ILoggingAdapter log)
    {
        try
        {
            return (Snapshot)Serializer.FromBinary(content, ConsensusSerializer.SnapshotManifest);
        }
        catch (Exception damage) when (damage is not OutOfMemoryException)
        {
            return Skip(damage, log);
        }
    }

    private byte[]? Piece(string persistenceId, long number) =>
        Latest(PieceRange.IdOf(persistenceId), number) is { } found && found.Metadata.SequenceNr == number
            ? found.Snapshot as byte[]
            : null;

    private byte[] WritePieces(string persistenceId, byte[] content)
    {
        var (pieces, first) = (PieceRange.IdOf(persistenceId), NextNumber());
        try
        {
            return PieceRange.Write(content, first, (number, piece) => Write(pieces, number, piece));
        }
        catch (IOException)
        {
            // Nothing refers to these pieces, and each attempt would add more to a database that may be full.
            for (var number = first; number < _number; number++)
                Ask(new DeleteSnapshot(new SnapshotMetadata(prefix + pieces, number, DateTime.MinValue)));
            throw;
        }
    }

    private void Store(string persistenceId, byte[] stored, ILoggingAdapter log)
    {
        Write(persistenceId, NextNumber(), format.PayloadOf(stored));
        if (TryDeleteBelow(persistenceId, _number, log))
            TryDeleteBelow(PieceRange.IdOf(persistenceId), PieceRange.Parse(stored)?.First ?? _number, log);
    }

    // The clock keeps the number above those that an earlier process used for a failed save, or for a snapshot that is now unreadable.
    private long NextNumber() => Math.Max(_number + 1, DateTime.UtcNow.Ticks);

    private void Write(string persistenceId, long number, object payload)
    {
        _number = number;
        var saved = Ask(new SaveSnapshot(new SnapshotMetadata(prefix + persistenceId, number, DateTime.UtcNow), payload));
        if (saved is not SaveSnapshotSuccess)
            throw new IOException((saved as SaveSnapshotFailure)?.Cause.Message);
    }

    private bool TryDeleteBelow(string persistenceId, long number, ILoggingAdapter log)
    {
        var answer = Ask(new DeleteSnapshots(prefix + persistenceId, new SnapshotSelectionCriteria(number - 1)));
        if (answer is DeleteSnapshotsFailure failed)
            log.Warning("Older snapshots could not be deleted, and remain until the next snapshot: {0}", failed.Cause.Message);
        return answer is DeleteSnapshotsSuccess;
    }

    private object Ask(object request) => thread.Ask(_ => request, _ => true)[0];
}

using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Serialization;
using Akka.Event;
using Akka.Serialization;

namespace Akka.Consensus.Journal.Plugin;

/// <summary>A learner's snapshots in the application's snapshot store.</summary>
/// <remarks>
/// After a failed save, Akka deletes the snapshot with that sequence number. So every save has a new number, and a learner relies only on
/// a snapshot whose save has succeeded.
/// </remarks>
/// <param name="snapshots">The plugin.</param>
/// <param name="system">Has the serializer of the snapshots.</param>
/// <param name="format">The form of new payloads.</param>
/// <param name="upgrade">Changes that form to plain bytes.</param>
internal class PluginSnapshotTable(PluginSnapshots snapshots, ExtendedActorSystem system, PluginFormat format, Action upgrade)
    : ISnapshotTable
{
    // The pieces of the snapshot that is being loaded or saved.
    private readonly List<Row> _pieces = [];

    // The highest sequence number that this process has seen or used.
    private long _number;

    public StoreThread Thread => snapshots.Thread;

    /// <summary>Precedes each persistence id.</summary>
    protected virtual string Prefix => "";

    /// <summary>The clock keeps a number above those that an earlier process used for a failed save, or for an unreadable one.</summary>
    protected virtual long LowestNumber => DateTime.UtcNow.Ticks;

    private SerializerWithStringManifest Serializer =>
        (SerializerWithStringManifest)system.Serialization.FindSerializerForType(typeof(Snapshot));

    public Snapshot? Load(string persistenceId, ILoggingAdapter log)
    {
        var stream = Prefix + persistenceId;
        byte[] stored, content;
        _pieces.Clear();
        try
        {
            var latest = snapshots.Latest(stream);
            if (!Adopt(stream, latest?.Metadata.SequenceNr ?? 0) || latest is null)
                return null;
            stored = PluginFormat.BytesOf(latest.Snapshot);
            content = PieceRange.Parse(stored)?.Read(number => Piece(stream, number)) ?? stored;
        }
        catch (IOException failure) when (JournalFailures.FindDamage(failure, PluginChecks.IsDamage) is { } damage)
        {
            return Skip(damage, log);
        }

        if (Parse(content, log) is not { } snapshot)
            return null;

        // Its save may have been reported as failed, and Akka's deletion may still be on its way.
        Store(stream, stored, log);
        return snapshot;
    }

    public void Save(string persistenceId, object snapshot, ILoggingAdapter log)
    {
        // A group's format is never lowered, and release 0.3 does not start in a group of the fourth.
        if (!format.IsPlain && MembershipCodec.Read(new StateReader(((Snapshot)snapshot).State.Head))?.Level >= Versions.Fourth)
            upgrade();
        _pieces.Clear();
        var (stream, content) = (Prefix + persistenceId, Serializer.ToBinary(snapshot));
        Store(stream, format.NeedsPieces(content, format.SnapshotPieceBytes) ? WritePieces(stream, content) : content, log);
    }

    /// <summary>Whether the latest snapshot, or 0 for none, is this node's. If so, its later ones get higher numbers.</summary>
    protected virtual bool Adopt(string stream, long number)
    {
        _number = Math.Max(_number, number);
        return true;
    }

    /// <summary>Stores a snapshot, and deletes the older ones.</summary>
    protected virtual void Replace(string stream, byte[] stored, IReadOnlyList<Row> pieces, ILoggingAdapter log)
    {
        snapshots.Write(stream, NextNumber(), format.SnapshotPayloadOf(stored));
        DeleteBelow(stream, _number, log);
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

    private byte[]? Piece(string stream, long number) =>
        snapshots.Latest(PieceRange.IdOf(stream), number) is { } found && found.Metadata.SequenceNr == number
            && found.Snapshot is byte[] piece
            ? Keep(PieceRange.IdOf(stream), number, piece)
            : null;

    private byte[] Keep(string pieces, long number, byte[] piece)
    {
        _pieces.Add(new Row(pieces, number, piece));
        return piece;
    }

    private byte[] WritePieces(string stream, byte[] content)
    {
        var (pieces, first) = (PieceRange.IdOf(stream), NextNumber());
        try
        {
            return PieceRange.Write(content, format.SnapshotPieceBytes, first,
                (number, piece) => snapshots.Write(pieces, _number = number, Keep(pieces, number, piece)));
        }
        catch (IOException)
        {
            // Nothing refers to these pieces, and each attempt would add more to a database that may be full.
            for (var number = first; number < _number; number++)
                snapshots.TryDelete(pieces, number);
            throw;
        }
    }

    private void Store(string stream, byte[] stored, ILoggingAdapter log)
    {
        Replace(stream, stored, [.. _pieces], log);
        _pieces.Clear();
        DeleteBelow(PieceRange.IdOf(stream), PieceRange.Parse(stored)?.First ?? NextNumber(), log);
    }

    private long NextNumber() => _number = Math.Max(_number + 1, LowestNumber);

    private void DeleteBelow(string stream, long number, ILoggingAdapter log)
    {
        try
        {
            snapshots.DeleteBelow(stream, number);
        }
        catch (IOException failure)
        {
            log.Warning("Older snapshots could not be deleted, and remain until the next snapshot: {0}", failure.Message);
        }
    }
}

using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats.Database;
using Akka.Consensus.Serialization;
using Akka.Event;
using Akka.Serialization;

namespace Akka.Consensus.Seats;

/// <summary>A seat's snapshots. Their numbers follow the order of the holders, whatever their clocks say (rule 5).</summary>
/// <remarks>Every save has a new number, and a learner relies only on a snapshot whose save has succeeded.</remarks>
internal sealed class SeatSnapshotTable(KeeperThread keeper, Seat seat, StatementRunner runner, ExtendedActorSystem system) : ISnapshotTable
{
    // The pieces of the snapshot that is being loaded or saved.
    private readonly List<Row> _pieces = [];

    // The highest sequence number that this process has used.
    private long _number;

    public StoreThread Thread => Snapshots.Thread;

    private SeatRows Snapshots => keeper.Snapshots;

    private int PieceBytes => Snapshots.PieceBytes;

    private SerializerWithStringManifest Serializer =>
        (SerializerWithStringManifest)system.Serialization.FindSerializerForType(typeof(Snapshot));

    public Snapshot? Load(string persistenceId, ILoggingAdapter log)
    {
        var stream = seat.Prefix + persistenceId;
        byte[] stored, content;
        _pieces.Clear();
        try
        {
            var latest = Snapshots.Latest(stream);
            if (!Adopt(stream, latest?.Number ?? 0) || latest is null)
                return null;
            stored = latest.Value.Content;
            content = PieceRange.Join(stored, number => Piece(stream, number));
        }
        catch (IOException failure) when (JournalFailures.FindDamage(failure, DatabaseErrors.IsDamage) is { } damage)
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
        _pieces.Clear();
        var (stream, content) = (seat.Prefix + persistenceId, Serializer.ToBinary(snapshot));
        Store(stream, content.Length > PieceBytes ? WritePieces(stream, content) : content, log);
    }

    /// <summary>Whether the latest snapshot, or 0 for none, is of the seat's present id.</summary>
    private bool Adopt(string stream, long number)
    {
        var own = number > seat.SnapshotBase ? number : 0;
        runner.Require(outcome => keeper.Journal.ConfirmLatest(stream, own, outcome));
        return own > 0;
    }

    private static Snapshot? Skip(Exception damage, ILoggingAdapter log)
    {
        log.Warning("The snapshot is damaged ({0}). This node will fetch a replacement from another node.", damage.Message);
        return null;
    }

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
        Snapshots.Read(PieceRange.IdOf(stream), number) is { } piece ? Keep(PieceRange.IdOf(stream), number, piece) : null;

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
            return PieceRange.Write(content, PieceBytes, first,
                (number, piece) => Snapshots.Store(new StoreSnapshot(pieces, _number = number, Keep(pieces, number, piece))));
        }
        catch (IOException)
        {
            // Nothing refers to these pieces, and each attempt would add more to a database that may be full.
            DeleteBelow(pieces, _number, NoLogger.Instance, first);
            throw;
        }
    }

    private void Store(string stream, byte[] stored, ILoggingAdapter log)
    {
        runner.Require(outcome => keeper.Journal.Save(stream, stored, [.. _pieces], outcome));
        _pieces.Clear();
        DeleteBelow(PieceRange.IdOf(stream), PieceRange.Parse(stored)?.First ?? NextNumber(), log);
    }

    private long NextNumber() => _number = Math.Max(_number + 1, keeper.Read(_ => keeper.Journal.NextSnapshotNumber()));

    private void DeleteBelow(string stream, long number, ILoggingAdapter log, long first = 1)
    {
        try
        {
            Snapshots.Delete(new DeleteOlderSnapshots(stream, number), first);
        }
        catch (IOException failure)
        {
            log.Warning("Older snapshots could not be deleted, and remain until the next snapshot: {0}", failure.Message);
        }
    }
}

using System.Security.Cryptography;
using Akka.Consensus.Replication.Wire;
using Google.Protobuf;

namespace Akka.Consensus.Replication.Primary;

/// <summary>Cuts a copy into parts that fit into a message and a journal row, and checks them.</summary>
internal static class Pieces
{
    // With the largest entry on top, a part fits into a frame of Akka.Remote, which has 128,000 bytes by default.
    private const int Size = 48 * 1024;

    /// <summary>The parts of a copy.</summary>
    /// <param name="copy">The copy.</param>
    /// <param name="hasDiscarded">Whether they include what was discarded. For the node's own journal.</param>
    public static List<Piece> Of(CopyData copy, bool hasDiscarded)
    {
        var pieces = new List<Piece>();
        var (current, size) = (New(copy, 0), 0);
        void Room(int further)
        {
            if (size > 0 && size + further > Size)
            {
                pieces.Add(current);
                (current, size) = (New(copy, pieces.Count), 0);
            }

            size += further;
        }

        foreach (var entry in copy.Map.Values.Values)
        {
            Room(entry.CalculateSize());
            current.Entries.Add(entry);
        }

        foreach (var discarded in hasDiscarded ? copy.Discarded.Values : [])
        {
            Room(discarded.CalculateSize());
            current.Discarded.Add(discarded);
        }

        current.IsLast = true;
        pieces.Add(current);
        var before = ByteString.Empty;
        foreach (var piece in pieces)
            before = piece.Digest = DigestOf(piece, before);
        return pieces;
    }

    /// <summary>Whether a part is the next one after those that are there, and undamaged.</summary>
    public static bool IsNext(Piece piece, IReadOnlyList<Piece> before)
    {
        if (piece.Index != before.Count || (before.Count > 0 && before[0].Position != piece.Position))
            return false;
        var bare = piece.Clone();
        bare.Digest = ByteString.Empty;
        return DigestOf(bare, before.Count == 0 ? ByteString.Empty : before[^1].Digest).Equals(piece.Digest);
    }

    private static Piece New(CopyData copy, int index)
    {
        var piece = new Piece { Position = copy.Map.Position, Index = index };
        piece.Epochs.AddRange(copy.Epochs);
        return piece;
    }

    private static ByteString DigestOf(Piece bare, ByteString before)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(before.Span);
        hash.AppendData(bare.ToByteArray());
        return UnsafeByteOperations.UnsafeWrap(hash.GetHashAndReset());
    }
}

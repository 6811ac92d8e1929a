using System.Buffers.Binary;

namespace Akka.Consensus.Seats.Database;

/// <summary>
/// Stands in for a row or a snapshot that is too large for one statement, and has the sequence numbers of its pieces. It is written after
/// them, so a crash leaves at most unused pieces. The content's own checksum detects a missing or changed piece.
/// </summary>
internal readonly record struct PieceRange(long First, int Count)
{
    /// <summary>The largest piece. MariaDB accepts 16 MiB by default, and a driver may send each byte as two hex digits.</summary>
    public const int PieceBytes = 2 * 1024 * 1024;

    // Rows and snapshots are protobuf messages, which never begin with a zero.
    private const byte Tag = 0;
    private const int CountOffset = 1 + sizeof(long);
    private const int Size = CountOffset + sizeof(int);

    /// <summary>The persistence id of the pieces.</summary>
    public static string IdOf(string persistenceId) => $"{persistenceId}/pieces";

    /// <summary>Null if the bytes are the content itself.</summary>
    public static PieceRange? Parse(ReadOnlySpan<byte> stored) => stored is [Tag, ..] && stored.Length == Size
        ? new PieceRange(BinaryPrimitives.ReadInt64BigEndian(stored[1..]), BinaryPrimitives.ReadInt32BigEndian(stored[CountOffset..]))
        : null;

    /// <summary>Writes the pieces under consecutive numbers.</summary>
    /// <returns>The bytes to store in place of the content.</returns>
    public static byte[] Write(byte[] content, int pieceBytes, long first, Action<long, byte[]> write)
    {
        var count = 0;
        foreach (var piece in content.Chunk(pieceBytes))
            write(first + count++, piece);
        var stored = new byte[Size];
        BinaryPrimitives.WriteInt64BigEndian(stored.AsSpan(1), first);
        BinaryPrimitives.WriteInt32BigEndian(stored.AsSpan(CountOffset), count);
        return stored;
    }

    /// <summary>The content for which stored bytes stand. Joins its pieces, up to the first that is missing.</summary>
    public static byte[] Join(byte[] stored, Func<long, byte[]?> read)
    {
        if (Parse(stored) is not var (first, count))
            return stored;
        using var content = new MemoryStream();
        for (var i = 0; i < count && read(first + i) is { } piece; i++)
            content.Write(piece);
        return content.ToArray();
    }
}

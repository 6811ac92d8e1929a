using System.Text;

namespace Akka.Consensus.Core.Support;

/// <summary>
/// Writes a state machine into a snapshot. A number takes as many bytes as it needs, a text is written as UTF-8. Not thread-safe.
/// </summary>
internal sealed class StateWriter
{
    /// <summary>Fewer bytes than this are cheaper to copy than to share.</summary>
    public const int MinShared = 4 * FirstChunk;

    // Below .NET's limit for large objects. A buffer that doubles would leave several times a large state as garbage that stays long.
    private const int MaxChunk = 64 * 1024;
    private const int FirstChunk = 256;
    private const int MaxNumberBytes = 10;

    private readonly List<ReadOnlyMemory<byte>> _full = [];
    private byte[] _chunk = new byte[FirstChunk];
    private int _used;
    private long _fullBytes;

    /// <summary>Whether the snapshot leaves the voters. Then it must not contain the secrets of sessions.</summary>
    public bool IsForBackup { get; init; }

    /// <summary>The number of bytes written so far.</summary>
    public long Length => _fullBytes + _used;

    /// <summary>The bytes written so far.</summary>
    public byte[] ToArray() => ToRope().ToArray();

    /// <summary>The bytes written so far, without a copy.</summary>
    public Rope ToRope() => new(_full.Append(_chunk.AsMemory(0, _used)));

    /// <summary>Joins the bytes written so far, so that they can be read from <see cref="Rope.Head"/> alone.</summary>
    public void EndHead()
    {
        _chunk = ToArray();
        (_used, _fullBytes) = (_chunk.Length, 0);
        _full.Clear();
    }

    /// <summary>Writes a number. Small positive and negative numbers take one byte.</summary>
    public void Write(long number) => WriteUnsigned(unchecked((ulong)((number << 1) ^ (number >> 63))));

    /// <summary>Writes a number as a varint of Protobuf.</summary>
    public void WriteUnsigned(ulong number)
    {
        var rest = number;
        var span = RoomFor(MaxNumberBytes);
        var length = 0;
        for (; rest >= 0x80; rest >>= 7)
            span[length++] = unchecked((byte)(rest | 0x80));
        span[length++] = (byte)rest;
        _used += length;
    }

    /// <summary>Writes a text, with its length.</summary>
    public void Write(string text)
    {
        var length = Encoding.UTF8.GetByteCount(text);
        Write(length);
        Encoding.UTF8.GetBytes(text, Reserve(length));
    }

    /// <summary>Writes bytes, with their length.</summary>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        Write(bytes.Length);
        bytes.CopyTo(Reserve(bytes.Length));
    }

    /// <summary>Writes bytes that are never modified, with their length. Many are not copied before <see cref="ToArray"/>.</summary>
    public void Share(Rope bytes)
    {
        Write(bytes.Length);
        foreach (var piece in bytes.Pieces)
            Keep(piece);
    }

    /// <inheritdoc cref="Share(Rope)"/>
    public void Share(ReadOnlyMemory<byte> bytes)
    {
        Write(bytes.Length);
        Append(bytes);
    }

    /// <summary>Adds bytes that the caller must fill.</summary>
    public Span<byte> Reserve(int length)
    {
        var room = RoomFor(length)[..length];
        _used += length;
        return room;
    }

    /// <summary>Writes bytes that are never modified, without their length.</summary>
    public void Append(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Length < MinShared)
            bytes.Span.CopyTo(Reserve(bytes.Length));
        else
            Keep(bytes);
    }

    /// <summary>Writes a text that may be null.</summary>
    public void WriteOptional(string? text)
    {
        Write(text is null ? 0 : 1);
        if (text is not null)
            Write(text);
    }

    private void Keep(ReadOnlyMemory<byte> piece)
    {
        if (_used > 0)
            NextChunk(FirstChunk);
        _full.Add(piece);
        _fullBytes += piece.Length;
    }

    private Span<byte> RoomFor(int length)
    {
        if (_chunk.Length - _used < length)
            NextChunk(Math.Max(length, 2 * Math.Min(MaxChunk / 2, _chunk.Length)));
        return _chunk.AsSpan(_used);
    }

    private void NextChunk(int length)
    {
        _full.Add(_chunk.AsMemory(0, _used));
        (_fullBytes, _chunk, _used) = (Length, new byte[length], 0);
    }
}

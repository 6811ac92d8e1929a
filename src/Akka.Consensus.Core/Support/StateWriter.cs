using System.Text;

namespace Akka.Consensus.Core.Support;

/// <summary>
/// Writes a state machine into a snapshot. A number takes as many bytes as it needs, a text is written as UTF-8. Not thread-safe.
/// </summary>
internal sealed class StateWriter
{
    // Below .NET's limit for large objects. A buffer that doubles would leave several times a large state as garbage that stays long.
    private const int MaxChunk = 64 * 1024;
    private const int FirstChunk = 256;
    private const int MinShared = 4 * FirstChunk;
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
    public byte[] ToArray()
    {
        var all = new byte[Length];
        var rest = all.AsSpan();
        foreach (var chunk in _full)
        {
            chunk.Span.CopyTo(rest);
            rest = rest[chunk.Length..];
        }

        _chunk.AsSpan(0, _used).CopyTo(rest);
        return all;
    }

    /// <summary>Writes a number. Small positive and negative numbers take one byte.</summary>
    public void Write(long number)
    {
        var rest = unchecked((ulong)((number << 1) ^ (number >> 63)));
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
        Encoding.UTF8.GetBytes(text, RoomFor(length));
        _used += length;
    }

    /// <summary>Writes bytes, with their length.</summary>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        Write(bytes.Length);
        bytes.CopyTo(RoomFor(bytes.Length));
        _used += bytes.Length;
    }

    /// <summary>Writes bytes that are never modified, with their length. Many are not copied before <see cref="ToArray"/>.</summary>
    public void Share(ReadOnlyMemory<byte> bytes)
    {
        if (bytes.Length < MinShared)
        {
            Write(bytes.Span);
            return;
        }

        Write(bytes.Length);
        NextChunk(FirstChunk);
        _full.Add(bytes);
        _fullBytes += bytes.Length;
    }

    /// <summary>Writes a text that may be null.</summary>
    public void WriteOptional(string? text)
    {
        Write(text is null ? 0 : 1);
        if (text is not null)
            Write(text);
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

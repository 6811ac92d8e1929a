using System.Buffers;
using System.Text;

namespace Akka.Consensus.Core;

/// <summary>
/// Writes a state machine into a snapshot. A number takes as many bytes as it needs, a text is written as UTF-8. Not thread-safe.
/// </summary>
/// <param name="expected">The expected size in bytes, approximately. It avoids copies of a large state while the buffer grows.</param>
internal sealed class StateWriter(int expected = 0)
{
    private readonly ArrayBufferWriter<byte> _bytes = new(Math.Max(256, expected + expected / 8));

    /// <summary>Whether the snapshot leaves the voters. Then it must not contain the secrets of sessions.</summary>
    public bool IsForBackup { get; init; }

    /// <summary>The bytes written so far.</summary>
    public byte[] ToArray() => _bytes.WrittenSpan.ToArray();

    /// <summary>Writes a number. Small positive and negative numbers take one byte.</summary>
    public void Write(long number)
    {
        var rest = unchecked((ulong)((number << 1) ^ (number >> 63)));
        var span = _bytes.GetSpan(10);
        var length = 0;
        for (; rest >= 0x80; rest >>= 7)
            span[length++] = unchecked((byte)(rest | 0x80));
        span[length++] = (byte)rest;
        _bytes.Advance(length);
    }

    /// <summary>Writes a text, with its length.</summary>
    public void Write(string text)
    {
        var length = Encoding.UTF8.GetByteCount(text);
        Write(length);
        _bytes.Advance(Encoding.UTF8.GetBytes(text, _bytes.GetSpan(length)));
    }

    /// <summary>Writes bytes, with their length.</summary>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        Write(bytes.Length);
        _bytes.Write(bytes);
    }

    /// <summary>Writes a text that may be null.</summary>
    public void WriteOptional(string? text)
    {
        Write(text is null ? 0 : 1);
        if (text is not null)
            Write(text);
    }
}

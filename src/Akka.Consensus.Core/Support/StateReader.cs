using System.Runtime.CompilerServices;
using System.Text;

namespace Akka.Consensus.Core.Support;

/// <summary>Reads what a <see cref="StateWriter"/> wrote, in the same order. Not thread-safe.</summary>
/// <remarks>Every method throws an <see cref="InvariantException"/> if the bytes were not written by a <see cref="StateWriter"/>.</remarks>
internal sealed class StateReader(ReadOnlyMemory<byte> bytes)
{
    /// <summary>
    /// For code that runs once per lock of a snapshot. .NET optimizes nothing while a process is starting, which is when it reads one.
    /// </summary>
    public const MethodImplOptions Optimized = MethodImplOptions.AggressiveOptimization;

    private const int MaxShift = 63;

    private int _position;

    /// <summary>Whether everything has been read.</summary>
    public bool IsAtEnd => _position == bytes.Length;

    /// <summary>Reads a number.</summary>
    [MethodImpl(Optimized)]
    public long ReadNumber()
    {
        ulong value = 0;
        var all = bytes.Span;
        for (var shift = 0; shift <= MaxShift; shift += 7)
        {
            Invariant.Require(_position < all.Length, "a snapshot ends in the middle of a number");
            var octet = all[_position++];
            value |= (ulong)(octet & 0x7F) << shift;
            if (octet < 0x80)
                return (long)(value >> 1) ^ -(long)(value & 1);
        }

        throw new InvariantException("a snapshot has a number of more than 64 bits");
    }

    /// <summary>The next number, which remains to be read.</summary>
    public long PeekNumber()
    {
        var before = _position;
        var number = ReadNumber();
        _position = before;
        return number;
    }

    /// <summary>Reads a number of 32 bits.</summary>
    [MethodImpl(Optimized)]
    public int ReadInt()
    {
        var number = ReadNumber();
        Invariant.Require(number is >= int.MinValue and <= int.MaxValue,
            "a snapshot has a number of more than 32 bits in a 32-bit field");
        return (int)number;
    }

    /// <summary>Reads the number of the items or bytes that follow.</summary>
    [MethodImpl(Optimized)]
    public int ReadCount()
    {
        var count = ReadNumber();
        Invariant.Require(count >= 0 && count <= bytes.Length - _position, "a snapshot declares more data than it contains");
        return (int)count;
    }

    /// <summary>Reads a text.</summary>
    [MethodImpl(Optimized)]
    public string ReadText()
    {
        var length = ReadCount();
        var text = Encoding.UTF8.GetString(bytes.Span.Slice(_position, length));
        _position += length;
        return text;
    }

    /// <summary>Reads bytes.</summary>
    public ReadOnlyMemory<byte> ReadBytes()
    {
        var length = ReadCount();
        _position += length;
        return bytes.Slice(_position - length, length);
    }

    /// <summary>Reads bytes that may outlive the rest. A small part is copied, because a slice keeps the whole buffer in memory.</summary>
    public ReadOnlyMemory<byte> ReadBytesToKeep()
    {
        var part = ReadBytes();
        return part.Length >= bytes.Length / 3 ? part : part.ToArray();
    }

    /// <summary>Reads a text that may be null.</summary>
    public string? ReadOptionalText() => ReadNumber() == 0 ? null : ReadText();
}

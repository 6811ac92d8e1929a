using System.Buffers.Binary;

namespace Akka.Consensus.Remoting;

/// <summary>A buffer of frames to send. Not thread-safe.</summary>
/// <param name="isBigEndian">The byte order of a frame's length.</param>
internal sealed class OutBuffer(bool isBigEndian = false)
{
    /// <summary>The length of the header before each frame, in bytes. It contains the frame's length.</summary>
    public const int HeaderSize = sizeof(int);

    private const int Usual = 64 * 1024;

    private byte[] _bytes = new byte[Usual];

    /// <summary>The number of buffered bytes.</summary>
    public int Count { get; private set; }

    /// <summary>The buffered bytes.</summary>
    public ReadOnlySpan<byte> Bytes => _bytes.AsSpan(0, Count);

    /// <summary>Adds a frame.</summary>
    public void Add(ReadOnlySpan<byte> payload)
    {
        var needed = Count + HeaderSize + payload.Length;
        if (needed > _bytes.Length)
            Array.Resize(ref _bytes, Math.Max(needed, 2 * _bytes.Length));
        if (isBigEndian)
            BinaryPrimitives.WriteInt32BigEndian(_bytes.AsSpan(Count), payload.Length);
        else
            BinaryPrimitives.WriteInt32LittleEndian(_bytes.AsSpan(Count), payload.Length);
        payload.CopyTo(_bytes.AsSpan(Count + HeaderSize));
        Count = needed;
    }

    /// <summary>Removes everything, and frees the memory that a burst has taken.</summary>
    public void Clear()
    {
        Count = 0;
        if (_bytes.Length > 4 * Usual)
            _bytes = new byte[Usual];
    }
}

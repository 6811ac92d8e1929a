using System.Buffers.Binary;
using Google.Protobuf;

namespace Akka.Consensus.Remoting;

/// <summary>Splits a stream of bytes into frames. Not thread-safe.</summary>
/// <param name="maxFrameSize">The maximum length of a frame, in bytes.</param>
/// <param name="isBigEndian">The byte order of a frame's length.</param>
internal sealed class FrameReader(int maxFrameSize, bool isBigEndian = false)
{
    private const int Usual = 64 * 1024;

    private byte[] _bytes = new byte[Usual];
    private int _begin;
    private int _end;

    /// <summary>The buffer for the next received bytes. Never empty.</summary>
    public Memory<byte> Room
    {
        get
        {
            if (_begin > 0)
            {
                _bytes.AsSpan(_begin, _end - _begin).CopyTo(_bytes);
                (_begin, _end) = (0, _end - _begin);
            }

            if (_end == _bytes.Length)
                Array.Resize(ref _bytes, 2 * _bytes.Length);
            else if (_end == 0 && _bytes.Length > 4 * Usual)
                _bytes = new byte[Usual];
            return _bytes.AsMemory(_end);
        }
    }

    /// <summary>This number of bytes was received into <see cref="Room"/>.</summary>
    public void Came(int count) => _end += count;

    /// <summary>Takes the next frame, if it is complete.</summary>
    /// <exception cref="InvalidDataException">The length is invalid: the peer uses another protocol.</exception>
    public bool TryRead(out ByteString frame)
    {
        frame = ByteString.Empty;
        var there = _bytes.AsSpan(_begin, _end - _begin);
        if (there.Length < OutBuffer.HeaderSize)
            return false;
        var length = isBigEndian ? BinaryPrimitives.ReadInt32BigEndian(there) : BinaryPrimitives.ReadInt32LittleEndian(there);
        if (length < 0 || length > maxFrameSize)
            throw new InvalidDataException($"The frame has {length} bytes, but the limit is {maxFrameSize}.");
        if (there.Length < OutBuffer.HeaderSize + length)
            return false;
        frame = ByteString.CopyFrom(there.Slice(OutBuffer.HeaderSize, length));
        _begin += OutBuffer.HeaderSize + length;
        return true;
    }
}

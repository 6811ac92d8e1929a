using Microsoft.Win32.SafeHandles;

namespace Akka.Consensus.Journal.LogFile;

/// <summary>Reads <c>journal.dat</c> at the start, and tells a torn last write from damage. Changes nothing.</summary>
/// <remarks>
/// A batch is written only after the one before it was synced. So only the last one can be torn by a power failure, and nobody has relied
/// on it. If a valid batch follows an invalid one, the file is damaged. Damage to the last batch looks like a torn write: the
/// <see cref="HighWaterMark"/> detects that. See Alagappan et al., "Protocol-Aware Recovery for Consensus-Based Storage", FAST 2018, §3.3.
/// </remarks>
internal sealed class RowFileScan
{
    // Small enough to stay off the large object heap.
    private const int Window = 64 << 10;

    private readonly SafeFileHandle _file;
    private readonly long _length;
    private byte[] _window = [];
    private long _windowAt;

    /// <exception cref="InvalidDataException">The file is damaged; the message says how.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public RowFileScan(SafeFileHandle file)
    {
        (_file, _length) = (file, RandomAccess.GetLength(file));
        if (_length < BatchFormat.HeaderSize)
            throw new InvalidDataException(_length == 0 ? "it is empty" : "its header is cut off");
        Format = BatchFormat.Of(At(0, BatchFormat.HeaderSize));
        while (BatchAt(Index.End) is { } batch)
            Index.Add(batch);
        for (var offset = Index.End + 1; offset < _length; offset++)
        {
            if (BatchAt(offset) is not null)
                throw new InvalidDataException($"the batch at byte {Index.End} has a wrong checksum, and another one follows it");
        }
    }

    public BatchFormat Format { get; }

    /// <summary>The rows of all valid batches.</summary>
    public RowIndex Index { get; } = new();

    /// <summary>Reads a part of a file.</summary>
    /// <exception cref="IOException">The file ends earlier, or cannot be read.</exception>
    public static byte[] Read(SafeFileHandle file, long offset, int length)
    {
        var bytes = new byte[length];
        for (var done = 0; done < length;)
        {
            var read = RandomAccess.Read(file, bytes.AsSpan(done), offset + done);
            done += read > 0 ? read : throw new EndOfStreamException($"the file ends at byte {offset + done}");
        }

        return bytes;
    }

    private List<LogRecord>? BatchAt(long offset) =>
        offset + BatchFormat.HeadSize <= _length && Format.LengthOf(offset, At(offset, BatchFormat.HeadSize)) is { } length
        && offset + length <= _length ? BatchFormat.Read(At(offset, length)) : null;

    private ReadOnlySpan<byte> At(long offset, int length)
    {
        if (offset < _windowAt || offset + length > _windowAt + _window.Length)
            (_window, _windowAt) = (Read(_file, offset, (int)Math.Min(Math.Max(length, Window), _length - offset)), offset);
        return _window.AsSpan((int)(offset - _windowAt), length);
    }
}

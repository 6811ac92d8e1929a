using System.Buffers.Binary;
using System.Numerics;
using System.Security.Cryptography;
using System.Text;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Journal.LogFile;

/// <summary>
/// The format of <c>journal.dat</c>: a header, then batches of records, then zeros. A batch is synced as a whole. Its head has the
/// length of its records, their checksum, and a checksum of the head itself. Immutable.
/// </summary>
/// <remarks>
/// The checksums are CRC-32C. That of the head includes the batch's offset and a random salt of the file. So a batch is valid only where
/// it was written, and a client cannot put something into a row that looks like a batch.
/// </remarks>
internal sealed class BatchFormat
{
    /// <summary>The length of the file's header in bytes: the title, the salt, and a checksum.</summary>
    public const int HeaderSize = 64;

    /// <summary>The length of a batch's head in bytes.</summary>
    public const int HeadSize = 3 * sizeof(uint);

    private const int SumAt = HeaderSize - sizeof(uint);
    private const int SaltAt = SumAt - sizeof(uint);
    private const int Deletion = -1;

    private readonly uint _salt;

    private BatchFormat(uint salt) => _salt = salt;

    private static ReadOnlySpan<byte> Title => "Akka.Consensus: a journal, version 1\n"u8;

    /// <summary>The format of a new file.</summary>
    public static BatchFormat New() => new(BitConverter.ToUInt32(RandomNumberGenerator.GetBytes(sizeof(uint))));

    /// <summary>The format of the file with this header.</summary>
    /// <exception cref="InvalidDataException">The header is damaged.</exception>
    public static BatchFormat Of(ReadOnlySpan<byte> header)
    {
        var format = new BatchFormat(BinaryPrimitives.ReadUInt32LittleEndian(header[SaltAt..]));
        return header.SequenceEqual(format.Header()) ? format : throw new InvalidDataException("it does not begin with its header");
    }

    /// <summary>The first bytes of the file.</summary>
    public byte[] Header()
    {
        var header = new byte[HeaderSize];
        Title.CopyTo(header);
        BinaryPrimitives.WriteUInt32LittleEndian(header.AsSpan(SaltAt), _salt);
        BinaryPrimitives.WriteUInt32LittleEndian(header.AsSpan(SumAt), Sum(header.AsSpan(0, SumAt)));
        return header;
    }

    /// <summary>The bytes of a batch that begins at an offset. They share the rows, because a checkpoint may be very large.</summary>
    public Rope Write(long offset, IReadOnlyList<LogRecord> records)
    {
        var (head, sum) = (new byte[HeadSize], 0u);
        List<ReadOnlyMemory<byte>> pieces = [head];
        foreach (var (role, number, row) in records)
        {
            var prefix = new byte[LogRecord.HeadSize + Encoding.UTF8.GetByteCount(role)];
            var name = Encoding.UTF8.GetBytes(role, prefix.AsSpan(LogRecord.HeadSize));
            BinaryPrimitives.WriteInt64LittleEndian(prefix, number);
            BinaryPrimitives.WriteInt32LittleEndian(prefix.AsSpan(8), row?.Length ?? Deletion);
            BinaryPrimitives.WriteInt32LittleEndian(prefix.AsSpan(12), name);
            pieces.AddRange(prefix, row);
            sum = Sum(row, Sum(prefix, sum));
        }

        BinaryPrimitives.WriteInt32LittleEndian(head, records.Sum(r => r.Size));
        BinaryPrimitives.WriteUInt32LittleEndian(head.AsSpan(4), sum);
        BinaryPrimitives.WriteUInt32LittleEndian(head.AsSpan(8), SumOfHead(offset, head));
        return new Rope(pieces);
    }

    /// <summary>The length of the batch that has this head, with the head; null if no batch was written at this offset.</summary>
    public int? LengthOf(long offset, ReadOnlySpan<byte> head) =>
        BinaryPrimitives.ReadInt32LittleEndian(head) is > 0 and <= int.MaxValue - HeadSize and var length
        && BinaryPrimitives.ReadUInt32LittleEndian(head[8..]) == SumOfHead(offset, head) ? HeadSize + length : null;

    /// <summary>The records of a batch with a valid head; null if they are not as they were written.</summary>
    public static List<LogRecord>? Read(ReadOnlySpan<byte> batch)
    {
        var rest = batch[HeadSize..];
        if (BinaryPrimitives.ReadUInt32LittleEndian(batch[4..]) != Sum(rest))
            return null;
        var records = new List<LogRecord>();
        while (!rest.IsEmpty)
        {
            var (length, name) = (BinaryPrimitives.ReadInt32LittleEndian(rest[8..]), BinaryPrimitives.ReadInt32LittleEndian(rest[12..]));
            var row = length == Deletion ? null : rest.Slice(LogRecord.HeadSize + name, length).ToArray();
            records.Add(new LogRecord(Encoding.UTF8.GetString(rest.Slice(LogRecord.HeadSize, name)),
                BinaryPrimitives.ReadInt64LittleEndian(rest), row));
            rest = rest[records[^1].Size..];
        }

        return records;
    }

    private uint SumOfHead(long offset, ReadOnlySpan<byte> head) =>
        BitOperations.Crc32C(BitOperations.Crc32C(_salt, (ulong)offset), BinaryPrimitives.ReadUInt64LittleEndian(head));

    private static uint Sum(ReadOnlySpan<byte> bytes, uint ofPrecedingBytes = 0)
    {
        var sum = ~ofPrecedingBytes;
        for (; bytes.Length >= sizeof(ulong); bytes = bytes[sizeof(ulong)..])
            sum = BitOperations.Crc32C(sum, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        foreach (var octet in bytes)
            sum = BitOperations.Crc32C(sum, octet);
        return ~sum;
    }
}

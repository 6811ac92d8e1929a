using System.Buffers.Binary;
using System.Runtime.Serialization;
using System.Security.Cryptography;
using System.Text;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Serialization;
using Akka.Serialization;
using Google.Protobuf;
using Proto = Akka.Consensus.Serialization.Proto;

namespace Akka.Consensus.Journal;

/// <summary>
/// Chains the rows of one role's journal. Each row contains its number, its checksum and the previous row's checksum, so that altered,
/// missing or moved rows are detected on replay. A damaged row may contain a vote that other nodes have counted, so it means "possibly
/// accepted", never "absent". Not thread-safe.
/// </summary>
/// <param name="journal">The journal's file or database, for error messages.</param>
/// <param name="persistenceId">The role that owns the rows.</param>
/// <param name="serializer">Serializes the events.</param>
internal sealed class RowChain(string journal, string persistenceId, SerializerWithStringManifest serializer)
{
    // Creating one costs more than hashing a small row. Rows are sealed on several threads.
    [ThreadStatic]
    private static IncrementalHash? _hash;

    private readonly byte[] _owner = Encoding.UTF8.GetBytes(persistenceId);
    private readonly JournalReplay _replay = new();
    private Lazy<RowStamp> _last = new(default(RowStamp));

    /// <summary>The number of the last row that was read or added; 0 before the first.</summary>
    public long Count { get; private set; }

    /// <summary>The last row that was read or added.</summary>
    public RowStamp Last => _last.Value;

    /// <summary>Creates the row after <see cref="Last"/> and makes it the new <see cref="Last"/>.</summary>
    public StoredRow Add(IEvent change) => Add(change, out _);

    /// <inheritdoc cref="Add(IEvent)"/>
    /// <remarks>
    /// A checkpoint of the log may have a hundred megabytes, and its role shares a thread with the leader. So it is serialized by whoever
    /// first asks for its bytes, and so are the rows that wait behind it. Ask in the order of the rows.
    /// </remarks>
    public StoredRow Add(IEvent change, out Lazy<RowStamp> stamp)
    {
        var (previous, bytes) = (_last, Array.Empty<byte>());
        var own = stamp = new Lazy<RowStamp>(() => Seal(change, previous.Value, out bytes));
        if (previous.IsValueCreated && change is not Core.MultiPaxos.AcceptorCheckpoint)
            _ = own.Value;
        (_last, Count) = (own, Count + 1);
        return new StoredRow(() =>
        {
            _ = own.Value;
            return bytes;
        });
    }

    /// <summary>Reads the next row, and checks that it is intact and follows <see cref="Last"/>.</summary>
    /// <param name="stored">The row from the journal plugin.</param>
    /// <param name="number">The sequence number under which the plugin found it.</param>
    /// <returns>The event; null if earlier rows are missing, so that a later row must replace it: see <see cref="Complete"/>.</returns>
    /// <exception cref="JournalCorruptException">The row is not the one that was written there.</exception>
    /// <exception cref="JournalException">The row was written by an incompatible version.</exception>
    public IEvent? Read(object stored, long number)
    {
        if (stored is not StoredRow bytes)
            throw JournalFailures.OtherVersion(journal, Describe(number), "an early version, which kept no checksums");
        var row = Parse(bytes, number);
        var checksum = ChecksumOf(row);
        if (row.Number != number)
            throw Corrupt(number, $"is numbered {row.Number}");
        if (!row.Checksum.Span.SequenceEqual(ToBytes(checksum).Span))
            throw Corrupt(number, "has a wrong checksum");

        var change = Deserialize(row);
        if (number <= Last.Number)
            throw Corrupt(number, $"is where row {Last.Number + 1} should be");
        if (number == Last.Number + 1)
            RequireFollows(row, number);
        (_last, Count) = (new(new RowStamp(number, checksum)), number);
        return _replay.Read(number, change is ICheckpoint) ? change : null;
    }

    /// <summary>All rows have been read: checks that a later row replaces any missing ones.</summary>
    /// <exception cref="JournalCorruptException">Missing rows are not replaced.</exception>
    public void Complete()
    {
        if (_replay.Missing is { } missing)
            throw Corrupt(_replay.FoundInstead, $"is where row {missing} should be, and no later row replaces the missing ones");
    }

    private RowStamp Seal(IEvent change, RowStamp previous, out byte[] bytes)
    {
        var row = new Proto.Row
        {
            Number = previous.Number + 1,
            Previous = ToBytes(previous.Checksum),
            Manifest = serializer.Manifest(change),
            Event = UnsafeByteOperations.UnsafeWrap(serializer.ToBinary(change)),
        };
        var checksum = ChecksumOf(row);
        row.Checksum = ToBytes(checksum);
        bytes = row.ToByteArray();
        return new RowStamp(row.Number, checksum);
    }

    private Proto.Row Parse(StoredRow stored, long number)
    {
        try
        {
            return Proto.Row.Parser.ParseFrom(stored.Bytes);
        }
        catch (InvalidProtocolBufferException unreadable)
        {
            throw Corrupt(number, "cannot be read", unreadable);
        }
    }

    // The checksum was correct, so these bytes are what was written.
    private IEvent Deserialize(Proto.Row row)
    {
        try
        {
            return (IEvent)serializer.FromBinary(EventMapping.ArrayOf(row.Event), row.Manifest);
        }
        catch (Exception unknown) when (unknown is SerializationException or InvalidProtocolBufferException)
        {
            throw JournalFailures.OtherVersion(journal, Describe(row.Number), "a newer version", unknown);
        }
    }

    private void RequireFollows(Proto.Row row, long number)
    {
        if (!row.Previous.Span.SequenceEqual(ToBytes(Last.Checksum).Span))
            throw Corrupt(number, "does not follow the row before it");
    }

    // Each variable-length field is preceded by its length, so different rows never produce the same input.
    private Checksum ChecksumOf(Proto.Row row)
    {
        var hash = _hash ??= IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        Span<byte> number = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(number, row.Number);
        hash.AppendData(number);
        Append(hash, _owner);
        Append(hash, row.Previous.Span);
        Append(hash, Encoding.UTF8.GetBytes(row.Manifest));
        Append(hash, row.Event.Span);
        Span<byte> result = stackalloc byte[SHA256.HashSizeInBytes];
        hash.GetHashAndReset(result);
        return Checksum.Read(result);
    }

    private static void Append(IncrementalHash hash, ReadOnlySpan<byte> bytes)
    {
        Span<byte> length = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(length, bytes.Length);
        hash.AppendData(length);
        hash.AppendData(bytes);
    }

    private static ByteString ToBytes(Checksum checksum)
    {
        Span<byte> bytes = stackalloc byte[Checksum.Size];
        checksum.Write(bytes);
        return ByteString.CopyFrom(bytes);
    }

    private string Describe(long number) => $"row {number} of '{persistenceId}'";

    private JournalCorruptException Corrupt(long number, string found, Exception? cause = null) =>
        JournalFailures.Damaged(journal, $"{Describe(number)} {found}", cause);
}

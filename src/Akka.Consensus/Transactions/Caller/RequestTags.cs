using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;

namespace Akka.Consensus.Transactions;

/// <summary>Creates the tags of requests. Participants store the hashes, so they must be the same in all releases. Thread-safe.</summary>
internal sealed class RequestTags
{
    private readonly Lock _lock = new();
    private long _latest;

    /// <param name="id">The caller's id; null for none.</param>
    /// <param name="parts">The participants and their operations, whose order does not count.</param>
    public RequestTag Create(string? id, IEnumerable<(string Participant, Operation Operation)> parts)
    {
        var key = BinaryPrimitives.ReadUInt128LittleEndian(
            id is null ? Guid.NewGuid().ToByteArray() : SHA256.HashData(Encoding.UTF8.GetBytes(id)));
        var digest = id is null ? 0 : DigestOf(parts);
        lock (_lock)
            return new RequestTag(key, digest, _latest = Math.Max(_latest + 1, WallClock.Ticks), IsRepeatable: id is not null);
    }

    /// <summary>The time since 1970.</summary>
    public static TimeSpan WallClock => DateTime.UtcNow - DateTime.UnixEpoch;

    /// <summary>Follows other callers, like a Lamport clock. Otherwise a process whose clock is behind would always go first.</summary>
    public void Observe(long timestamp)
    {
        lock (_lock)
            _latest = Math.Max(_latest, timestamp);
    }

    private static ulong DigestOf(IEnumerable<(string Participant, Operation Operation)> parts)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        foreach (var (participant, operation) in parts.OrderBy(part => part.Participant, StringComparer.Ordinal))
        {
            writer.Write(participant);
            writer.Write(operation.Serializer);
            writer.Write(operation.Manifest);
            writer.Write(operation.Content.Length);
            writer.Write(operation.Content.Bytes.Span);
        }

        return BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(bytes.ToArray()));
    }
}

using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;

namespace Akka.Consensus.Transactions;

/// <summary>The parts of a <see cref="RequestTag"/>. Participants store the hashes, so they must be the same in all releases.</summary>
internal static class RequestTags
{
    /// <summary>The time since 1970.</summary>
    public static TimeSpan WallClock => DateTime.UtcNow - DateTime.UnixEpoch;

    public static UInt128 KeyOf(string id) => BinaryPrimitives.ReadUInt128LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(id)));

    /// <param name="parts">The participants and their operations, whose order does not count.</param>
    /// <param name="fingerprint">Stands for the operations; null to use their bytes.</param>
    public static ulong DigestOf(IEnumerable<(string Participant, Operation Operation)> parts, string? fingerprint)
    {
        using var bytes = new MemoryStream();
        using var writer = new BinaryWriter(bytes);
        foreach (var (participant, operation) in parts.OrderBy(part => part.Participant, StringComparer.Ordinal))
        {
            writer.Write(participant);
            if (fingerprint is not null)
                continue;
            writer.Write(operation.Serializer);
            writer.Write(operation.Manifest);
            writer.Write(operation.Content.Length);
            writer.Write(operation.Content.Bytes.Span);
        }

        if (fingerprint is not null)
            writer.Write(Encoding.UTF8.GetBytes($"\0{fingerprint}"));
        return BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(bytes.ToArray()));
    }
}

using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Google.Protobuf;

namespace Akka.Consensus.Serialization;

/// <summary>Encodes or decodes a transaction's description once in a process, although about 20 messages and rows have it.</summary>
internal static class TransactionCodec
{
    // A slot is chosen by the hash of the bytes. A collision costs only another decoding. Thread-safe, because each entry is immutable.
    private static readonly Transaction?[] Recent = new Transaction?[512];

    public static ByteString Encode(Transaction transaction) => (ByteString)(transaction.Encoded ??= new Proto.Transaction
    {
        Id = transaction.Id.Value,
        Nonce = (ulong)transaction.Nonce,
        Protocol = (int)transaction.Protocol,
        Coordinator = transaction.Coordinator.Value,
        Participants = { transaction.Participants },
        Acceptors = { transaction.Acceptors.Select(acceptor => acceptor.Value) },
        Serial = transaction.Serial,
    }.ToByteString().Remember(transaction));

    /// <exception cref="System.Runtime.Serialization.SerializationException">The bytes are not a transaction within the limits.</exception>
    public static Transaction Decode(ByteString bytes)
    {
        if (SlotOf(bytes) is { Encoded: ByteString known } recent && known.Span.SequenceEqual(bytes.Span))
            return recent;
        var proto = MessageCodec.Read(Proto.Transaction.Parser, bytes.Span);
        var transaction = new Transaction(new TransactionId(proto.Id), (long)proto.Nonce, (CommitProtocol)proto.Protocol,
            new NodeId(proto.Coordinator), [.. proto.Participants], [.. proto.Acceptors.Select(name => new NodeId(name))], proto.Serial);

        // Bytes with unknown fields could exceed the size by which frames are filled.
        if (bytes.Length <= transaction.Size)
            transaction.Encoded = bytes.Remember(transaction);
        return transaction;
    }

    private static ByteString Remember(this ByteString bytes, Transaction transaction)
    {
        if (transaction.IsSound)
            SlotOf(bytes) = transaction;
        return bytes;
    }

    private static ref Transaction? SlotOf(ByteString bytes)
    {
        var hash = new HashCode();
        hash.AddBytes(bytes.Span);
        return ref Recent[(hash.ToHashCode() & int.MaxValue) % Recent.Length];
    }
}

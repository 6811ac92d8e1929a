using System.Runtime.Serialization;
using Akka.Consensus.Core;
using Google.Protobuf;

namespace Akka.Consensus.Serialization;

/// <summary>Converts messages and events to bytes and back. Needs no ActorSystem. Thread-safe.</summary>
internal static class MessageCodec
{
    /// <summary>Serializes a message.</summary>
    /// <exception cref="SerializationException">The message is only for use within a node.</exception>
    public static byte[] Write(Packet packet)
    {
        var proto = MessageMapping.ToProto(packet);
        if (packet.To is { Role: Role.Client } client)
            proto.ToClient = client.Name;
        else if (packet.To is { Role: not Role.Participant, Name: { Length: > 0 } node })
            proto.ToNode = node;
        return proto.ToByteArray();
    }

    /// <summary>Deserializes a received message.</summary>
    /// <exception cref="SerializationException">The bytes are not a message, or a field exceeds its limit.</exception>
    public static Packet ReadPacket(byte[] bytes) => PacketOf(Read(Proto.Packet.Parser, bytes));

    /// <summary>
    /// Deserializes a message from a node that this process has connected to, without checking the limits of its fields. Only for a client
    /// that must start fast: loading the limits takes a tenth of a second. The limits protect voters, and a client trusts those anyway.
    /// </summary>
    /// <exception cref="SerializationException">The bytes are not a message.</exception>
    public static Packet ReadAnswer(ReadOnlySpan<byte> bytes) => PacketOf(Parse(Proto.Packet.Parser, bytes));

    /// <summary>Maps a message between members of the cluster, including its receiver, before it is sealed.</summary>
    /// <param name="packet">The message.</param>
    /// <param name="address">See <see cref="Packet.SealedAt"/>.</param>
    /// <exception cref="SerializationException">The message is only for use within a node.</exception>
    public static Proto.SealedPacket WithReceiver(Packet packet, ulong address = 0) => new()
    {
        SealedAt = address,
        ToRole = (int)packet.To!.Value.Role,
        ToName = packet.To.Value.Name,
        Packet = MessageMapping.ToProto(packet),
    };

    /// <summary>Deserializes a received message that was sealed.</summary>
    /// <exception cref="SerializationException">The bytes are not a message, or a field exceeds its limit.</exception>
    public static Packet ReadWithReceiver(ReadOnlySpan<byte> bytes)
    {
        var proto = Read(Proto.SealedPacket.Parser, bytes);
        return MessageMapping.FromProto(proto.Packet).Sealed(new RoleAddress((Role)proto.ToRole, proto.ToName), proto.SealedAt);
    }

    /// <summary>Serializes an event for the journal.</summary>
    public static byte[] Write(IEvent stored) => EventMapping.ToProto(stored).ToByteArray();

    /// <summary>
    /// Deserializes a stored event. Its fields are not checked against limits: the row's checksum proves that this node wrote it.
    /// </summary>
    /// <exception cref="SerializationException">The bytes are not an event.</exception>
    public static IEvent ReadEvent(byte[] bytes) => EventMapping.FromProto(Parse(Proto.Event.Parser, bytes));

    /// <summary>Parses a message from another process, and checks the limits of its fields.</summary>
    /// <exception cref="SerializationException">
    /// The bytes are not valid protobuf, contain invalid UTF-8, or a field exceeds its limit.
    /// </exception>
    public static T Read<T>(MessageParser<T> parser, ReadOnlySpan<byte> bytes)
        where T : class, Google.Protobuf.IMessage<T>, new()
    {
        var message = Parse(parser, bytes);
        MessageLimits<T>.Require(message);
        return message;
    }

    private static Packet PacketOf(Proto.Packet proto)
    {
        var packet = MessageMapping.FromProto(proto);
        if (proto.HasToClient)
            return packet.For(new RoleAddress(Role.Client, proto.ToClient)).ForOutside();
        return proto.HasToNode ? packet with { ToNode = new NodeId(proto.ToNode) } : packet;
    }

    private static T Parse<T>(MessageParser<T> parser, ReadOnlySpan<byte> bytes)
        where T : class, Google.Protobuf.IMessage<T>, new()
    {
        try
        {
            return parser.ParseFrom(bytes);
        }
        catch (InvalidProtocolBufferException malformed)
        {
            throw new SerializationException($"{bytes.Length} bytes are not a valid {new T().Descriptor.Name}: {malformed.Message}",
                malformed);
        }
    }
}

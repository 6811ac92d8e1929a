using Akka.Consensus.Actors.Peering.Proto;
using Akka.Consensus.Serialization;
using Google.Protobuf;
using NodeAddress = Akka.Actor.Address;

namespace Akka.Consensus.Actors.Peering;

/// <summary>Creates and reads the frames of Akka.Remote: see <c>association.proto</c>.</summary>
internal static class Frames
{
    /// <summary>Says that the sender is alive.</summary>
    public static Frame Heartbeat => new() { Control = new Control { Kind = Control.Types.Kind.Heartbeat } };

    /// <summary>Says that the sender's process ends, so that the node does not try to reach it again.</summary>
    public static Frame ShuttingDown => new() { Control = new Control { Kind = Control.Types.Kind.ShuttingDown } };

    /// <summary>The first frame of a connection.</summary>
    public static Frame Associate(NodeAddress self)
    {
        // The node adds "akka." to the protocol.
        var protocol = self.Protocol["akka.".Length..];
        var origin = new Origin { System = self.System, Host = self.Host, Port = (uint)self.Port!, Protocol = protocol };
        var handshake = new Handshake { Origin = origin, Uid = (ulong)Random.Shared.Next(1, int.MaxValue) };
        return new Frame { Control = new Control { Kind = Control.Types.Kind.Associate, Handshake = handshake } };
    }

    /// <summary>The address in a node's first frame; null for any other frame.</summary>
    public static NodeAddress? OriginOf(Frame frame) => frame.Control?.Handshake?.Origin is { } origin
        ? new NodeAddress($"akka.{origin.Protocol}", origin.System, origin.Host, (int)origin.Port)
        : null;

    /// <summary>A message between two actor paths.</summary>
    public static Frame Of(Packet packet, string sender, string recipient)
    {
        var envelope = new Envelope
        {
            Sender = new Proto.Actor { Path = sender },
            Recipient = new Proto.Actor { Path = recipient },
            Content = new Content
            {
                Serializer = ConsensusSerializer.Id,
                Manifest = ConsensusSerializer.PacketManifest,
                Message = UnsafeByteOperations.UnsafeWrap(MessageCodec.Write(packet)),
            },
            Sequence = ulong.MaxValue,
        };
        return new Frame { Payload = new Payload { Envelope = envelope } };
    }

    /// <summary>Whether the node ends the connection, for whatever reason.</summary>
    public static bool IsEnd(Frame frame) => frame.Control is { Kind: not (Control.Types.Kind.Associate or Control.Types.Kind.Heartbeat) };

    /// <summary>The message in a frame, and the path of its recipient; null if the frame has no message of this library.</summary>
    /// <exception cref="System.Runtime.Serialization.SerializationException">The message is malformed.</exception>
    public static (Packet Packet, string Recipient)? Read(Frame frame) => frame.Payload?.Envelope is
    {
        Recipient.Path: var recipient,
        Content: { Serializer: ConsensusSerializer.Id, Manifest: ConsensusSerializer.PacketManifest } content,
    }
        ? (MessageCodec.ReadAnswer(content.Message.Span), recipient)
        : null;
}

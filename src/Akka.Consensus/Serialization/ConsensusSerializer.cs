using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Fencing;
using Akka.Serialization;
using Google.Protobuf;

namespace Akka.Consensus.Serialization;

/// <summary>
/// The Protobuf serializer for all messages and journal rows of this library. The manifest names the message, not a .NET type, and contains
/// a version. So a node can read what an older version wrote, and types can be moved or renamed.
/// </summary>
[System.ComponentModel.EditorBrowsable(System.ComponentModel.EditorBrowsableState.Never)]
internal sealed class ConsensusSerializer : SerializerWithStringManifest
{
    internal const int Id = 2711;
    internal const string PacketManifest = "M1";

    private const string SealedPacketManifest = "M2";
    private const string EventManifest = "E1";
    private const string RowManifest = "R1";
    internal const string SnapshotManifest = "S1";
    private const string FencingManifest = "F1";
    private const string PublishedManifest = "L1";
    private const string HoldLocksManifest = "T1";
    private const string GetLatencyManifest = "Q1";
    private const string LatencyManifest = "B1";
    private const int MaxNesting = 16;

    [ThreadStatic]
    private static int _nesting;

    private readonly GroupKey? _key;
    private readonly bool _isUntrusted;
    private ulong _address;

    /// <summary>Called by Akka.</summary>
    public ConsensusSerializer(ExtendedActorSystem system)
        : base(system)
    {
        _key = GroupKey.Of(system.Settings.Config);
        _isUntrusted = system.Settings.Config.GetBoolean("akka.remote.untrusted-mode", false);
        if (system.Settings.HasCluster)
            WarmUp();
    }

    /// <inheritdoc/>
    public override int Identifier => Id;

    /// <inheritdoc/>
    public override string Manifest(object o) => o switch
    {
        Packet packet => IsToBeSealed(packet) ? SealedPacketManifest : PacketManifest,
        Snapshot => SnapshotManifest,
        IEvent => EventManifest,
        StoredRow => RowManifest,
        IFencingMessage => FencingManifest,
        PublishedLockEvents => PublishedManifest,
        HoldLocks => HoldLocksManifest,
        GetLatencyReport => GetLatencyManifest,
        LatencyReport => LatencyManifest,
        _ => throw new SerializationException($"{o.GetType()} is not a message or an event of Akka.Consensus."),
    };

    /// <inheritdoc/>
    public override byte[] ToBinary(object obj) => obj switch
    {
        Packet packet => IsToBeSealed(packet) ? Seal(packet) : MessageCodec.Write(packet),
        IEvent stored => MessageCodec.Write(stored),
        StoredRow row => row.Bytes,
        IFencingMessage fencing => FencingMapping.ToProto(fencing, system).ToByteArray(),
        PublishedLockEvents published => PublishedMapping.ToProto(published).ToByteArray(),
        HoldLocks operation => DemandMapping.ToProto(operation).ToByteArray(),
        GetLatencyReport => [],
        LatencyReport report => report.ToProto().ToByteArray(),
        _ => throw new SerializationException($"{obj.GetType()} is not a message or an event of Akka.Consensus."),
    };

    /// <inheritdoc/>
    public override object FromBinary(byte[] bytes, string manifest) => manifest switch
    {
        PacketManifest => MessageCodec.ReadPacket(bytes),
        SealedPacketManifest => _key?.Open(bytes, MessageCodec.ReadWithReceiver) ?? Unreadable.Packet,
        EventManifest => MessageCodec.ReadEvent(bytes),
        RowManifest => new StoredRow(bytes),
        SnapshotManifest => SnapshotFrom(bytes),
        FencingManifest => FencingMapping.FromProto(MessageCodec.Read(Proto.FencingMessage.Parser, bytes), FromPayload),
        PublishedManifest => PublishedMapping.FromProto(MessageCodec.Read(Proto.PublishedLockEvents.Parser, bytes)),
        HoldLocksManifest => DemandMapping.FromProto(MessageCodec.Read(Proto.HoldLocks.Parser, bytes)),
        GetLatencyManifest => new GetLatencyReport(),
        LatencyManifest => LatencyReport.FromProto(MessageCodec.Read(Proto.LatencyReport.Parser, bytes)),
        _ => throw new SerializationException(
            $"The manifest '{manifest}' is unknown. It was written by a newer version of Akka.Consensus."),
    };

    /// <summary>Writes and reads a packet. This needs no ActorSystem, so another thread can do it while Akka starts.</summary>
    internal static Packet CompileCodec()
    {
        var node = RoleAddress.Proposer(new NodeId("warm-up"));
        var packet = new Packet(node, new Core.Election.Heartbeat()).For(node);
        _ = MessageCodec.ReadPacket(MessageCodec.Write(packet));
        return packet;
    }

    /// <summary>
    /// The first packet compiles the codec, which takes seconds under a CPU limit. On a connection, it would delay Akka's messages, and a
    /// first seed node would form a second cluster. Akka creates its serializers before it starts remoting.
    /// </summary>
    private void WarmUp()
    {
        var packet = CompileCodec();
        _key?.Open(_key.Seal(MessageCodec.WithReceiver(packet)), MessageCodec.ReadWithReceiver);
    }

    // Each payload is parsed on its own, so protobuf's limit of depth does not apply. A stack overflow would end the process.
    private object FromPayload(Proto.Payload payload)
    {
        if (_nesting == MaxNesting)
            throw new SerializationException($"More than {MaxNesting} fenced messages are nested.");
        _nesting++;
        try
        {
            // Akka.Remote looks only at the outermost message.
            var inner = system.Serialization.Deserialize(payload.Message.ToByteArray(), payload.Serializer, payload.Manifest);
            return _isUntrusted && inner is IPossiblyHarmful
                ? throw new SerializationException($"A fenced {inner.GetType().Name} is refused in untrusted mode.")
                : inner;
        }
        finally
        {
            _nesting--;
        }
    }

    private byte[] Seal(Packet packet)
    {
        // Not in the constructor: the address is known only when remoting has started.
        if (_address == 0)
            _address = Packet.FingerprintOf(system.Provider.DefaultAddress);
        return _key!.Seal(MessageCodec.WithReceiver(packet, _address));
    }

    private bool IsToBeSealed(Packet packet) => _key is not null && packet.IsToBeSealed;

    // An unreadable snapshot is not a loss, unlike an unreadable journal row: the learner fetches a snapshot from another node.
    private static IEvent SnapshotFrom(byte[] bytes)
    {
        try
        {
            return MessageCodec.ReadEvent(bytes);
        }
        catch (SerializationException)
        {
            return Snapshot.Unreadable;
        }
    }
}

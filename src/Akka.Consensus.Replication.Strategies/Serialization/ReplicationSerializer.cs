using System.Runtime.Serialization;
using System.Text;
using Akka.Actor;
using Akka.Consensus.Maps;
using Akka.Consensus.Replication.Masters;
using Akka.Consensus.Replication.State;
using Akka.Consensus.Replication.Wire;
using Akka.Consensus.Serialization;
using Akka.Serialization;
using Google.Protobuf;

namespace Akka.Consensus.Replication.Serialization;

/// <summary>
/// The Protobuf serializer for everything that the copies of maps send and store. With <c>akka.consensus.group-key</c>, messages are
/// encrypted, and others are refused. Operators have no key: they show <c>akka.consensus.operator-secret</c>.
/// </summary>
internal sealed class ReplicationSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    private const string MessageManifest = "L1";
    private const string SealedMessageManifest = "L2";
    private const string Event = "E1";
    private const string Command = "C1";
    private const string State = "S1";
    private const string Merged = "V1";
    private const string Key = "K1";
    private const string Request = "A1";
    private const string Reply = "R1";

    private readonly GroupKey? _key = GroupKey.Of(system.Settings.Config);

    public override int Identifier => 2712;

    public override string Manifest(object o) => o switch
    {
        MapMessage => _key is null ? MessageManifest : SealedMessageManifest,
        MapEvent => Event,
        MapCommand => Command,
        MapState => State,
        MergedValue => Merged,
        MergedKey => Key,
        AdminRequest => Request,
        AdminReply => Reply,
        _ => throw Unknown(o.GetType().ToString()),
    };

    public override byte[] ToBinary(object obj) => obj switch
    {
        MapMessage payload => _key is null ? payload.ToByteArray() : _key.Seal(payload),
        MapState state => state.Save().ToByteArray(),
        MergedValue merged => merged.Entry.ToByteArray(),
        MergedKey key => Encoding.UTF8.GetBytes(key.Id),
        IMessage message => message.ToByteArray(),
        _ => throw Unknown(obj.GetType().ToString()),
    };

    public override object FromBinary(byte[] bytes, string manifest) => Read(bytes, manifest, _key);

    /// <summary>Deserializes without an ActorSystem.</summary>
    /// <exception cref="SerializationException">The bytes are not what the manifest says, or are not sealed with the key.</exception>
    public static object Read(byte[] bytes, string manifest, GroupKey? key)
    {
        try
        {
            return manifest switch
            {
                MessageManifest when key is null => MapMessage.Parser.ParseFrom(bytes),
                SealedMessageManifest when key?.Open(bytes, MapMessage.Parser.ParseFrom) is { } opened => opened,
                MessageManifest or SealedMessageManifest => throw new SerializationException(
                    "A message for a map was not encrypted with this node's akka.consensus.group-key. Give every member the same key."),
                Event => MapEvent.Parser.ParseFrom(bytes),
                Command => MapCommand.Parser.ParseFrom(bytes),
                State => MapState.Restore(SavedMap.Parser.ParseFrom(bytes)),
                Merged => new MergedValue(MergedEntry.Parser.ParseFrom(bytes)),
                Key => new MergedKey(Encoding.UTF8.GetString(bytes)),
                Request => MessageCodec.Read(AdminRequest.Parser, bytes),
                Reply => AdminReply.Parser.ParseFrom(bytes),
                _ => throw Unknown(manifest),
            };
        }
        catch (InvalidProtocolBufferException damaged)
        {
            throw new SerializationException($"A message for a map, '{manifest}', cannot be read: {damaged.Message}", damaged);
        }
    }

    private static SerializationException Unknown(string what) =>
        new($"'{what}' is unknown to this version of Akka.Consensus.Replication.Strategies.");
}

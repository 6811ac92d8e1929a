using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Fencing;
using Google.Protobuf;
using Body = Akka.Consensus.Serialization.Proto.FencingMessage.BodyOneofCase;

namespace Akka.Consensus.Serialization;

/// <summary>
/// Maps the messages to and from a <see cref="FencedReceiver"/>. The application's own messages inside them use the application's
/// serializers.
/// </summary>
internal static class FencingMapping
{
    public static Proto.FencingMessage ToProto(IFencingMessage message, ExtendedActorSystem system) => message switch
    {
        Fenced fenced => new Proto.FencingMessage
        {
            Fenced = new Proto.Fenced { Token = fenced.Token.Value, Message = ToPayload(fenced.Message, system) },
        },
        StaleToken stale => new Proto.FencingMessage
        {
            StaleToken = new Proto.StaleToken { Token = stale.Token.Value, Newest = stale.Newest.Value },
        },
        TokenRequired required => new Proto.FencingMessage { TokenRequired = required.MessageType },
        _ => throw new SerializationException($"{message.GetType()} is a local message, and cannot be serialized."),
    };

    /// <param name="proto">The received message.</param>
    /// <param name="read">Deserializes the application's message.</param>
    public static IFencingMessage FromProto(Proto.FencingMessage proto, Func<Proto.Payload, object> read) => proto.BodyCase switch
    {
        Body.Fenced when proto.Fenced.Message is { } message => new Fenced(new FencingToken(proto.Fenced.Token), read(message)),
        Body.StaleToken => new StaleToken(new FencingToken(proto.StaleToken.Token), new FencingToken(proto.StaleToken.Newest)),
        Body.TokenRequired => new TokenRequired(proto.TokenRequired),
        _ => throw CommandMapping.Unknown("message"),
    };

    private static Proto.Payload ToPayload(object message, ExtendedActorSystem system)
    {
        var serializer = system.Serialization.FindSerializerFor(message);
        return new Proto.Payload
        {
            Serializer = serializer.Identifier,
            Manifest = Akka.Serialization.Serialization.ManifestFor(serializer, message),
            Message = ByteString.CopyFrom(serializer.ToBinary(message)),
        };
    }
}

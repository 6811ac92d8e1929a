using System.Runtime.Serialization;
using Akka.Consensus.Core;
using Akka.Consensus.Core.StateMachines;
using Body = Akka.Consensus.Serialization.Proto.Packet.BodyOneofCase;

namespace Akka.Consensus.Serialization;

/// <summary>Maps messages to protobuf and back. Messages within a node have no protobuf form and cannot be sent.</summary>
internal static class MessageMapping
{
    public static Proto.Packet ToProto(Packet packet)
    {
        var proto = new Proto.Packet { FromRole = (int)packet.From.Role, FromName = packet.From.Name, HasRelay = packet.HasRelay };
        if (packet.RelayTo is { } participant)
            proto.RelayTo = participant;
        if (packet.Stamp is { } stamp)
            proto.Stamp = MembershipMapping.ToProto(stamp);
        if (packet.Message is ClientMessage asked)
            proto.Secret = CommandMapping.ToProto(asked.Secret);
        if (packet.Message is Query query)
            (proto.AtLeast, proto.MayWait, proto.Feed) = (query.AtLeast.Value, query.MayWait, query.Feed);
        if (packet.Message is ReplicaAnswer answer)
            proto.Applied = answer.Applied.Value;
        if (!LogMapping.TryWrite(packet.Message, proto) && !ClientMapping.TryWrite(packet.Message, proto)
            && !RegisterMapping.TryWrite(packet.Message, proto) && !TransactionMapping.TryWrite(packet.Message, proto)
            && !MembershipMapping.TryWrite(packet.Message, proto) && !OperatorMapping.TryWrite(packet.Message, proto)
            && !StateMachineMapping.TryWrite(packet.Message, proto) && !ContentionMapping.TryWrite(packet.Message, proto))
            throw new SerializationException($"{packet.Message.GetType()} is a local message, and cannot be serialized.");
        return proto;
    }

    public static Packet FromProto(Proto.Packet proto)
    {
        if (proto.BodyCase == Body.None || !Enum.IsDefined((Role)proto.FromRole))
            throw CommandMapping.Unknown("message");
        var (from, message) = (new RoleAddress((Role)proto.FromRole, proto.FromName), Read(proto));
        if (message is ClientMessage asked)
            message = asked with { Secret = CommandMapping.FromProto(proto.Secret) };
        if (message is Query query)
            message = query with { AtLeast = new LogIndex(proto.AtLeast), MayWait = proto.MayWait, Feed = proto.Feed };
        if (message is ReplicaAnswer answer)
            message = answer with { Applied = new LogIndex(proto.Applied) };
        return new Packet(from, message)
        {
            Stamp = proto.Stamp is { } stamp ? MembershipMapping.FromProto(stamp) : null,
            RelayTo = proto.HasRelayTo ? proto.RelayTo : null,
            HasRelay = proto.HasRelay,
        };
    }

    private static IMessage Read(Proto.Packet proto) => proto.BodyCase switch
    {
        Body.Register => RegisterMapping.Read(proto.Register),
        Body.Transaction => TransactionMapping.Read(proto.Transaction),
        Body.Frame => TransactionMapping.Read(proto.Frame),
        Body.Membership => MembershipMapping.Read(proto.Membership),
        Body.OperatorRequest => OperatorMapping.Read(proto.OperatorRequest),
        Body.OperatorAnswer => OperatorMapping.Read(proto.OperatorAnswer),
        Body.MachineReports => new MachineReports([.. proto.MachineReports.Reports.Select(StateMachineMapping.FromProto)]),
        _ => LogMapping.TryRead(proto) ?? ClientMapping.Read(proto),
    };
}

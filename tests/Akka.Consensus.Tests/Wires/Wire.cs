using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Serialization;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Xunit;
using IMessage = Akka.Consensus.Core.IMessage;
using RoleAddress = Akka.Consensus.Core.RoleAddress;

namespace Akka.Consensus.Tests.Wires;

/// <summary>Helpers for serialization round trips.</summary>
public sealed class Wire : IDisposable
{
    private readonly ActorSystem _system = ActorSystem.Create("serialization", Consensus.DefaultConfig());

    private ConsensusSerializer Serializer => (ConsensusSerializer)_system.Serialization.FindSerializerForType(typeof(IEvent));

    /// <summary>The names of messages and events, as theory data.</summary>
    public static TheoryData<string> Names(IEnumerable<object> samples) => [.. samples.Select(s => s.ToString()!)];

    /// <summary>The message or event types in a namespace that have no sample.</summary>
    public static IEnumerable<string> Missing<T>(string name, IEnumerable<T> samples, params Type[] local) =>
        typeof(IMessage).Assembly.GetTypes()
        .Where(t => t.IsAssignableTo(typeof(T)) && !t.IsAbstract && t.Namespace!.StartsWith(name, StringComparison.Ordinal))
        .Except(samples.Select(s => s!.GetType())).Except(local).Select(t => t.FullName!);

    /// <summary>Describes a serialized message or event: its manifest, its type and its bytes.</summary>
    public string Describe(object message)
    {
        var sent = Sent(message);
        // The pinned lines name a type as it was named when they were released.
        var kind = message.GetType().FullName!["Akka.Consensus.".Length..]
            .Replace("Core.Members.", "Core.Configuration.", StringComparison.Ordinal);
        return $"{Serializer.Manifest(sent)} {kind} {Convert.ToHexStringLower(Serializer.ToBinary(sent))}";
    }

    public void AssertComesBack(object message)
    {
        var sent = Sent(message);
        Assert.IsType<ConsensusSerializer>(_system.Serialization.FindSerializerFor(sent));
        var back = Serializer.FromBinary(Serializer.ToBinary(sent), Serializer.Manifest(sent));
        DeepEquality.AssertSame(message, back is Packet packet ? packet.Message : back);
    }

    /// <summary>Omits each nested message in turn. The result is either read as something else or rejected.</summary>
    /// <returns>The number of rejected variants.</returns>
    public int CountRefusedParts(object message)
    {
        var (whole, manifest) = message is IMessage inner
            ? ((Google.Protobuf.IMessage)MessageMapping.ToProto(new Packet(RoleAddress.Proposer(new NodeId("node-2")), inner)), "M1")
            : (EventMapping.ToProto((IEvent)message), "E1");
        var refused = 0;
        foreach (var bytes in WithoutPart(whole).ToList())
        {
            try
            {
                Serializer.FromBinary(bytes, manifest);
            }
            catch (SerializationException)
            {
                refused++;
            }
        }

        return refused;

        IEnumerable<byte[]> WithoutPart(Google.Protobuf.IMessage part)
        {
            foreach (var field in part.Descriptor.Fields.InDeclarationOrder().Where(f => f.FieldType == FieldType.Message))
            {
                if (field.IsRepeated)
                {
                    foreach (var item in ((System.Collections.IEnumerable)field.Accessor.GetValue(part)).Cast<Google.Protobuf.IMessage>())
                    {
                        foreach (var bytes in WithoutPart(item))
                            yield return bytes;
                    }
                }
                else if (field.Accessor.GetValue(part) is Google.Protobuf.IMessage value)
                {
                    foreach (var bytes in WithoutPart(value))
                        yield return bytes;
                    field.Accessor.Clear(part);
                    yield return whole.ToByteArray();
                    field.Accessor.SetValue(part, value);
                }
            }
        }
    }

    public void Dispose() => _system.Dispose();

    private static object Sent(object message) =>
        message is IMessage inner ? new Packet(RoleAddress.Proposer(new NodeId("node-2")), inner) : message;
}

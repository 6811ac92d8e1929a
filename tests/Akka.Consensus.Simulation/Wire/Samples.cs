using Akka.Consensus.Core.AtomicCommit;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Proto = Akka.Consensus.Serialization.Proto;

namespace Akka.Consensus.Simulation.Wire;

/// <summary>
/// Generates one ordinary message of each kind from the descriptors, so additions to a <c>.proto</c> file are included automatically. There
/// is one message for each case of a oneof.
/// </summary>
internal static class Samples
{
    /// <summary>The name used for everything: voters, clients, locks and participants.</summary>
    public const string Name = "n1";

    /// <summary>All variants of a message type.</summary>
    public static IEnumerable<IMessage> Of(MessageDescriptor kind)
    {
        var choices = kind.Oneofs.Where(o => !o.IsSynthetic).SelectMany(o => o.Fields).ToList();
        foreach (var choice in choices.Count > 0 ? choices : [null])
        {
            var usual = Usual(kind, choice);
            yield return usual;
            foreach (var other in OtherProtocols(usual))
                yield return other;
            foreach (var field in kind.Fields.InDeclarationOrder().Where(f => IsSet(f, choice)))
            {
                foreach (var other in PartsFor(field).Skip(1))
                    yield return With(usual, field, other);
            }
        }
    }

    /// <summary>Whether the field has the bytes of a <see cref="Proto.Transaction"/>.</summary>
    public static bool HasTransaction(FieldDescriptor field) => field.FieldType == FieldType.Bytes
        && field.File == Proto.Transaction.Descriptor.File && field.ContainingType != Proto.Operation.Descriptor;

    private static IEnumerable<object> PartsFor(FieldDescriptor field) =>
        HasTransaction(field) ? Of(Proto.Transaction.Descriptor).Select(transaction => transaction.ToByteString())
        : field.FieldType == FieldType.Message ? Of(field.MessageType) : Enumerable.Empty<object>();

    /// <summary>Only Paxos Commit has acceptors. Receivers refuse a transaction of another protocol that lists any.</summary>
    private static IEnumerable<IMessage> OtherProtocols(IMessage message)
    {
        if (message is not Proto.Transaction usual)
            yield break;
        foreach (var protocol in new[] { CommitProtocol.TwoPhase, CommitProtocol.ThreePhase })
        {
            var other = usual.Clone();
            other.Protocol = (int)protocol;
            other.Acceptors.Clear();
            yield return other;
        }
    }

    private static IMessage Usual(MessageDescriptor kind, FieldDescriptor? choice)
    {
        var message = kind.Parser.ParseFrom([]);
        foreach (var field in kind.Fields.InDeclarationOrder().Where(f => IsSet(f, choice)))
            Set(message, field, ValueOf(field));
        return message;
    }

    private static bool IsSet(FieldDescriptor field, FieldDescriptor? choice) => field.RealContainingOneof is null || field == choice;

    private static IMessage With(IMessage message, FieldDescriptor field, object value)
    {
        var copy = Copy(message);
        Set(copy, field, value);
        return copy;
    }

    /// <summary>A deep copy of a message.</summary>
    public static IMessage Copy(IMessage message) => message.Descriptor.Parser.ParseFrom(message.ToByteArray());

    /// <summary>Sets a field. A repeated field gets the value as its only item.</summary>
    public static void Set(IMessage message, FieldDescriptor field, object value)
    {
        if (!field.IsRepeated)
        {
            field.Accessor.SetValue(message, value);
            return;
        }

        var items = (System.Collections.IList)field.Accessor.GetValue(message);
        items.Clear();
        items.Add(value);
    }

    private static object ValueOf(FieldDescriptor field) => field.FieldType switch
    {
        FieldType.Int64 or FieldType.SInt64 => 1L,
        FieldType.Int32 => field.Name switch
        {
            "kind" => 1,
            "protocol" => (int)CommitProtocol.PaxosCommit,
            _ => 0,
        },
        FieldType.Fixed64 => 7UL,
        FieldType.Bool => true,
        FieldType.Enum => Enum.ToObject(field.EnumType.ClrType, 1),
        FieldType.Bytes when HasTransaction(field) => PartsFor(field).First(),
        FieldType.Bytes => ByteString.CopyFrom(1),
        FieldType.String => field.FullName == "akka.consensus.LockDemand.name" ? "other" : Name,
        FieldType.Message => Of(field.MessageType).First(),
        _ => throw new NotSupportedException($"{field.FullName} is a {field.FieldType}"),
    };
}

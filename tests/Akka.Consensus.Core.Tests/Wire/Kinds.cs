using Akka.Consensus.Simulation.Wire;
using Google.Protobuf.Reflection;
using Proto = Akka.Consensus.Serialization.Proto;

namespace Akka.Consensus.Core.Tests.Wire;

/// <summary>Finds the type of a field from its path in a packet.</summary>
internal static class Kinds
{
    /// <summary>For example, <c>fixed64</c> for <c>Packet: accept.before</c>.</summary>
    public static string Of(string path)
    {
        var at = Proto.Packet.Descriptor;
        var names = path.Split(": ")[1].Split('.');
        foreach (var name in names[..^1])
            at = Samples.HasTransaction(at.FindFieldByName(name)) ? Proto.Transaction.Descriptor : at.FindFieldByName(name).MessageType;
        var field = at.FindFieldByName(names[^1]);
        return field.FieldType == FieldType.Message && !field.IsRepeated
            && (Akka.Consensus.Serialization.FieldLimits.Of(field).IsOptional || field.RealContainingOneof is not null)
            ? "optional message"
            : field.FieldType.ToString().ToLowerInvariant();
    }
}

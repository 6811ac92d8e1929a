using System.Runtime.Serialization;
using Akka.Consensus.Serialization;
using Akka.Consensus.Simulation.Wire;
using Google.Protobuf;
using Xunit;
using Proto = Akka.Consensus.Serialization.Proto;

namespace Akka.Consensus.Core.Tests.Wire;

/// <summary>
/// Every field of every message has a limit. Messages and values are generated from the descriptors, so new fields are covered
/// automatically.
/// </summary>
[Trait("Tier", "gate")]
public sealed class LimitsSpec
{
    private static readonly Lazy<List<(string What, bool IsRead)>> Results =
        new(() => [.. All.Select(extreme => (extreme.What, IsRead(extreme.What, extreme.Message)))]);

    private static IEnumerable<Extreme> All => Samples.Of(Proto.Packet.Descriptor).SelectMany(Extremes.Of);

    [Fact(DisplayName = "An ordinary message of each kind should be parsed and should round-trip")]
    public void An_ordinary_message_of_each_kind_should_be_read()
    {
        foreach (var sample in Samples.Of(Proto.Packet.Descriptor))
        {
            var written = MessageCodec.Write(MessageCodec.ReadPacket(sample.ToByteArray()));
            Assert.Equal(written, MessageCodec.Write(MessageCodec.ReadPacket(written)));
        }
    }

    [Fact(DisplayName = "A message with an extreme value should be parsed or refused with SerializationException, and nothing else")]
    public void A_message_with_an_extreme_value_should_be_read_or_refused()
    {
        var results = Results.Value;

        // The test would be meaningless if all messages, or none, were refused.
        Assert.InRange(results.Count(result => result.IsRead), results.Count / 10, results.Count * 9 / 10);
    }

    [Fact(DisplayName = "Each field should refuse some extreme value, unless all its values are valid")]
    public void Each_field_should_have_a_value_that_is_refused()
    {
        // Any value is valid for random numbers, fingerprints, booleans and the ids of application serializers.
        string[] free = ["fixed64", "bool", "Operation.serializer"];
        var refused = new HashSet<string>();
        var seen = new HashSet<string>();
        foreach (var (what, isRead) in Results.Value.Where(e => e.What.Contains(" = ", StringComparison.Ordinal)))
        {
            var field = what.Split(" = ")[0];
            seen.Add(field);
            if (!isRead)
                refused.Add(field);
        }

        // Only a vote to the coordinator has a predecessor. In a proposal, those bytes are never decoded.
        var unbounded = seen.Except(refused).Where(f => !f.Contains("propose_vote.after.", StringComparison.Ordinal))
            .Where(f => !free.Contains(Kinds.Of(f)) && !f.EndsWith("operation.serializer", StringComparison.Ordinal)
            && !f.EndsWith("operations.serializer", StringComparison.Ordinal)
            && !f.EndsWith("result.serializer", StringComparison.Ordinal));
        Assert.DoesNotContain(unbounded, f => Kinds.Of(f) is not "optional message");
    }

    [Fact(DisplayName = "A client message that a voter accepts without deserializing it should be deserializable by other nodes")]
    public void What_is_let_in_without_bytes_should_be_read_from_bytes()
    {
        var sound = 0;
        foreach (var (what, message) in All)
        {
            // As from a client on the leader's node: there is no serializer, so no field limits apply.
            if (Unlimited((Proto.Packet)message) is not ClientMessage { IsSound: true } asked)
                continue;
            sound++;
            var written = MessageMapping.ToProto(new Serialization.Packet(RoleAddress.Client(asked.Client), asked));
            Assert.True(IsRead(what, written), $"{what} is let in, and no other node could read it");
        }

        Assert.True(sound > 100);
    }

    private static IMessage? Unlimited(Proto.Packet packet)
    {
        try
        {
            return MessageMapping.FromProto(packet).Message;
        }
        catch (Exception unfit) when (unfit is SerializationException or NullReferenceException)
        {
            return null;
        }
    }

    private static bool IsRead(string what, Google.Protobuf.IMessage message)
    {
        try
        {
            MessageCodec.ReadPacket(message.ToByteArray());
            return true;
        }
        catch (SerializationException)
        {
            return false;
        }
        catch (Exception broken)
        {
            throw new InvalidOperationException($"{what}: {broken.Message}", broken);
        }
    }
}

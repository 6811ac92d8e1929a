using System.Runtime.Serialization;
using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Serialization;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Wire;
using Google.Protobuf;
using Xunit;
using Proto = Akka.Consensus.Serialization.Proto;

namespace Akka.Consensus.Core.Tests.Wire;

/// <summary>
/// No message that passes input validation may crash a voter. A group receives messages with extreme values, generated from the
/// descriptors.
/// </summary>
public sealed class PoisonSpec
{
    [Fact(DisplayName = "Client messages with extreme values should not make any role throw, and the group should stay healthy")]
    [Trait("Tier", "gate")]
    public void No_message_of_a_client_should_end_a_voter()
    {
        var group = new WireGroup();
        group.RequireHealthy();
        var applied = 0;
        foreach (var kind in Samples.Of(Proto.Packet.Descriptor).GroupBy(s => ((Proto.Packet)s).BodyCase))
        {
            foreach (var (what, message) in kind.SelectMany(ExtremesOf))
            {
                if (Read(message, ref applied) is { Message: ClientMessage asked and not OperatorRequest })
                    Give(group, RoleAddress.Client(asked.Client), asked, what);
            }

            group.RequireHealthy();
        }

        Assert.True(applied > 500, $"{applied} were applied");
    }

    [Fact(DisplayName = "Operator requests with extreme values should not make any role throw, and the group should still grant locks")]
    [Trait("Tier", "long")]
    public void No_request_of_an_operator_should_end_a_voter()
    {
        var (read, answers) = (0, new HashSet<Type>());
        foreach (var sample in Samples.Of(Proto.Packet.Descriptor).Where(s => Read(s, ref read)?.Message is OperatorRequest))
        {
            foreach (var (what, message) in ExtremesOf(sample))
            {
                if (Read(message, ref read) is not { Message: OperatorRequest asked })
                    continue;

                // A request may rightly remove or drain a voter, so each gets a group of its own.
                var group = new WireGroup();
                Give(group, RoleAddress.Client(asked.Client), asked, what);
                group.Stabilize();
                answers.UnionWith(group.Told.Select(answer => answer.GetType()));
                var failure = Record.Exception(group.RequireLocks);
                Assert.True(failure is null, $"{what}: {failure}");
            }
        }

        Assert.Superset(new HashSet<Type> { typeof(MembersAnswer), typeof(DrainAnswer), typeof(RequestRefused), typeof(VotesListed) },
            answers);
    }

    [Fact(DisplayName = "A leader should keep at most 256 operator requests, and refuse the others")]
    public void A_flood_of_operator_requests_should_be_refused()
    {
        var (group, client) = (new WireGroup(), new ClientId("operator"));

        group.Receive(RoleAddress.Client(client),
            Enumerable.Range(1, 300).Select(number => new ChangeMembers(client, number, new Core.Members.MembershipChange([], [], []))));

        Assert.Equal(256, group.Told.OfType<MembersAnswer>().Count());
        Assert.Contains(group.Told, answer => answer is Overloaded);
        group.RequireHealthy();
    }

    [Fact(DisplayName = "A voter message with extreme values should be applied or fail an invariant, and throw nothing else")]
    [Trait("Tier", "gate")]
    public void A_message_of_a_voter_should_be_applied_or_stop_a_role_by_an_invariant()
    {
        var applied = 0;
        foreach (var kind in Samples.Of(Proto.Packet.Descriptor).GroupBy(s => ((Proto.Packet)s).BodyCase))
        {
            var group = new WireGroup();
            foreach (var (what, message) in kind.SelectMany(ExtremesOf))
            {
                if (Read(message, ref applied) is not { Message: not ClientMessage and var told })
                    continue;
                try
                {
                    Give(group, new RoleAddress((Role)((Proto.Packet)message).FromRole, "n2"), told, what);
                }
                catch (InvalidOperationException stopped)
                    when (stopped.InnerException is InvariantException or Core.Members.AmnesiaException
                        or Core.Members.ForeignJournalException)
                {
                    group = new WireGroup();
                }
            }
        }

        Assert.True(applied > 500, $"{applied} were applied");
    }

    // A message larger than a frame never arrives.
    private static IEnumerable<Extreme> ExtremesOf(Google.Protobuf.IMessage sample) => Extremes.UpTo(OnTheWire.Frame, sample);

    private static void Give(WireGroup group, RoleAddress from, IMessage message, string what)
    {
        try
        {
            group.Receive(from, message);
        }
        catch (Exception thrown)
        {
            throw new InvalidOperationException($"{what}: {thrown.GetType().Name}: {thrown.Message}", thrown);
        }
    }

    private static Serialization.Packet? Read(Google.Protobuf.IMessage message, ref int applied)
    {
        try
        {
            var packet = MessageCodec.ReadPacket(message.ToByteArray());
            applied++;
            return packet;
        }
        catch (SerializationException)
        {
            return null;
        }
    }
}

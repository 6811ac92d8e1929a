using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Cli;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Serialization;
using Akka.Serialization;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Nodes;

/// <summary>How a node logs messages that it cannot deserialize.</summary>
[Trait("Tier", "gate")]
public sealed class UnreadableMessagesSpec(SharedCluster shared) : IClassFixture<SharedCluster>
{
    private const string Said = "Deserialization failed for message";

    [Fact(DisplayName = "A node should log unreadable messages in one line, however many arrive")]
    public async Task A_node_should_say_in_one_line_that_it_gets_what_cannot_be_read()
    {
        using var outsider = ActorSystem.Create("outsider", ConfigurationFactory.ParseString($$"""
            akka {
              remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
              actor.serializers.garbage = "{{typeof(GarbageSerializer).AssemblyQualifiedName}}"
              actor.serialization-bindings { "{{typeof(Garbage).AssemblyQualifiedName}}" = garbage }
            }
            """).WithFallback(HoconFiles.Client()));
        Consensus.Get(outsider);
        var proposer = ((ExtendedActorSystem)outsider).Provider.ResolveActorRef(
            ActorPath.Parse(shared.Cluster.ContactOf("node-1") + RolePaths.PathOf("default", Role.Proposer)));

        // A cluster refuses none of the messages between its own nodes.
        Assert.All(shared.Cluster.Nodes, n =>
            Assert.DoesNotContain("messages were refused", shared.Cluster.LogOf(n), StringComparison.Ordinal));
        for (var i = 0; i < 100; i++)
            proposer.Tell(new Garbage());

        // The node always logs this message, and only after it has handled all earlier ones.
        proposer.Tell(new Packet(Core.RoleAddress.Proposer(new NodeId("node-2")), new Heartbeat()));
        await UntilAsync(() => shared.Cluster.LogOf("node-1") is var said
            && said.Contains("messages were refused", StringComparison.Ordinal)
            && said.Contains(Said, StringComparison.Ordinal));

        var log = shared.Cluster.LogOf("node-1").Split('\n').SkipWhile(l => !l.Contains(Said, StringComparison.Ordinal)).ToList();
        Assert.Contains("bytes are not a valid Packet", log[0], StringComparison.Ordinal);
        Assert.DoesNotContain(log.Skip(1), l => l.Contains(Said, StringComparison.Ordinal) || l.StartsWith(' '));
        await outsider.Terminate();
    }

    /// <summary>Sends unreadable bytes under the identifier of the product's serializer.</summary>
    public sealed class GarbageSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
    {
        public override int Identifier => 2711;

        public override string Manifest(object o) => "M1";

        public override byte[] ToBinary(object obj) => [0xff, 0xff, 0xff];

        public override object FromBinary(byte[] bytes, string manifest) => throw new NotSupportedException();
    }

    public sealed record Garbage;
}

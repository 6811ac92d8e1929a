using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Serialization;
using Xunit;

namespace Akka.Consensus.Tests.Client;

public sealed class KnownNodesSpec
{
    [Fact(DisplayName = "A node should get questions but no commands for as long as it answers for another group")]
    public void A_foreign_node_should_get_no_commands()
    {
        var (node, client) = (Actor.Address.Parse("akka.tcp://shop@127.0.0.1:1"), new ClientId("c"));
        var (nodes, self) = (new KnownNodes([node], TimeSpan.FromSeconds(1), "default", _ => { }), RoleAddress.Client(client));
        var (command, question) = (new Packet(self, new ClientCommands(client, [])), new Packet(self, new StatusQuery(client, 1)));
        Assert.True(HearFrom(group: 1));

        Assert.False(HearFrom(group: 2));

        Assert.Equal((false, true), (nodes.MaySend(command, node), nodes.MaySend(question, node)));
        Assert.True(HearFrom(group: 1) && nodes.MaySend(command, node));

        bool HearFrom(long group) => nodes.IsAuthentic(new Packet(RoleAddress.Learner(new NodeId("a")), new SessionAnswers([]))
        {
            Stamp = new Stamp(group, Epoch: 0, Versions.Current, Versions.Current) { Lineage = group },
        }, node, self);
    }
}

using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Support;
using Xunit;
using static Akka.Consensus.Core.Tests.Leader.LeaderRoleOfThree;

namespace Akka.Consensus.Core.Tests.Leader;

public sealed class WaitingClientsSpec
{
    [Fact]
    public void A_new_leader_should_call_back_a_client_that_found_no_leader()
    {
        var node = new LeaderRoleOfThree();
        var former = new Ballot(1, LeaderRoleOfThree.Members[1]);
        node.Tick(1, () => node.Hear(former));
        node.Role.Suspect(node.Now, former.Node, new Effects());
        node.Ask(Request(1));
        node.Tick(2);
        node.Receive(RoleAddress.Proposer(LeaderRoleOfThree.Members[2]), new HeartbeatReply(Ballot.Zero, former, IsContent: false));
        var promise = new Promise(node.Ballot, Ballot.Zero, LogIndex.Zero, LogIndex.Zero, Fingerprint.Empty, default);
        foreach (var member in LeaderRoleOfThree.Members)
            node.Receive(RoleAddress.Acceptor(member), promise);

        var told = LeaderRoleOfThree.Members.SelectMany(m => node.Accept(m, 0)).Where(e => e.To.Role == Role.Client);

        Assert.Equal(new Unavailable(LeaderRoleOfThree.Members[0]), Assert.Single(told).Message);
    }

    [Fact]
    public void A_new_leader_should_tell_the_others_without_being_asked()
    {
        var node = new LeaderRoleOfThree();
        node.Hear(Ballot.Zero, isContent: false);
        node.Tick();
        var promise = new Promise(node.Ballot, Ballot.Zero, LogIndex.Zero, LogIndex.Zero, Fingerprint.Empty, default);
        foreach (var member in LeaderRoleOfThree.Members)
            node.Receive(RoleAddress.Acceptor(member), promise);

        var told = LeaderRoleOfThree.Members.SelectMany(m => node.Accept(m, 0))
            .Where(e => e.Message is HeartbeatReply reply && reply.Leader == node.Ballot);

        Assert.Equal(LeaderRoleOfThree.Members[1..], told.Select(e => e.To.Node));
    }

    [Fact]
    public void A_leader_that_has_handed_over_should_send_its_clients_to_the_successor_as_soon_as_it_hears_of_it()
    {
        var node = new LeaderRoleOfThree();
        node.Establish();
        node.Leave();
        node.Ask(Request(1));
        var next = new Ballot(node.Ballot.Round + 1, LeaderRoleOfThree.Members[1]);

        var told = node.Receive(RoleAddress.Proposer(next.Node), new HeartbeatReply(next, next, IsContent: true));

        Assert.Equal(new Unavailable(next.Node), Assert.Single(told, e => e.To.Role == Role.Client).Message);
        Assert.Equal(RoleAddress.Proposer(next.Node), Assert.Single(node.Ask(Request(1))).To);
    }
}

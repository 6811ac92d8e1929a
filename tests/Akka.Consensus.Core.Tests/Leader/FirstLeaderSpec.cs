using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Xunit;

namespace Akka.Consensus.Core.Tests.Leader;

/// <summary>The voters have changed, and b shall lead first. The node under test hears from c, which knows no leader either.</summary>
public sealed class FirstLeaderSpec
{
    private const long Next = 1;

    private static readonly NodeId[] Members = LeaderRoleOfThree.Members;
    private static readonly HeartbeatReply NoLeader = new(Ballot.Zero, Ballot.Zero, IsContent: false) { Configuration = Next };

    private readonly LeaderRoleOfThree _node = new();

    [Theory]
    [InlineData(true, 10)]
    [InlineData(false, 20)]
    public void If_the_first_leader_is_unresponsive_a_former_voter_should_take_over_before_a_new_one(bool hasVoted, int ticks)
    {
        Reconfigure(hasVoted);

        Assert.Equal(ticks, TicksUntilItLeads(fromFirstLeader: null));
    }

    [Theory]
    [InlineData(Next - 1)]
    [InlineData(Next)]
    public void A_first_leader_that_is_storing_the_stop_sign_or_its_ballot_should_get_five_election_timeouts(long itsConfiguration)
    {
        Reconfigure(hasVoted: true);

        Assert.Equal(50, TicksUntilItLeads(new Heartbeat(itsConfiguration)));
    }

    [Fact]
    public void Nobody_should_wait_for_a_first_leader_that_reports_no_ballot()
    {
        Reconfigure(hasVoted: true);

        Assert.Equal(1, TicksUntilItLeads(NoLeader));
    }

    private void Reconfigure(bool hasVoted)
    {
        var next = Membership.Founded(Members) with
        {
            Configuration = Next,
            FirstLeader = Members[1],
            Former = [hasVoted ? Members[0] : Members[2], Members[1], new NodeId("d")],
        };
        foreach (var membership in new[] { Membership.Founded(Members), next })
            _node.Receive(RoleAddress.Acceptor(Members[0]), new VotingStatus(IsAdmitted: true) { Membership = membership });
    }

    private int TicksUntilItLeads(IMessage? fromFirstLeader)
    {
        var ticks = 0;
        for (; ticks < 100 && _node.Role.Proposer.Phase is Phase.Idle; ticks++)
        {
            _node.Receive(RoleAddress.Proposer(Members[2]), NoLeader);
            if (fromFirstLeader is not null)
                _node.Receive(RoleAddress.Proposer(Members[1]), fromFirstLeader);
            _node.Tick();
        }

        return ticks;
    }
}

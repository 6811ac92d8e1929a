using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Support;
using Xunit;

namespace Akka.Consensus.Core.Tests.Leader;

/// <summary>A node gives way for a slow disk only if another could do better.</summary>
public sealed class SlowDiskSpec
{
    private static readonly NodeId[] Members = LeaderRoleOfThree.Members;

    private readonly LeaderRoleOfThree _node = new();

    [Theory]
    [InlineData(0, true)]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void A_leader_whose_disk_hangs_should_stay_unless_a_quorum_of_others_is_fast(int fastFollowers, bool stays)
    {
        Write(fastFollowers);

        Assert.Equal(stays, IsContentAfter(ticks: 12));
    }

    [Theory]
    [InlineData(90, true)]
    [InlineData(110, false)]
    public void It_should_give_way_later_if_that_quorum_needs_a_voter_that_it_cannot_reach(int ticks, bool stays)
    {
        Write(fastFollowers: 1);

        _node.Tick(ticks, () => _node.Receive(RoleAddress.Proposer(Members[1]), new HeartbeatReply(Ballot.Zero, _node.Ballot, true)));

        Assert.Equal(stays, _node.Role.Election.IsContent);
    }

    [Fact]
    public void It_should_give_way_when_the_other_disks_have_become_fast_again()
    {
        Write(fastFollowers: 0);
        Assert.True(IsContentAfter(ticks: 20));
        Vote(followers: 2);
        Assert.True(IsContentAfter(ticks: 200));

        _node.Ask(LeaderRoleOfThree.Request(2));
        Vote(followers: 2);

        Assert.False(IsContentAfter(ticks: 2));
    }

    [Fact]
    public void The_heartbeats_of_a_leader_should_not_wait_for_its_disk()
    {
        Write(fastFollowers: 0);
        _node.Tick();

        Assert.Equal(EffectKind.Send, Assert.Single(_node.Receive(RoleAddress.Proposer(Members[1]), new Heartbeat())).Kind);
    }

    [Theory]
    [InlineData(0, 8, 4)]
    [InlineData(40, 60, 40)]
    public void A_ballot_should_get_the_more_time_the_later_its_first_promise_arrives(int promisedAfter, int stillContent, int further)
    {
        _node.Hear(Ballot.Zero, isContent: false);
        _node.Tick();
        Assert.True(IsContentAfter(promisedAfter));

        _node.Receive(RoleAddress.Acceptor(Members[0]),
            new Promise(_node.Ballot, Ballot.Zero, LogIndex.Zero, LogIndex.Zero, Fingerprint.Empty, default));

        Assert.True(IsContentAfter(stillContent));
        Assert.False(IsContentAfter(further));
    }

    private void Write(int fastFollowers)
    {
        _node.Establish();
        _node.Ask(LeaderRoleOfThree.Request(1));
        Vote(fastFollowers);
    }

    private void Vote(int followers)
    {
        foreach (var follower in Members.Skip(1).Take(followers))
            _node.Accept(follower, _node.Role.Proposer.Last.Value);
        _node.Receive(RoleAddress.Learner(Members[0]), new Applied(_node.Role.Proposer.Committed, IsWhole: true, []));
    }

    private bool IsContentAfter(int ticks)
    {
        _node.Tick(ticks, () => _node.Hear(_node.Ballot));
        return _node.Role.Election.IsContent;
    }
}

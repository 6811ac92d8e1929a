using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.MultiPaxos;
using Xunit;

namespace Akka.Consensus.Core.Tests.Leader;

/// <summary>A leader answers clients through its learner. If the learner stalls, another node should lead.</summary>
public sealed class MuteLeaderSpec
{
    private static readonly NodeId[] Members = LeaderRoleOfThree.Members;

    private readonly LeaderRoleOfThree _node = new();

    public MuteLeaderSpec()
    {
        _node.Establish();
        Learn(0);
    }

    [Fact(DisplayName = "A leader should stop being content if its learner applies no chosen entry for three election timeouts")]
    public void A_leader_whose_learner_applies_nothing_should_not_be_content()
    {
        Choose(1);
        _node.Tick(29, HeartbeatsOfFollowers);
        Assert.True(IsContent());

        _node.Tick(3, HeartbeatsOfFollowers);
        Assert.False(IsContent());

        Learn(1);
        _node.Tick(1, HeartbeatsOfFollowers);
        Assert.True(IsContent());
    }

    [Fact(DisplayName = "A leader should stop being content if its learner does not answer, even when nothing is chosen")]
    public void A_leader_whose_learner_does_not_answer_should_not_be_content()
    {
        _node.Receive(RoleAddress.Client(LeaderRoleOfThree.Client),
            new LockQuery(LeaderRoleOfThree.Client, 1, null, "", IsLinearizable: false));

        _node.Tick(32, HeartbeatsOfFollowers);

        Assert.False(IsContent());
    }

    [Fact(DisplayName = "A leader whose learner lags but makes progress should keep leading")]
    public void A_leader_whose_learner_gets_on_should_lead_on()
    {
        Choose(9);

        for (var applied = 1; applied <= 8; applied++)
        {
            Learn(applied);
            _node.Tick(20, HeartbeatsOfFollowers);
        }

        Assert.True(IsContent());
    }

    [Fact(DisplayName = "A leader whose learner is stalled should not preempt its successor")]
    public void A_mute_leader_should_not_outbid_its_successor()
    {
        var own = _node.Ballot;
        Choose(1);
        _node.Tick(32, HeartbeatsOfFollowers);
        _node.Hear(own, isContent: false);

        _node.Receive(RoleAddress.Acceptor(Members[1]), new Reject(own, new Ballot(own.Round + 1, Members[1])));
        _node.Tick(2);

        Assert.Equal(own, _node.Ballot);
    }

    private void Choose(int last)
    {
        _node.Ask([.. Enumerable.Range(1, last).Select(i => LeaderRoleOfThree.Request(i))]);
        for (var vote = 0; vote < 2; vote++)
        {
            _node.Accept(Members[0], last);
            _node.Accept(Members[1], last);
        }

        Assert.Equal(new LogIndex(last), _node.Role.Proposer.Committed);
    }

    private void Learn(long upTo) =>
        _node.Receive(RoleAddress.Learner(Members[0]), new Applied(new LogIndex(upTo), IsWhole: upTo == 0, []));

    private void HeartbeatsOfFollowers() => _node.Hear(_node.Ballot);

    private bool IsContent() =>
        _node.Receive(RoleAddress.Proposer(Members[1]), new Heartbeat()).Select(e => e.Message).OfType<HeartbeatReply>().Single().IsContent;
}

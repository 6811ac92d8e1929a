using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Xunit;

namespace Akka.Consensus.Core.Tests.Leader;

/// <summary>A leader gets no votes any more, and a keep-alive arrives.</summary>
public sealed class SessionFallbackSpec
{
    private static readonly NodeId[] Members = LeaderRoleOfThree.Members;

    private readonly LeaderRoleOfThree _node = new();
    private readonly Ballot _established;

    public SessionFallbackSpec()
    {
        _node.Establish();
        _established = _node.Ballot;
        var session = new SessionView(new SessionId(5), LeaderRoleOfThree.Client, TimeSpan.FromSeconds(10));
        _node.Receive(RoleAddress.Learner(Members[0]), new Applied(new LogIndex(5), IsWhole: true, [new WatchedSession(session, default)]));
    }

    private Ballot Later => new(_node.Ballot.Round + 1, Members[1]);

    [Fact]
    public void It_should_be_acknowledged_although_a_later_ballot_is_promised()
    {
        _node.Receive(RoleAddress.Acceptor(Members[1]), new Reject(_node.Ballot, Later));

        Assert.True(IsAcknowledged());
    }

    [Fact]
    public void It_should_not_be_acknowledged_if_a_later_ballot_is_accepted() => Assert.False(IsAcknowledged(accepted: Later));

    [Fact]
    public void It_should_not_be_acknowledged_on_the_word_of_another_journal() => Assert.False(IsAcknowledged(journal: new(7, 0)));

    [Fact]
    public void It_should_not_be_acknowledged_after_a_silence_was_proposed() => Assert.False(IsAcknowledged(afterTicks: 60));

    [Theory]
    [InlineData("bc", true)]
    [InlineData("abd", true)]
    [InlineData("ab", false)]
    [InlineData("bd", false)]
    public void After_a_stop_sign_it_should_need_a_quorum_of_the_former_and_of_the_next_voters(string reporting, bool isAcknowledged)
    {
        HandOverVote();

        var asked = KeepAlive().Where(effect => effect.Message is GetAcceptedBallot).Select(effect => effect.To.Name);
        var answers = reporting.SelectMany(id => Report(new NodeId($"{id}"), _node.Ballot)).ToList();

        Assert.Equal(["a", "b", "c", "d"], asked);
        Assert.Equal(isAcknowledged, answers.Exists(effect => effect.Message is KeepAliveAnswer));
    }

    [Fact]
    public void It_should_not_be_acknowledged_if_a_ballot_of_the_next_configuration_is_accepted()
    {
        HandOverVote();
        KeepAlive();

        Assert.Empty(Report(Members[1], _node.Ballot));
        Assert.Empty(Report(Members[2], new Ballot(1, Members[2], Configuration: 1)));
    }

    [Fact]
    public void A_session_that_the_former_leader_has_not_applied_should_not_be_reported_as_ended()
    {
        HandOverVote();
        KeepAlive(session: 6);

        Assert.Empty(Members.SelectMany(member => Report(member, _node.Ballot)));
    }

    [Fact]
    public void The_former_leader_should_stop_asking_voters_that_never_answer()
    {
        HandOverVote();
        KeepAlive();

        Assert.DoesNotContain(_node.Tick(100), effect => effect.Message is GetAcceptedBallot);
    }

    [Theory]
    [InlineData("bc", 20, Advice.Wait)]
    [InlineData("b", 20, Advice.None)]
    [InlineData("bc", 70, Advice.None)]
    internal void A_stopping_leader_should_wait_longer_while_it_keeps_sessions_alive(string reporting, int ticks, Advice advice)
    {
        var second = TimeSpan.FromSeconds(1);
        var handOver = new VoteHandOver(_node.Role, new Roster(Members[0], new Bootstrap(Members[0], voters: 3, second), second));
        handOver.Begin(_node.Now);
        HandOverVote();

        KeepAlive(afterTicks: ticks);
        foreach (var id in reporting)
            Report(new NodeId($"{id}"), _node.Ballot);
        _node.Tick(20);

        Assert.Equal(advice, handOver.StateAt(_node.Now));
    }

    [Fact]
    public void A_late_report_should_confirm_nothing_after_another_has_named_a_later_ballot()
    {
        Assert.False(IsAcknowledged(accepted: Later));

        _node.Tick(20);
        _node.Receive(RoleAddress.Client(LeaderRoleOfThree.Client), new KeepAlive(LeaderRoleOfThree.Client, new SessionId(5), 2, []));
        _node.Tick();
        var late = new AcceptedBallot(_node.Ballot, Round: 1, _node.Ballot, default);

        Assert.Empty(_node.Receive(RoleAddress.Acceptor(Members[0]), late));
        Assert.Empty(_node.Receive(RoleAddress.Acceptor(Members[2]), late));
    }

    [Fact]
    public void It_should_be_acknowledged_while_votes_arrive_often_but_late()
    {
        _node.Tick(30);
        foreach (var round in Enumerable.Range(1, 3))
        {
            _node.Tick(5);
            foreach (var member in Members)
                _node.Receive(RoleAddress.Acceptor(member), new Accepted(_node.Ballot, LogIndex.Zero, round, default, default));
        }

        Assert.True(IsAcknowledged(afterTicks: 1));
    }

    /// <summary>The stop-sign that gives the leader's vote to d is proposed and chosen.</summary>
    private void HandOverVote()
    {
        var (present, learner) = (Membership.Founded(Members), new Member(new NodeId("d"), MemberRole.Learner, LogIndex.Zero, Journal: 0));
        var planned = present with { Members = [.. present.Members, learner], Target = [.. Members[1..], learner.Id] };
        var next = planned.Seal(new LogIndex(1), firstLeader: Members[1], dropped: MemberRole.Learner);
        _node.Role.Proposer.Propose(new Reconfigure(next, IsStopSign: true));
        _node.Receive(RoleAddress.Acceptor(Members[0]), new VotingStatus(IsAdmitted: true) { Membership = next });
    }

    /// <returns>The effects of the tick after the keep-alive.</returns>
    private List<Effect> KeepAlive(int afterTicks = 20, long session = 5)
    {
        _node.Tick(afterTicks);
        _node.Receive(RoleAddress.Client(LeaderRoleOfThree.Client), new KeepAlive(LeaderRoleOfThree.Client, new SessionId(session), 1, []));
        return _node.Tick();
    }

    private List<Effect> Report(NodeId from, Ballot accepted, JournalMark journal = default) =>
        _node.Receive(RoleAddress.Acceptor(from), new AcceptedBallot(_established, Round: 1, accepted, journal));

    private bool IsAcknowledged(Ballot? accepted = null, JournalMark journal = default, int afterTicks = 20)
    {
        Assert.Contains(KeepAlive(afterTicks), effect => effect.Message is GetAcceptedBallot);
        Assert.Empty(Report(Members[0], _established));
        return Report(Members[1], accepted ?? _established, journal).Exists(effect => effect.Message is KeepAliveAnswer);
    }
}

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

    public SessionFallbackSpec()
    {
        _node.Establish();
        var session = new SessionView(new SessionId(5), LeaderRoleOfThree.Client, TimeSpan.FromSeconds(10));
        _node.Receive(RoleAddress.Learner(Members[0]), new Applied(LogIndex.Zero, IsWhole: true, [new WatchedSession(session, default)]));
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

    [Fact]
    public void It_should_not_be_acknowledged_after_a_stop_sign_was_proposed()
    {
        _node.Role.Proposer.Propose(new Reconfigure(Membership.Founded(Members[1..]), IsStopSign: true));
        _node.Role.Proposer.Resign();

        Assert.False(IsAcknowledged());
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

    private bool IsAcknowledged(Ballot? accepted = null, JournalMark journal = default, int afterTicks = 20)
    {
        _node.Tick(afterTicks);
        _node.Receive(RoleAddress.Client(LeaderRoleOfThree.Client), new KeepAlive(LeaderRoleOfThree.Client, new SessionId(5), 1, []));
        var (ballot, round) = _node.Tick().Select(effect => effect.Message).OfType<GetAcceptedBallot>().First();
        Assert.Empty(_node.Receive(RoleAddress.Acceptor(Members[0]), new AcceptedBallot(ballot, round, ballot, default)));
        return _node.Receive(RoleAddress.Acceptor(Members[1]), new AcceptedBallot(ballot, round, accepted ?? ballot, journal))
            .Exists(effect => effect.Message is KeepAliveAnswer);
    }
}

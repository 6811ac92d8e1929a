using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Tests.Leader;
using Xunit;

namespace Akka.Consensus.Core.Tests.Scenarios;

/// <summary>A paused leader resumes after another has taken over. By its clock, every session expired long ago.</summary>
public sealed class DeposedLeaderSpec
{
    private static readonly NodeId Self = LeaderRoleOfThree.Members[0];
    private static readonly NodeId Other = LeaderRoleOfThree.Members[1];
    private static readonly SessionId Session = new(5);

    private readonly LeaderRoleOfThree _leader = new();

    public DeposedLeaderSpec()
    {
        _leader.Establish();
        var view = new SessionView(Session, LeaderRoleOfThree.Client, TimeSpan.FromSeconds(10));
        _leader.Receive(RoleAddress.Learner(Self), new Applied(LogIndex.Zero, IsWhole: true, [new WatchedSession(view, default)]));
    }

    [Fact(DisplayName = "A deposed leader that resumes should get no session expiry chosen and notify no client")]
    public void A_deposed_leader_should_expire_no_session()
    {
        _leader.StandStill(TimeSpan.FromSeconds(60));
        var proposed = _leader.Tick();
        Assert.Contains(proposed, e => e.Message is Accept { Entries: [ExpireSession] });

        // Its own acceptor was paused with it. The others have promised the new leader's higher ballot.
        var own = _leader.Accept(Self, 1);
        var refused = _leader.Receive(RoleAddress.Acceptor(Other), new Reject(_leader.Ballot, new Ballot(_leader.Ballot.Round + 1, Other)));
        var after = _leader.Tick(20);

        Assert.Equal(LogIndex.Zero, _leader.Role.Proposer.Committed);
        Assert.IsType<Phase.Idle>(_leader.Role.Proposer.Phase);
        Assert.DoesNotContain(proposed.Concat(own).Concat(refused).Concat(after), e => e.To.Role == Role.Client
            || e.Message is Commit { Committed.Value: > 0 });
    }

    [Fact(DisplayName = "A deposed leader that resumes should not acknowledge a keep-alive without a quorum")]
    public void A_deposed_leader_should_acknowledge_no_keep_alive()
    {
        _leader.StandStill(TimeSpan.FromSeconds(60));

        var asked = _leader.Receive(RoleAddress.Client(LeaderRoleOfThree.Client), new KeepAlive(LeaderRoleOfThree.Client, Session, 1, []));
        var own = _leader.Accept(Self, 0);
        Assert.DoesNotContain(asked.Concat(own), e => e.Message is KeepAliveAnswer);

        // The same keep-alive is answered as soon as a second member confirms the leader.
        Assert.Contains(_leader.Accept(Other, 0), e => e.Message is KeepAliveAnswer);
    }
}

using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Tests.Leader;
using Xunit;

namespace Akka.Consensus.Core.Tests.Downing;

/// <summary>Two applications share voters that have an operator secret.</summary>
public sealed class ClusterLockGuardSpec
{
    private const int Target = 1;
    private const int Peer = 2;
    private const int OtherApplication = 3;
    private const int Outsider = 4;

    private static readonly ClientSecret Secret = ClientSecret.Of("the operators' secret");

    private readonly LeaderRoleOfThree _node = new(new GroupSettings { OperatorSecret = new AcceptedSecret(Secret) });
    private readonly LockTable _locks = new(TableLimits.Standard);
    private readonly SessionTable _sessions;
    private LogIndex _index;

    public ClusterLockGuardSpec()
    {
        _sessions = new SessionTable(_locks);
        _node.Establish();
        for (var session = Target; session <= Outsider; session++)
            Apply(new OpenSession(LeaderRoleOfThree.Client, session, TimeSpan.FromSeconds(10)));
        Apply(Take(Target, "member/shop@a:1#1", "Up"));
        _node.Receive(RoleAddress.Learner(LeaderRoleOfThree.Members[0]), new Applied(_index, IsWhole: true, _sessions.Watched()));
        Apply(Take(Peer, "member/shop@b:1#2", "Up"));
        Apply(Take(OtherApplication, "member/bank@c:1#3", "Up"));
    }

    [Theory]
    [InlineData(Outsider, "request-down/shop@a:1#1")]
    [InlineData(Outsider, "request-leave/shop@a:1#1")]
    [InlineData(Peer, "request-down/shop@a:1#1")]
    [InlineData(Outsider, "downed/shop@a:1#1")]
    [InlineData(OtherApplication, "downed/shop@a:1#1")]
    [InlineData(Outsider, "seed/shop@b:1#2/1")]
    [InlineData(Outsider, "link/shop@b:1#2/1")]
    [InlineData(OtherApplication, "quarantine/shop@b:1#2/1")]
    public void A_lock_that_removes_a_member_should_be_refused_to_others(int session, string name)
    {
        Assert.False(IsProposed(Take(session, name)));
        Assert.True(IsRefused());
        Assert.True(IsProposed(Take(session, name), Secret));
    }

    [Theory]
    [InlineData(Peer, "downed/shop@a:1#1")]
    [InlineData(Peer, "seed/shop@b:1#2/1")]
    [InlineData(Peer, "link/shop@b:1#2/1")]
    [InlineData(Peer, "quarantine/shop@b:1#2/1")]
    [InlineData(Outsider, "member/shop@d:1#4")]
    [InlineData(Outsider, "downed/a-lock-of-the-application")]
    public void Members_should_need_no_secret(int session, string name) => Assert.True(IsProposed(Take(session, name)));

    [Theory]
    [InlineData("downed/shop@a:1#1")]
    [InlineData("request-down/shop@a:1#1")]
    public void Each_of_several_locks_should_be_checked(string name) => Assert.False(IsProposed(
        Request(Outsider, new Acquire("x", Waits: true) { Others = [new LockDemand(ClusterLocks.Prefix + name)], Value = "why" })));

    [Fact]
    public void The_report_of_an_exit_should_be_refused_until_the_session_has_ended()
    {
        var report = Take(Outsider, "downed/shop@a:1#1", ClusterLocks.Exited);
        Assert.False(IsProposed(report));
        Assert.True(IsRefused());

        Apply(new CloseSession(LeaderRoleOfThree.Client, new SessionId(Target)) { IsLost = true });

        Assert.True(IsProposed(report));
    }

    [Fact]
    public void A_leader_that_is_behind_should_not_refuse_a_new_member()
    {
        Assert.False(IsProposed(Take(Outsider, "downed/shop@a:1#1")));

        Apply(Take(Outsider, "member/shop@d:1#4", "Up"));

        Assert.False(IsRefused());
    }

    private static SessionRequest Request(int session, Request body) => new(new SessionId(session), Sequence: 1, Acknowledged: 0, body);

    private static SessionRequest Take(int session, string name, string value = "why") =>
        Request(session, new Acquire(ClusterLocks.Prefix + name, Waits: true) { Value = value });

    private void Apply(Command command)
    {
        _sessions.Apply(_node.Now, _index = _index.Next, command, new Effects());
        _node.Receive(RoleAddress.Learner(LeaderRoleOfThree.Members[0]), new Applied(_index, IsWhole: false, _sessions.TakeChanges()));
    }

    private bool IsProposed(Command command, ClientSecret shown = default)
    {
        var before = _node.Role.Requests.Count;
        Assert.DoesNotContain(_node.AskAs(shown, command), effect => effect.Message is NotPermitted);
        return _node.Role.Requests.Count > before;
    }

    private bool IsRefused() =>
        LeaderRoleOfThree.Members.SelectMany(member => _node.Accept(member, upTo: 0)).Any(effect => effect.Message is NotPermitted);
}

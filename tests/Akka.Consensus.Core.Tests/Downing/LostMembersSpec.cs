using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Xunit;

namespace Akka.Consensus.Core.Tests.Downing;

public sealed class LostMembersSpec
{
    private const string Survivor = "shop@10.0.0.1:4053#1";
    private const string Other = "shop@10.0.0.2:4053#2";

    private readonly LostMembers _lost = new("shop");

    public LostMembersSpec() => Observe(LockEventKind.Lost, ClusterLocks.Member(Survivor), ClusterLocks.ValueOf(new NodeId("a")));

    [Fact]
    public void A_member_should_stay_lost_while_others_wait_for_its_lock_or_other_clusters_run()
    {
        Observe(LockEventKind.Granted, ClusterLocks.Member(Survivor), value: null);
        Observe(LockEventKind.Released, ClusterLocks.Member(Survivor), value: null);
        Observe(LockEventKind.Granted, ClusterLocks.Member("shop.staging@10.0.0.3:4053#3"), "Up");
        Observe(LockEventKind.Granted, ClusterLocks.Downed(Other), "It is unreachable.");

        Assert.Equal([(Survivor, "a")], _lost.All.Select(member => (member.Key, member.Value.Node?.Value)));
    }

    [Theory]
    [InlineData(LockEventKind.Granted, ClusterLocks.DownedPrefix + Survivor)]
    [InlineData(LockEventKind.Granted, ClusterLocks.MemberPrefix + Other)]
    [InlineData(LockEventKind.Released, ClusterLocks.MemberPrefix + Other)]
    public void A_member_should_not_be_awaited_once_a_cluster_has_gone_on_without_it(LockEventKind kind, string name)
    {
        Observe(kind, name, "Up");

        Assert.Empty(_lost.All);
    }

    [Fact]
    public void A_member_should_stay_lost_when_another_survivor_takes_its_lock_again()
    {
        Observe(LockEventKind.Lost, ClusterLocks.Member(Other), "Up");
        Observe(LockEventKind.Granted, ClusterLocks.Member(Other), "Up");

        Assert.Equal([Survivor], _lost.All.Keys);
    }

    [Fact]
    public void A_member_that_has_taken_its_lock_again_should_be_reported_once()
    {
        Observe(LockEventKind.Granted, ClusterLocks.Member(Survivor), ClusterLocks.ValueOf(new NodeId("a")));

        Assert.Equal([(Survivor, "a")], _lost.TakeGranted().Select(member => (member.Key, member.Value.Node?.Value)));
        Assert.Empty(_lost.TakeGranted());
    }

    [Theory]
    [InlineData(LockEventKind.Granted, ClusterLocks.DownedPrefix)]
    [InlineData(LockEventKind.Lost, ClusterLocks.MemberPrefix)]
    [InlineData(LockEventKind.Released, ClusterLocks.MemberPrefix)]
    [InlineData(LockEventKind.Revoked, ClusterLocks.MemberPrefix)]
    public void A_grant_should_not_be_reported_after_its_end(LockEventKind kind, string prefix)
    {
        Observe(LockEventKind.Granted, ClusterLocks.Member(Survivor), "Up");
        Observe(LockEventKind.Granted, ClusterLocks.Member(Other), "Up");
        Observe(kind, prefix + Other, "Up");

        Assert.Equal([Survivor], _lost.TakeGranted().Keys);
    }

    private void Observe(LockEventKind kind, string name, string? value) =>
        _lost.Observe(new LockEvent(LogIndex.Zero, kind, name, Owner: default, Token: default, value));
}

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

    private void Observe(LockEventKind kind, string name, string? value) =>
        _lost.Observe(new LockEvent(LogIndex.Zero, kind, name, Owner: default, Token: default, value));
}

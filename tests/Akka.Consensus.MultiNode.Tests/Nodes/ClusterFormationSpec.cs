using Akka.Consensus.Clustering.Joining;
using Akka.Consensus.Locks;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Nodes;

/// <summary>When a leader may form an Akka cluster: never while a voter may already be in one.</summary>
[Trait("Tier", "gate")]
public sealed class ClusterFormationSpec
{
    [Theory(DisplayName = "A cluster should form at once if no voter is in one, after a wait if a minority is silent, and otherwise never")]
    [InlineData("a b c", "a b c", 0, true)]
    [InlineData("a b c", "a b", 60, false)]
    [InlineData("a b", "a b", 1, false)]
    [InlineData("a b", "a b", 60, true)]
    [InlineData("a", "a", 60, false)]
    public void A_cluster_should_be_formed_when_no_voter_can_be_in_one(string heard, string outside, int seconds, bool may)
    {
        string[] all = ["a", "b", "c"];
        var status = new GroupStatus("default", "a", "1.a", "a",
            [.. all.Select(id => new MemberStatus(id, null, heard.Split(' ').Contains(id), IsMember: false, "follower"))]);

        Assert.Equal(may, ClusterFormation.MayForm(status, outside.Split(' ').ToHashSet(), TimeSpan.FromSeconds(seconds)));
    }

    [Theory(DisplayName = "A response without a member should show that a voter or this node is outside, but not that another learner is")]
    [InlineData("voter", false, true)]
    [InlineData("self", false, true)]
    [InlineData("learner", false, false)]
    [InlineData("voter", true, false)]
    public void Only_a_node_that_reports_on_itself_should_count_as_outside(string responder, bool hasMember, bool isOutside)
    {
        var status = new GroupStatus("default", "voter", "1.voter", responder,
            [new MemberStatus("voter", null, Reachable: true, hasMember, "leader")]);

        Assert.Equal(isOutside ? [responder] : [], ClusterFormation.OutsideOf([status], "self"));
    }

    [Fact(DisplayName = "A voter that has missed the restart of the majority should vote, be named in a warning, and join at its restart")]
    [Trait("Tier", "long")]
    public async Task A_voter_in_the_former_cluster_should_be_named()
    {
        const string Warning = "is in another Akka cluster";
        string[] majority = ["node-1", "node-2"];
        await using var cluster = await RealCluster.StartNodesAsync();
        await cluster.UntilWholeAsync();

        Tool.Signal(cluster.ProcessOf("node-3"), "STOP");
        await Task.WhenAll(majority.Select(node => cluster.KillAsync(node)));
        foreach (var node in majority)
            cluster.Restart(node);
        await Task.WhenAll(majority.Select(cluster.UntilJoinedAsync));
        Assert.DoesNotContain(Warning, cluster.LogOf("node-1"), StringComparison.Ordinal);
        Tool.Signal(cluster.ProcessOf("node-3"), "CONT");

        await cluster.UntilLoggedAsync("node-1", $"node-3 {Warning}");
        await cluster.EachVoterVotesAsync();
        await cluster.StopAsync("node-3");
        await cluster.HealAsync();
        Assert.DoesNotContain(Warning, cluster.LogOf("node-3"), StringComparison.Ordinal);
    }
}

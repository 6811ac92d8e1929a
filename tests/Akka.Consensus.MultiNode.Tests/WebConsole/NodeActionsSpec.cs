using System.Net;
using Akka.Consensus.Inspection;
using Akka.Consensus.TestKit;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.WebConsole;

/// <summary>What the console and the CLI show and offer while nodes are drained, stopped and restarted.</summary>
[Trait("Tier", "gate")]
public sealed class NodeActionsSpec
{
    [Fact]
    public async Task A_drained_follower_should_be_marked_and_offer_nothing_that_would_fail()
    {
        await using var cluster = await ConsensusTestCluster.StartAsync(new());
        await cluster.EachVoterVotesAsync();
        var leader = cluster[await cluster.LeaderAsync()];
        var followers = cluster.Roles.Where(role => role != leader.Role).Select(role => IdOf(cluster[role])).ToList();
        await using var site = await ConsoleSite.StartAsync(leader);
        var drain = await ActionAsync(leader, "drain", followers[0]);
        await site.UntilShownAsync(drain, "You can then stop it. Without it, the group cannot tolerate another failure.");

        Assert.Contains("is drained, and can be stopped safely", (await site.ConfirmAsync(drain)).Text, StringComparison.Ordinal);

        var page = await site.UntilShownAsync("", ">drained<", $"{followers[0]} is drained", $"node={Uri.EscapeDataString(followers[1])}");
        Assert.DoesNotContain($"node={Uri.EscapeDataString(followers[0])}", page.Text, StringComparison.Ordinal);
        var json = await site.JsonAsync("?");
        foreach (var members in new[] { json["members"]!, json["summary"]!["status"]!["members"]! })
            Assert.Equal([followers[0]], members.AsArray().Where(m => (bool)m!["isDrained"]!).Select(m => (string)m!["id"]!));
        foreach (var command in (string[][])[["cluster", "show"], ["members"]])
        {
            Assert.Matches($"{followers[0]} .* drained", (await RunAsync(leader, command)).Output);
            Assert.Single((await RunAsync(leader, [.. command, "--json"])).Output.Split("\"drained\":true").Skip(1));
        }

        await AssertRefusedAsync(site, await ActionAsync(leader, "transfer", followers[0]), "is drained, so it cannot become the leader");
        Assert.Contains("is drained, so", (await RunAsync(leader, "leader", "transfer", followers[0])).Error, StringComparison.Ordinal);
        await AssertRefusedAsync(site, await ActionAsync(leader, "drain", followers[1]), $"restart {followers[0]}");
        Assert.Contains($"restart {followers[0]}", (await RunAsync(leader, "node", "drain", followers[1])).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task While_a_voter_is_down_a_drain_should_be_refused_before_it_is_confirmed()
    {
        await using var cluster = await ConsensusTestCluster.StartAsync(new());
        var leader = cluster[await cluster.LeaderAsync()];
        var followers = cluster.Roles.Where(role => role != leader.Role).Select(role => cluster[role]).ToList();
        var lost = IdOf(followers[0]);
        await using var site = await ConsoleSite.StartAsync(leader);

        await cluster.Conductor.ExitAsync(followers[0].Role);

        await UntilAsync(async () => (await ConsensusMembers.Get(leader.System).ListAsync()).Members.Any(m => !m.Answers));
        await AssertRefusedAsync(site, await ActionAsync(leader, "drain", IdOf(followers[1])), $"First start or restart {lost}");
    }

    [Fact]
    public async Task Under_a_restarted_leader_the_oldest_waiter_should_rank_first()
    {
        await using var cluster = await ConsensusTestCluster.StartAsync(new());
        var first = cluster[await cluster.LeaderAsync()];
        var restarted = cluster.Roles.First(role => role != first.Role);
        await ContendAsync(first, "z-old");
        await cluster.EachVoterVotesAsync();
        await cluster.Conductor.ExitAsync(restarted);
        await cluster.Conductor.RestartAsync(restarted);
        await cluster.EachVoterVotesAsync();
        await ConsensusMembers.Get(first.System).TransferLeadershipAsync(IdOf(cluster[restarted]));
        await ContendAsync(first, "a-new");
        await using var site = await ConsoleSite.StartAsync(first);

        var blockers = (await site.JsonAsync("graph?"))["blockers"]!.AsArray();

        Assert.Equal([("z-old", true), ("a-new", false)], blockers.Select(b => ((string)b!["name"]!, (bool)b["isWaitedPartial"]!)));
        await site.UntilShownAsync("", """data-column="Time waited">at least """, """data-column="Held for">at least """);
        await site.UntilShownAsync("lock?name=z-old", """data-column="Waits for">at least """);
        Assert.Matches(@"^z-old +\d+ +>\S+ +1 +>", (await new ConsensusCommands(first.Locks).RunAsync("blockers"))[1]);
    }

    private static async Task ContendAsync(TestNode node, string name)
    {
        await node.Locks.Get(name).AcquireAsync(Patience);
        _ = node.Locks.Get(name).AcquireAsync();
        await UntilAsync(async () => (await node.Locks.DescribeAsync(name)).Waiting == 1);
    }

    private static async Task AssertRefusedAsync(ConsoleSite site, string route, string reason)
    {
        var page = await site.GetAsync(route);
        Assert.Contains(reason, page.Text, StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.Conflict, page.Status);
    }

    private static string IdOf(TestNode node) => Consensus.Get(node.System).Settings.NodeId.Value;

    private static async Task<string> ActionAsync(TestNode at, string action, string node) =>
        $"{action}?node={Uri.EscapeDataString(node)}&ballot={Uri.EscapeDataString((await at.Locks.GetStatusAsync()).Ballot!)}";

    private static Task<Ended> RunAsync(TestNode contact, params string[] arguments)
    {
        var address = Cluster.Cluster.Get(contact.System).SelfAddress;
        return Tool.RunAsync(arguments, contacts: $"{address.Host}:{address.Port}", timeout: "2m");
    }
}

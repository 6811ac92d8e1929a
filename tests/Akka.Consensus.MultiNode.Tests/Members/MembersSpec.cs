using Akka.Consensus.Cli;
using Akka.Consensus.Core.Configuration;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>Membership changes on real processes.</summary>
[Trait("Tier", "long")]
public sealed class MembersSpec
{
    [Fact]
    public async Task A_lost_disk_should_be_healed_as_the_log_advises_while_the_group_serves()
    {
        await using var cluster = await RealCluster.StartNodesAsync((_, _) => Operating.LongTimeouts, spares: 1);
        var load = await LockLoad.StartAsync(cluster);
        await cluster.DoAsync("decide colour red");
        await cluster.KillAsync("node-2");
        foreach (var file in Directory.GetFiles(cluster.FolderOf("node-2")).Where(f => Path.GetExtension(f) != ".conf"))
            File.Delete(file);
        cluster.Restart("node-2");
        await cluster.UntilLoggedAsync("node-2", "members replace node-2 --with");
        await cluster.StartSpareAsync();

        var said = await cluster.DoAsync("members replace node-2 --with node-4");
        await cluster.KillAsync("node-1");

        Assert.Contains("1 of 3 voters", said, StringComparison.Ordinal);
        await load.JudgeAsync(cluster);
        Assert.Equal("red", await cluster.DoAsync($"decide colour blue --contact {cluster.ContactOf("node-4")}"));
        await cluster.DoAsync("members replace node-2 --with node-4");
        Assert.Equal(1, (await cluster.Members.ListAsync()).Configuration);
        await cluster.EachVoterVotesAsync(lost: "node-2");
    }

    [Fact]
    public async Task Five_voters_should_shrink_to_three_and_grow_again_until_no_founder_is_left()
    {
        await using var cluster = await RealCluster.StartNodesAsync((_, _) => Operating.LongTimeouts, nodes: 5, spares: 2);
        var load = await LockLoad.StartAsync(cluster);
        await cluster.DoAsync("decide colour red");
        await cluster.DoAsync("leader transfer node-1");

        await cluster.DoAsync("members remove node-1 node-2");
        await cluster.UntilLoggedAsync("node-1", "was removed from the group");
        await Task.WhenAll(cluster.StopAsync("node-1"), cluster.StopAsync("node-2"));
        await cluster.DoAsync($"members add {await cluster.StartSpareAsync()} {await cluster.StartSpareAsync()}");
        Assert.Equal(5, (await cluster.Members.ListAsync()).Members.Count(m => m.Role == MemberRole.Voter));
        await cluster.DoAsync("members remove node-3 node-4 node-5");
        await load.JudgeAsync(cluster);
        cluster.AssertNoRoleFailed();

        await cluster.LeaveAloneAsync();
        await cluster.KillAllAsync();
        cluster.Restart("node-6");
        await cluster.RestartElsewhereAsync("node-7");
        Assert.Equal("red", await cluster.DoAsync("decide colour blue"));
        await UntilAsync(async () => (await cluster.Locks.GetStatusAsync(Patience)).Members.All(m => m.IsMember));
        await cluster.EachVoterVotesAsync(lost: [.. cluster.Nodes.Take(5)]);
    }

    [Fact]
    public async Task A_learner_should_answer_reads_and_take_the_place_of_a_silent_voter()
    {
        await using var cluster = await RealCluster.StartNodesAsync(
            (_, _) => $"{Operating.LongTimeouts}, akka.consensus.auto-replace-after = 15s", spares: 1);
        await cluster.DoAsync($"members add {await cluster.StartSpareAsync()} --learner");
        var token = await cluster.GrantAsync("near");
        await cluster.UntilToldAsync("node-4", "near", events => events.Any(e => e.Token.Value == token));
        using var patience = new CancellationTokenSource(Patience);
        await using var changes = cluster.Members.WatchAsync(patience.Token).GetAsyncEnumerator();
        await changes.MoveNextAsync();
        Assert.Equal(MemberRole.Learner, changes.Current.Members[3].Role);
        var health = await cluster.DoAsync($"health --contact {cluster.ContactOf("node-4")}");
        Assert.StartsWith("node-4 learns", health, StringComparison.Ordinal);

        await cluster.KillAsync("node-3");
        while (changes.Current.Removed.Count == 0)
            await changes.MoveNextAsync();

        Assert.Equal(["node-1", "node-2", "node-4"], changes.Current.Members.Where(m => m.Role == MemberRole.Voter).Select(m => m.Id));
        await cluster.EachVoterVotesAsync(lost: "node-3");
    }

    [Fact]
    public async Task Without_a_group_key_a_voter_should_be_replaced_at_its_own_address()
    {
        await using var cluster = await RealCluster.StartNodesAsync(
            (_, _) => $"{Operating.LongTimeouts}, akka.consensus.group-key = \"\"", spares: 1);
        await cluster.KillAsync("node-2");
        var node = await cluster.StartSpareAsync(insteadOf: "node-2");

        await cluster.DoAsync($"members replace node-2 --with {node}");
        await cluster.KillAsync("node-1");

        await cluster.GrantAsync("needs the new voter");
        await cluster.EachVoterVotesAsync(lost: "node-2");
    }

    [Fact]
    public async Task Up_should_grow_the_group_of_its_folder()
    {
        await using var cluster = await RealCluster.StartAsync(nodes: 1, spares: 2);
        await cluster.RefuseAsync("members add node-2", "--join");
        await cluster.InterruptAsync();
        string[] voters = ["node-1", cluster.NewNode(), cluster.NewNode()];

        await cluster.UpAsync();

        Assert.Equal(voters, (await cluster.Members.ListAsync()).Members.Where(m => m.Role == MemberRole.Voter).Select(m => m.Id));
    }

    [Fact]
    public async Task A_wrong_request_should_be_refused_in_one_line_and_change_nothing()
    {
        await using var cluster = await RealCluster.StartNodesAsync((_, _) => Operating.LongTimeouts, spares: 1);
        await cluster.DoAsync($"members add {await cluster.StartSpareAsync()} --learner");
        await cluster.DoAsync("members remove node-4");
        await cluster.DoAsync("members remove node-1 --dry-run");

        await cluster.RefuseAsync("members add node-4", "reused");
        await cluster.RefuseAsync("members add nobody", "node nobody");
        await cluster.RefuseAsync("members remove nobody", "not a member");
        await cluster.RefuseAsync("members remove node-1 node-2 node-3", "at least one voter");
        await cluster.RefuseAsync("members remove node-1 --dryrun", "--dryrun", ExitCodes.Usage);
        await cluster.RefuseAsync("members replace node-1 --with node-1", "needs a new id", ExitCodes.Usage);
        await cluster.RefuseAsync("leader transfer nobody", "not a voter");
        await cluster.RefuseAsync("node drain nobody", "not a member");
        await cluster.KillAsync("node-3");
        await cluster.UntilMembersAsync(group => !group.Members[2].Answers);
        await cluster.RefuseAsync("members remove node-1", "would lose its quorum");
        await cluster.RefuseAsync($"node drain {await cluster.LeaderAsync()}", "start or add others first");
        Assert.Equal(0, (await cluster.Members.ListAsync()).Configuration);
        await cluster.KillAsync("node-2");
        Operating.AssertRefused(await Tool.RunAsync(["members", "remove", "node-3"], contacts: cluster.Contacts), "quorum",
            ExitCodes.Unavailable);
        await cluster.EachVoterVotesAsync(lost: "node-4");
    }

    [Fact]
    public async Task Without_the_operator_secret_a_client_should_only_see_the_members()
    {
        await using var cluster = await RealCluster.StartNodesAsync(
            (_, _) => "akka.consensus.operator-secret = open-sesame-12345", nodes: 1);

        Assert.Contains("\"voter\"", await cluster.DoAsync("members --json"), StringComparison.Ordinal);
        foreach (var command in new[] { "members add node-2", "leader transfer node-1", "node drain node-1", "backup file" })
            await cluster.RefuseAsync(command, "AKKA_CONSENSUS_OPERATOR_SECRET");
        var permitted = await Tool.EndAsync(Tool.Start("env", [
            "AKKA_CONSENSUS_OPERATOR_SECRET=open-sesame-12345", "AKKA_CONSENSUS_TIMEOUT=2m",
            Tool.Executable, "backup", "file", "--json"], cluster.Folder, cluster.Contacts));
        Assert.True(permitted.ExitCode == 0, $"{permitted}");
        Assert.Matches(
            """^\{"file":"file","index":\d+,"epoch":0,"stateBytes":\d+,"registers":0,"voters":\["node-1"\],"omittedMaps":\[\]\}\s*$""",
            permitted.Output);
    }
}

using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Cli;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Nodes;

/// <summary>Voters that restart while Akka's membership cannot admit them.</summary>
[Trait("Tier", "gate")]
public sealed partial class DeadMemberSpec(HealedCluster healed) : HealedSpec(healed)
{
    [Fact(DisplayName = "A voter that restarts while another is dead should serve clients that have it as their only contact")]
    public async Task A_voter_that_comes_back_while_another_is_dead_should_serve()
    {
        var cluster = await WholeAsync();
        await cluster.KillAsync("node-2");
        await cluster.KillAsync("node-3");
        cluster.Restart("node-3");

        var locked = await Tool.RunAsync(["lock", "x", "--wait", "2m", "--", "true"], cluster.Folder, cluster.ContactOf("node-3"));

        Assert.True(locked.ExitCode == 0, $"{locked}");
        await cluster.UntilSeenAsync("node-2", m => !m.Reachable);
        await cluster.UntilSeenAsync("node-3", m => m is { Reachable: true, IsMember: false });
        await UntilAsync(async () => Regex.IsMatch(
            (await cluster.RunAsync("cluster", "show")).Output, "node-2.* unreachable.*\n.*node-3.* joining"));
    }

    [Fact(DisplayName = "A voter that restarts on another port should rejoin with its new address")]
    public async Task A_voter_that_comes_back_at_another_port_should_be_let_in()
    {
        var cluster = await WholeAsync();
        await cluster.KillAsync("node-3");

        await cluster.RestartElsewhereAsync("node-3");

        await cluster.UntilSeenAsync("node-3", m => m is { Reachable: true, IsMember: true } && m.Address == cluster.ContactOf("node-3"));
    }

    [Fact(DisplayName = "A client that tails events should continue after all nodes move, if it knows one of the new addresses")]
    [Trait("Tier", "long")]
    public async Task A_client_should_go_on_when_all_nodes_have_moved()
    {
        await using var cluster = await RealCluster.StartAsync();
        var (old, port) = (cluster.Contacts.Split(','), FreePorts.Take(3));
        var moved = old.Select((contact, i) =>
            contact.Replace($":{Address.Parse(contact).Port}", $":{port + i}", StringComparison.Ordinal)).ToList();
        using var tail = Tool.Start(["tail", "--name", "moved", "--contact", old[0], "--contact", moved[2]], cluster.Folder,
            timeout: "30s");
        Assert.Contains("following", await tail.StandardError.ReadLineAsync().WaitAsync(Patience), StringComparison.Ordinal);

        await cluster.KillAllAsync();
        foreach (var node in cluster.Nodes)
        {
            var file = Path.Combine(cluster.Folder, node, "node.conf");
            var text = await File.ReadAllTextAsync(file);
            for (var i = 0; i < old.Length; i++)
                text = text.Replace(old[i], moved[i], StringComparison.Ordinal);
            await File.WriteAllTextAsync(file, OwnPort().Replace(text, $"tcp.port = {port + cluster.Nodes.ToList().IndexOf(node)}"));
            cluster.Restart(node);
        }

        var locked = await Tool.RunAsync(["lock", "moved", "--wait", "5m", "--", "true"], cluster.Folder, string.Join(',', moved));

        Assert.True(locked.ExitCode == 0, $"{locked}");
        while (await tail.StandardOutput.ReadLineAsync().WaitAsync(Patience) is { } line
            && !line.Contains("granted", StringComparison.Ordinal))
        {
            // skip the table header
        }

        Assert.False(tail.HasExited);
        tail.Kill();
        await using var client = ClusterConnection.Open(new Access([.. moved.Select(Address.Parse)], Config.Empty));
        await Voting.EachVoterVotesAsync(client.System);
    }

    [GeneratedRegex(@"tcp\.port = \d+")]
    private static partial Regex OwnPort();
}

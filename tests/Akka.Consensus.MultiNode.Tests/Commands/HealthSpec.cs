using System.Text.Json;
using Akka.Consensus.Cli;
using Akka.Consensus.MultiNode.Tests.Journal;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Commands;

/// <summary><c>akka-consensus health</c>, as used by a container health check. For a lost journal, see <see cref="AmnesiaSpec"/>.</summary>
[Trait("Tier", "gate")]
public sealed class HealthSpec(HealedCluster healed) : HealedSpec(healed)
{
    [Fact(DisplayName = "A node should be healthy while it reaches a quorum, and unhealthy when it is alone or down")]
    [Trait("Tier", "long")]
    public async Task A_node_should_be_healthy_while_it_reaches_a_quorum()
    {
        var cluster = await WholeAsync();
        foreach (var node in cluster.Nodes)
        {
            var healthy = await PatientHealthOfAsync(cluster, node);
            Assert.True(healthy.ExitCode == 0, healthy.ToString());
            var line = Assert.Single(healthy.Output.Trim().Split('\n'));
            Assert.StartsWith($"{node} votes and reaches a quorum", line, StringComparison.Ordinal);
        }

        await UntilAllSayAsync(cluster, "1 more failure");

        await cluster.KillAsync("node-2");
        await cluster.GrantAsync("led-again");
        await UntilAllSayAsync(cluster, "cannot tolerate");
        var gone = await HealthOfAsync(cluster, "node-2");
        var left = await PatientHealthOfAsync(cluster, "node-1");
        var all = await Tool.RunAsync(["health", "--json"], contacts: cluster.Contacts, timeout: "12s");

        AssertUnhealthy(gone, cluster.ContactOf("node-2"), "No voter");
        Assert.True(left.ExitCode == 0, left.ToString());
        Assert.Equal(75, all.ExitCode);
        var found = JsonElement.Parse(all.Output);
        Assert.False(found.GetProperty("healthy").GetBoolean());
        Assert.Equal(0, found.GetProperty("toleratedFailures").GetInt32());
        var nodes = found.GetProperty("nodes").EnumerateArray().ToList();
        Assert.Equal([true, false, true], nodes.Select(n => n.GetProperty("healthy").GetBoolean()));
        Assert.Contains(cluster.ContactOf("node-2"), nodes[1].GetProperty("reason").GetString(), StringComparison.Ordinal);

        await cluster.KillAsync("node-3");

        var alone = await HealthOfAsync(cluster, "node-1");
        AssertUnhealthy(alone, "node-1", "node-1, node-2, node-3, it reaches only node-1");
        Assert.DoesNotContain("tolerate", alone.ToString(), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "The first node of a new group should be unhealthy with exit code 1, and log which nodes it waits for")]
    public async Task The_first_node_of_a_new_group_should_be_unhealthy()
    {
        var folder = Directory.CreateTempSubdirectory("akka-consensus-test-").FullName;
        var port = FreePorts.Take(1);
        var config = Path.Combine(folder, "first.conf");
        await File.WriteAllTextAsync(config, $$"""
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
            akka.cluster.seed-nodes = ["akka.tcp://consensus@127.0.0.1:{{port}}"]
            akka.consensus.members = [node-1, node-2, node-3]
            """);
        await using (var node = LoggedProcess.StartNode("node-1", Path.Combine(folder, "node-1"), config))
        {
            await node.SaidAsync("waiting for: node-2, node-3");

            var health = await Tool.RunAsync(["health"], folder, $"akka.tcp://consensus@127.0.0.1:{port}", timeout: "12s");

            Assert.True(health.ExitCode == 1, health.ToString());
            Assert.Contains("node-1", Assert.Single(health.Error.Trim().Split('\n')), StringComparison.Ordinal);
            Assert.Contains("not admitted", health.Error, StringComparison.Ordinal);
        }

        Directory.Delete(folder, recursive: true);
    }

    [Fact(DisplayName = "The help should explain the exit codes")]
    public async Task The_help_should_say_what_the_exit_codes_mean()
    {
        var help = await Tool.RunAsync(["health", "--help"]);

        Assert.Equal(0, help.ExitCode);
        Assert.Contains("Exit codes: 0 healthy; 1 ", help.Output, StringComparison.Ordinal);
    }

    private static async Task UntilAllSayAsync(RealCluster cluster, string tolerance)
    {
        foreach (var command in new[] { "cluster show", "members", $"health --contact {cluster.ContactOf("node-1")}" })
            await UntilAsync(async () => (await cluster.RunAsync(command.Split(' '))).Output.Contains(tolerance, StringComparison.Ordinal));
    }

    private static Task<Ended> HealthOfAsync(RealCluster cluster, string node) =>
        cluster.RunAsync("health", "--contact", cluster.ContactOf(node));

    // For a node that should be healthy. The long timeout allows for a slow start; the command exits as soon as the node is healthy.
    private static Task<Ended> PatientHealthOfAsync(RealCluster cluster, string node) => Tool.EndAsync(Tool.Start("env",
        [$"{ClusterQuery.TimeoutVariable}=2m", Tool.Executable, "health", "--contact", cluster.ContactOf(node)], cluster.Folder));

    private static void AssertUnhealthy(Ended ended, string who, string why)
    {
        Assert.True(ended.ExitCode == 75, ended.ToString());
        var line = Assert.Single(ended.Error.Trim().Split('\n'));
        Assert.Contains(who, line, StringComparison.Ordinal);
        Assert.Contains(why, line, StringComparison.Ordinal);
        Assert.Empty(ended.Output);
    }
}

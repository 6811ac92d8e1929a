using System.Diagnostics;
using Akka.Consensus.Cli;
using Akka.Consensus.MultiNode.Tests.Journal;
using Akka.Consensus.Serialization;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Nodes;

/// <summary>Nodes that are misconfigured or disrupted. For damaged journals, see <see cref="JournalIntegritySpec"/>.</summary>
[Trait("Tier", "gate")]
public sealed class NodeSpec(HealedCluster healed) : HealedSpec(healed)
{
    [Fact(DisplayName = "A second process on a node's folder should be refused in one line, and the first should keep running")]
    public async Task A_second_process_should_be_refused()
    {
        var cluster = await WholeAsync();
        var first = cluster.ProcessOf("node-1");

        var second = await Tool.RunAsync(["node", "--id", "node-1", "--data", cluster.FolderOf("node-1")]);

        AssertRefused(second, $"{first}");
        Assert.Equal(first, cluster.ProcessOf("node-1"));
        await cluster.UntilSeenAsync("node-1", m => m.Reachable);
    }

    [Fact(DisplayName = "Another node's journal should be refused and left unchanged")]
    public async Task Another_nodes_journal_should_be_refused()
    {
        var cluster = await WholeAsync();
        await cluster.KillAsync("node-1");

        var other = await Tool.RunAsync(["node", "--id", "node-3", "--data", cluster.FolderOf("node-1")]);
        AssertRefused(other, "node-1");

        // Without node-2, a grant needs the vote of node-1.
        cluster.Restart("node-1");
        await cluster.KillAsync("node-2");
        await cluster.GrantAsync("x");
    }

    [Theory(DisplayName = "An error in a configuration file should be reported with the name of its key, before the node starts")]
    [InlineData("akka.consensus.election-time = 2s", "election-time")]
    [InlineData("akka.consensus.members = [a, b, c]", "members")]
    [InlineData("akka.remote.dot-netty.tcp.hostname = 0.0.0.0", "akka.consensus.allow-plaintext = on")]
    public async Task A_mistake_in_a_configuration_file_should_be_refused(string text, string word)
    {
        var folder = Directory.CreateTempSubdirectory("akka-consensus-test-").FullName;
        var file = Path.Combine(folder, "broken.conf");
        File.WriteAllText(file, text);

        var refused = await Tool.RunAsync(["node", "--id", "node-1", "--data", Path.Combine(folder, "data"), "--config", file]);

        AssertRefused(refused, word);
        Assert.False(Directory.Exists(Path.Combine(folder, "data")), "the node had begun to start");
        Directory.Delete(folder, recursive: true);
    }

    [Fact(DisplayName = "Nodes and clients should refuse JSON messages, which could name any type")]
    public void Nodes_and_clients_should_refuse_JSON()
    {
        foreach (var shipped in new[] { HoconFiles.Node(), HoconFiles.Client() })
            Assert.Equal(typeof(RefusingSerializer), Type.GetType(shipped.GetString("akka.actor.serializers.json")));
    }

    [Fact(DisplayName = "Nodes and clients should use the library's timeouts for silent connections")]
    public void Nodes_and_clients_should_give_up_a_silent_connection()
    {
        foreach (var shipped in new[] { HoconFiles.Node(), HoconFiles.Client() })
            Assert.Equal(Remoting(SilentConnections.Config), Remoting(shipped));

        static (TimeSpan, TimeSpan, TimeSpan) Remoting(Akka.Configuration.Config config) => (
            config.GetTimeSpan("akka.remote.transport-failure-detector.heartbeat-interval"),
            config.GetTimeSpan("akka.remote.transport-failure-detector.acceptable-heartbeat-pause"),
            config.GetTimeSpan("akka.remote.dot-netty.tcp.connection-timeout"));
    }

    [Fact(DisplayName = "up should keep waiting for nodes that are slow to elect a leader")]
    [Trait("Tier", "long")]
    public async Task Nodes_that_take_long_should_be_waited_for()
    {
        var folder = Directory.CreateTempSubdirectory("akka-consensus-test-").FullName;
        var (cluster, aside) = (new LocalCluster(Path.Combine(folder, "up"), 2, FreePorts.Take(2)), Path.Combine(folder, "aside"));
        cluster.Write();
        Directory.Move(cluster.Nodes[1].Folder, aside); // up does not start this founder, so nobody can lead yet
        await using (var up = LoggedProcess.Start(Tool.Executable, "up", "--data", cluster.Folder, $"--base-port={cluster.Nodes[0].Port}"))
        {
            await up.SaidAsync("Still waiting");
            await using var late = LoggedProcess.StartNode("node-2", aside);
            await up.SaidAsync("ready");

            up.Signal("TERM");
            Assert.Equal(0, await up.EndAsync());
        }

        Directory.Delete(folder, recursive: true);
    }

    [Fact(DisplayName = "Ctrl+C should stop up and all its nodes, with exit code 0 and nothing left running")]
    public async Task Ctrl_C_should_end_up_and_all_its_nodes()
    {
        await using var cluster = await RealCluster.StartAsync(nodes: 2);
        var nodes = cluster.Nodes.Select(n => Process.GetProcessById(cluster.ProcessOf(n))).ToList();

        Assert.Equal(0, await cluster.InterruptAsync());

        Assert.All(nodes, n => Assert.True(n.HasExited));
        Assert.Empty(Directory.EnumerateFiles(cluster.Folder, "node.pid", SearchOption.AllDirectories));
    }

    [Fact(DisplayName = "Any two of three nodes should keep granting locks")]
    public async Task Two_nodes_of_three_should_be_enough()
    {
        var cluster = await WholeAsync();
        foreach (var node in cluster.Nodes)
        {
            await cluster.KillAsync(node);
            await cluster.GrantAsync("two");
            cluster.Restart(node);
        }
    }

    private static void AssertRefused(Ended ended, string word)
    {
        Assert.NotEqual(0, ended.ExitCode);
        Assert.Contains(word, ended.Error, StringComparison.Ordinal);
        Assert.Single(ended.Error.Trim().Split('\n'));
    }
}

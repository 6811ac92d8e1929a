using System.Globalization;
using System.Net;
using Akka.Consensus.Cli;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>Copied folders, lost folders, foreign groups, stale seed nodes, and groups that are restored twice.</summary>
[Trait("Tier", "long")]
public sealed class WhoIsWhoSpec
{
    [Fact]
    public async Task A_client_should_ignore_a_group_that_is_founded_again_with_the_same_ids()
    {
        await using var cluster = await RealCluster.StartNodesAsync(nodes: 1);
        await cluster.Locks.Get("job").AcquireAsync(Patience);
        await using var waiter = LoggedProcess.Start(Tool.Executable, "lock", "job", "--wait", "5m", "--contact", cluster.Contacts,
            "--", "echo", "it ran");
        await UntilAsync(async () => (await cluster.Locks.DescribeAsync("job", Patience)).Waiting == 1);

        await cluster.KillAllAsync();
        Wipe(cluster.FolderOf("node-1"));
        cluster.Restart("node-1");

        await waiter.SaidAsync("ANOTHER GROUP: node-1");
        await cluster.DoAsync("lock job -- true");
        Assert.DoesNotContain("it ran", waiter.Lines);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_copy_of_a_folder_should_be_refused_and_the_original_stay(bool leads)
    {
        await using var cluster = await RealCluster.StartNodesAsync((_, _) => Operating.LongTimeouts);
        var leader = await cluster.LeaderAsync();
        var (node, copy) = (cluster.Nodes.First(n => n == leader == leads), cluster.FolderOf("copy"));
        var original = cluster.ProcessOf(node);
        Tool.Signal(original, "STOP");
        await Tool.EndAsync(Tool.Start("cp", ["-a", cluster.FolderOf(node), copy]));
        Tool.Signal(original, "CONT");
        var load = await LockLoad.StartAsync(cluster);

        await using var clone = LoggedProcess.Start(Tool.Executable, "node", "--id", node, "--data", copy,
            "--listen", $"127.0.0.1:{FreePorts.Take(1)}");

        Assert.Equal(ExitCodes.Failure, await clone.EndAsync());
        Assert.Contains($"{node} is already running at {cluster.ContactOf(node)}", clone.Lines[^1], StringComparison.Ordinal);
        await load.JudgeAsync(cluster);
        await cluster.EachVoterVotesAsync();
        Assert.Equal(original, cluster.ProcessOf(node));
    }

    [Fact]
    public async Task A_later_restore_should_give_higher_tokens_and_tail_should_follow_it()
    {
        await using var cluster = await RealCluster.StartNodesAsync(nodes: 1);
        await cluster.DoAsync("backup monday");
        for (var i = 0; i < 20; i++)
            await cluster.GrantAsync("before");
        await using var tail = LoggedProcess.Start("env", Tool.LongTimeout, Tool.Executable, "tail", "--contact", cluster.Contacts);
        await tail.SaidAsync("following");
        await cluster.KillAllAsync();

        var first = await RestoreAndGrantAsync("first", grants: 5, () => tail.SaidAsync("afterwards"));
        var second = await RestoreAndGrantAsync("second", grants: 1, () => Task.CompletedTask);

        Assert.True(second > first, $"{second} after {first}");
        await tail.SaidAsync("in epoch 1");

        async Task<long> RestoreAndGrantAsync(string id, int grants, Func<Task> then)
        {
            var config = Path.Combine(cluster.FolderOf("node-1"), NodeSettings.ConfigFileName);
            await cluster.DoAsync($"restore monday --force --id {id} --data {id} --config {config}");
            await using var node = LoggedProcess.Start(Tool.Executable, "node", "--id", id, "--join", "--data", cluster.FolderOf(id),
                "--config", config);
            var token = "";
            for (var i = 0; i < grants; i++)
                token = await cluster.DoAsync("lock afterwards -- printenv AKKA_CONSENSUS_TOKEN");
            await then();
            return long.Parse(token, CultureInfo.InvariantCulture);
        }
    }

    [Fact]
    public async Task A_majority_should_find_itself_when_no_seed_node_is_left()
    {
        await using var cluster = await RealCluster.StartNodesAsync((_, _) => Operating.LongTimeouts, spares: 2);
        foreach (var old in new[] { "node-1", "node-2" })
            await cluster.DoAsync($"members replace {old} --with {await cluster.StartSpareAsync()}");
        string[] later = ["node-4", "node-5"];
        await UntilAsync(() => later.All(n => File.ReadAllText(Path.Combine(cluster.FolderOf(n), "peers")).Split('\n').Length == 3));
        await cluster.KillAllAsync();

        foreach (var node in later)
        {
            await File.AppendAllTextAsync(Path.Combine(cluster.FolderOf(node), NodeSettings.ConfigFileName),
                $"\nakka.cluster.seed-nodes = [\"{cluster.ContactOf("node-1")}\"]");
        }

        await cluster.EachVoterVotesAsync("node-1", "node-2", "node-3");
    }

    [Fact]
    public async Task Nodes_with_names_should_heal_a_lost_folder_and_take_back_a_removed_node()
    {
        var (folder, port) = (Directory.CreateTempSubdirectory("akka-consensus-test-").FullName, FreePorts.Take(6));
        var (peers, config) = (string.Join(',', Enumerable.Range(port, 3).Select(p => $"localhost:{p}")), Path.Combine(folder, "all.conf"));
        await File.WriteAllTextAsync(config, "akka.consensus.group = shop");
        using var http = new HttpClient(new HttpClientHandler { UseProxy = false });
        var pods = Enumerable.Range(0, 3).Select(Start).ToArray();
        try
        {
            var before = await GrantWhenAllVoteAsync();
            await pods[1].DisposeAsync();
            Directory.Delete(Path.Combine(folder, "pod-1"), recursive: true);
            pods[1] = Start(1);
            await UntilReadyAsync(1);
            Assert.Equal(0, (await Tool.RunAsync(["members", "remove", "pod-2"], contacts: peers, timeout: "2m")).ExitCode);
            Assert.Equal(ExitCodes.Failure, await pods[2].EndAsync());
            await pods[2].DisposeAsync();
            pods[2] = Start(2);

            Assert.True(await GrantWhenAllVoteAsync() > before);
            Assert.Contains("akka_consensus_leader{", await http.GetStringAsync(new Uri($"http://127.0.0.1:{port + 3}/metrics")),
                StringComparison.Ordinal);
        }
        finally
        {
            foreach (var pod in pods)
                await pod.DisposeAsync();
            Directory.Delete(folder, recursive: true);
        }

        LoggedProcess Start(int pod) => LoggedProcess.Start(Tool.Executable, "node", "--name", $"pod-{pod}", "--peers", peers, "--config",
            config, "--listen", $"127.0.0.1:{port + pod}", "--http", $"{port + 3 + pod}", "--data", Path.Combine(folder, $"pod-{pod}"),
            "--bootstrap-nodes", "pod-0,pod-1,pod-2");

        async Task UntilReadyAsync(int pod)
        {
            await pods[pod].SaidAsync("runs, process");
            await UntilAsync(async () =>
            {
                using var answer = await http.GetAsync(new Uri($"http://127.0.0.1:{port + 3 + pod}/readyz"));
                return answer.StatusCode == HttpStatusCode.OK
                    && (await answer.Content.ReadAsStringAsync()).Contains("1 more failure", StringComparison.Ordinal);
            }, () => $"{pods[pod]}");
        }

        async Task<long> GrantWhenAllVoteAsync()
        {
            await Task.WhenAll(Enumerable.Range(0, 3).Select(UntilReadyAsync));
            var ended = await Tool.RunAsync(["lock", "x", "--", "printenv", "AKKA_CONSENSUS_TOKEN"], contacts: peers, timeout: "2m");
            return long.Parse(ended.Output, CultureInfo.InvariantCulture);
        }
    }

    private static void Wipe(string folder)
    {
        foreach (var file in Directory.GetFiles(folder).Where(file => Path.GetExtension(file) != ".conf"))
            File.Delete(file);
    }
}

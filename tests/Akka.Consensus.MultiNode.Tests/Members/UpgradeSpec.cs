using Akka.Consensus.Cli;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>A rolling upgrade from the commit in <c>previous-version.txt</c>, which this test builds.</summary>
[Trait("Campaign", "yes")]
[Trait("History", "needed")]
[Collection(Alone.Name)]
public sealed class UpgradeSpec : IDisposable
{
    // Small intervals, so that snapshots and checkpoints are written and exchanged between the versions.
    private const string Settings = "akka.consensus { election-timeout = 2s, snapshot-interval = 20, log-tail = 5, trim-interval = 10 }";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akka-consensus-previous-");

    [Fact]
    public async Task A_group_should_be_upgraded_node_by_node_without_losing_a_lock()
    {
        var previous = await BuildPreviousAsync();
        await using var cluster = await RealCluster.StartNodesAsync((_, _) => Settings, program: previous);
        var load = await LockLoad.StartAsync(cluster);
        await cluster.DoAsync("decide colour red");

        // Until the last node is upgraded, any node can be rolled back.
        await RestartAsync("node-1", Tool.Executable);
        await RestartAsync("node-1", previous);
        await RestartAsync("node-1", Tool.Executable);
        await RestartAsync("node-2", Tool.Executable);
        await RestartAsync("node-3", previous);
        Assert.Contains("Level: 1", await cluster.DoAsync("cluster show"), StringComparison.Ordinal);
        await RestartAsync("node-3", Tool.Executable);
        await cluster.UntilLevelIsRaisedAsync();
        var token = await cluster.GrantAsync("after");
        await cluster.UntilToldAsync("node-3", "after", events => events.Any(e => e.Token.Value == token));

        await cluster.DoAsync("leader transfer node-3");
        await cluster.DoAsync("node drain node-3");
        Assert.NotEqual("node-3", (await cluster.Members.ListAsync()).Leader);
        await cluster.StopAsync("node-3");
        cluster.Program = previous;
        Assert.Equal(ExitCodes.Failure, await cluster.Restart("node-3").EndAsync());
        Assert.Contains("version", cluster.LogOf("node-3").Trim().Split('\n')[^1], StringComparison.Ordinal);
        cluster.Program = Tool.Executable;
        await cluster.HealAsync();

        await load.JudgeAsync(cluster);
        Assert.Equal("red", await cluster.DoAsync("decide colour blue"));

        async Task RestartAsync(string node, string program)
        {
            await cluster.StopAsync(node);
            await load.GoesOnAsync();
            cluster.Program = program;
            await cluster.HealAsync();
            await load.GoesOnAsync();
        }
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private async Task<string> BuildPreviousAsync()
    {
        const string Script = """
            git -C "$0" archive "$(cat "$0/tests/Akka.Consensus.MultiNode.Tests/previous-version.txt")" | tar -x &&
            dotnet build src/Akka.Consensus.Cli -c Release -p:RunAnalyzers=false -p:NuGetAudit=false --disable-build-servers
            """;
        var built = await Tool.EndAsync(Tool.Start("sh", ["-c", Script, Repository.Root], _folder.FullName));
        Assert.True(built.ExitCode == 0, $"this test needs a clone with its history: {built}");
        return Path.Combine(_folder.FullName, "src", "Akka.Consensus.Cli", "bin", "Release", "net10.0", "akka-consensus");
    }
}

using System.Globalization;
using Akka.Configuration;
using Akka.Consensus.Cli;
using Akka.Consensus.Cli.Lab.Demo.Transfer;
using Akka.Consensus.Core.Members;
using Akka.Consensus.MultiNode.Tests.Transactions;
using Akka.Consensus.Transactions.Runtime;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>Upgrades of groups whose voters keep their journals on disks.</summary>
[Collection(Alone.Name)]
[Trait("Tier", "long")]
public sealed class UpgradeSpec
{
    [Fact]
    public async Task A_group_should_go_from_the_last_release_to_this_version_without_losing_a_lock()
    {
        var release = await Releases.BuildCliAsync();
        await using var cluster = await RealCluster.StartNodesAsync((_, _) => Upgrading.Settings, program: release);
        var load = await LockLoad.StartAsync(cluster);
        await cluster.DoAsync("decide colour red");

        // Until the last node is upgraded, any node can go back. Each version leads the other, and each version's tool asks both.
        (string, string)[] steps =
            [("node-1", Tool.Executable), ("node-2", Tool.Executable), ("node-1", release), ("node-3", Tool.Executable)];
        foreach (var (node, program) in steps)
        {
            await cluster.RollAsync(load, node, program);
            Assert.True(File.Exists(Path.Combine(cluster.FolderOf(node), "journal.dat")));
            await RunReleasedAsync(cluster, release, "health");
            await cluster.DoAsync($"leader transfer {node}");
            await cluster.EachVoterVotesAsync();
            Assert.Contains($"Level: {Versions.Sixth}", await cluster.DoAsync("cluster show"), StringComparison.Ordinal);
        }

        await cluster.RollAsync(load, "node-1", Tool.Executable);
        await cluster.UntilLevelIsRaisedAsync();
        var token = await cluster.GrantAsync("after");
        await cluster.UntilToldAsync("node-1", "after", events => events.Any(e => e.Token.Value == token));
        foreach (var command in new[] { "health", "members", "cluster show", "lock old -- true", "decide size large" })
            await RunReleasedAsync(cluster, release, command);

        // From now on, the release refuses the data, and leaves it intact.
        await cluster.StopAsync("node-1");
        cluster.Program = release;
        Assert.Equal(ExitCodes.Failure, await cluster.Restart("node-1").EndAsync());
        Assert.Contains($"The group uses format {Versions.Current}", cluster.LogOf("node-1"), StringComparison.Ordinal);
        cluster.Program = Tool.Executable;
        await cluster.HealAsync();
        await cluster.EachVoterVotesAsync();
        await load.JudgeAsync(cluster);
        Assert.Equal("red", await cluster.DoAsync("decide colour blue"));
    }

    [Fact]
    public async Task A_group_that_is_two_formats_behind_should_be_upgraded_after_a_full_stop()
    {
        var release = await Releases.BuildCliAsync(Releases.OfFormat2);
        await using var cluster = await RealCluster.LaunchNodesAsync((_, _) => Upgrading.Settings, program: release);
        await UntilAsync(async () => (await Tool.EndAsync(Tool.Start(release, ["health"], contacts: cluster.Contacts))).ExitCode == 0);
        await RunReleasedAsync(cluster, release, "decide colour red");
        var token = await RunReleasedAsync(cluster, release, "lock before -- printenv AKKA_CONSENSUS_TOKEN");
        var before = long.Parse(token, CultureInfo.InvariantCulture);

        // An operator who tries a rolling upgrade is told what to do, and has lost nothing.
        await cluster.StopAsync("node-3");
        cluster.Program = Tool.Executable;
        cluster.Restart("node-3");
        await cluster.UntilLoggedAsync("node-3", Versions.PeerTooOld);
        foreach (var node in cluster.Nodes)
            await cluster.StopAsync(node);

        await cluster.HealAsync();
        await cluster.UntilLevelIsRaisedAsync();

        Assert.InRange(await cluster.GrantAsync("after"), before + 1, long.MaxValue);
        Assert.Equal("red", await cluster.DoAsync("decide colour blue"));
        await cluster.EachVoterVotesAsync();
    }

    [Fact]
    public async Task Transactions_should_be_applied_once_during_a_rolling_upgrade_from_the_last_release()
    {
        var release = await Releases.BuildCliAsync();
        await using var cluster = await RealCluster.StartNodesAsync(command: BankNodeCommand.Name, program: release);
        using var member = await cluster.JoinAsync(Config.Empty);
        await using var load = new TransferLoad(member, cluster);
        await load.GoesOnAsync();

        // The nodes of both versions receive this report during the whole upgrade.
        const string Problem = "An account cannot recover.";
        ParticipantProblems.Of(member).Report(Problem, degrades: true);

        // One node goes back, so that the release reads what this version has stored.
        var now = Tool.Executable;
        foreach (var (node, program) in new[] { ("node-1", now), ("node-2", now), ("node-1", release), ("node-3", now), ("node-1", now) })
        {
            await cluster.StopAsync(node);
            cluster.Program = program;
            await cluster.HealAsync();
            await load.GoesOnAsync();
        }

        // Transactions are in flight while the format rises, and then while each node recovers its journals of both formats.
        await cluster.UntilLevelIsRaisedAsync();
        foreach (var node in cluster.Nodes)
        {
            await load.GoesOnAsync();
            await cluster.StopAsync(node);
            await cluster.HealAsync();
        }

        await load.GoesOnAsync();
        await load.JudgeAsync();
        await cluster.EachVoterVotesAsync();
        foreach (var (command, code) in new[] { ("status", ExitCodes.Failure), ("status --json", ExitCodes.Failure), ("health", 0) })
        {
            await UntilAsync(async () => await Tool.EndAsync(Tool.Start(now, command.Split(' '), contacts: cluster.Contacts)) is var ended
                && ended.ExitCode == code && $"{ended}".Contains(Problem, StringComparison.Ordinal));
        }

        await RunReleasedAsync(cluster, release, "health");
    }

    /// <returns>The standard output.</returns>
    private static async Task<string> RunReleasedAsync(RealCluster cluster, string release, string command)
    {
        var ended = await Tool.EndAsync(Tool.Start("env", [Tool.LongTimeout, release, .. command.Split(' ')], contacts: cluster.Contacts));
        Assert.True(ended.ExitCode == 0, $"{command}: {ended}");
        return ended.Output;
    }
}

using System.Text.RegularExpressions;
using Akka.Consensus.Cli;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.StateMachines;

/// <summary>A command that ends the process of every voter.</summary>
[Trait("Tier", "long")]
public sealed partial class StackOverflowSpec
{
    [Fact(DisplayName = "The next start should name the command, the one after should serve locks, and skipping it should need no code")]
    public async Task A_command_that_overflows_the_stack_should_be_named_and_skipped()
    {
        await using var cluster = await RealCluster.StartNodesAsync(
            (_, _) => $"akka.consensus.state-machines.tree = \"{typeof(Tree).AssemblyQualifiedName}\"",
            program: Path.ChangeExtension(typeof(Tree).Assembly.Location, null));
        await using var client = ClusterConnection.Open(cluster.Access);
        var tree = ReplicatedStateMachines.Get(client.System).Get<(int, int), int>("tree");
        await UntilAsync(async () => (await cluster.Locks.GetStatusAsync(Patience)).StateMachines.Count(m => m.VersionInEffect > 0) == 3);
        Assert.Equal(1, await tree.ApplyAsync((1, 2), Patience));

        // A voter can vouch for its earlier processes only after its enrollment.
        var session = ((ReplicatedLocks)ReplicatedLocks.Get(client.System)).Client;
        await UntilAsync(async () => (await session.StatusAsync(Patience, default)).Machines.Count(m => m.NewInstance == 0) == 3);

        // As a supervisor does, until each has given the command up. A slow overflow is reported as stalled before that.
        var fatal = tree.ApplyAsync((2, 1), TimeSpan.FromSeconds(3));
        await UntilAsync(() =>
        {
            foreach (var node in cluster.Nodes.Where(node => FolderProcesses.On(cluster.FolderOf(node)).Count == 0))
                cluster.Restart(node);
            return cluster.Nodes.All(node => cluster.LogOf(node).Contains("crashed the process twice", StringComparison.Ordinal));
        }, () => string.Join('\n', cluster.Nodes.Select(cluster.LogOf)));
        await Assert.ThrowsAsync<OutcomeUnknownException>(() => fatal);
        await cluster.EachVoterVotesAsync();

        var skipped = await cluster.RunAsync("state-machines", "skip", "tree", Named().Match(cluster.LogOf("node-1")).Groups[1].Value);

        Assert.True(skipped.ExitCode == 0, $"{skipped}");
        Assert.Equal(2, await tree.QueryAsync((0, 1), timeout: Patience));
    }

    [GeneratedRegex(@"state machine 'tree' was applying the command at log index (\d+)")]
    private static partial Regex Named();
}

using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Commands;

/// <summary>The main use case: scripts that share a lock while nodes are killed.</summary>
[Collection(Alone.Name)]
public sealed class ShellLoopsSpec
{
    [Fact(DisplayName = "Eight loops should lose no increment and get increasing tokens while leaders stop and all nodes are killed")]
    [Trait("Tier", "long")]
    public async Task Eight_loops_should_lose_nothing_while_nodes_are_killed()
    {
        await using var cluster = await RealCluster.StartNodesAsync((_, _) => Operating.LongTimeouts);
        var counting = new Counting(cluster, turns: 10);
        counting.Start();

        // The leader is stopped gracefully and hands over to its successor.
        await counting.ReachAsync(counting.All / 4);
        var stopped = await cluster.LeaderAsync();
        await cluster.StopAsync(stopped);
        await UntilAsync(async () => await cluster.LeaderAsync() != stopped);
        await UntilAsync(() => Logs().Contains($"transfer from {stopped}", StringComparison.Ordinal), Logs);
        cluster.Restart(stopped);

        // The successor is killed and restarted.
        await counting.ReachAsync(counting.All / 2);
        var killed = await cluster.LeaderAsync();
        await cluster.KillAsync(killed);
        cluster.Restart(killed);

        // All nodes are killed at once, and up is run again.
        await counting.ReachAsync(counting.All * 3 / 4);
        await cluster.KillAllAsync();
        await cluster.UpAsync();

        await counting.JudgeAsync();
        await cluster.EachVoterVotesAsync();

        string Logs() => string.Join('\n', cluster.Nodes.Select(cluster.LogOf));
    }
}

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>What the rolling upgrades of nodes with data directories have in common.</summary>
internal static class Upgrading
{
    /// <summary>Small intervals, so that snapshots and checkpoints are written and exchanged between the versions.</summary>
    public const string Settings = "akka.consensus { election-timeout = 2s, snapshot-interval = 20, log-tail = 5, trim-interval = 10 }";

    /// <summary>Restarts a node with the given program. The load must go on without the node, and with it.</summary>
    public static async Task RollAsync(this RealCluster cluster, LockLoad load, string node, string program)
    {
        await cluster.StopAsync(node);
        await load.GoesOnAsync();
        cluster.Program = program;
        cluster.Restart(node);
        await cluster.UntilWholeAsync();
        await load.GoesOnAsync();
    }
}

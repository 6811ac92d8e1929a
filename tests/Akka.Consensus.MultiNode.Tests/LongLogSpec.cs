using System.Diagnostics;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests;

/// <summary>A log that grows and grows: what a node keeps of it does not. The bounds hold for any number of commands.</summary>
[Collection(Alone.Name)]
public sealed class LongLogSpec
{
    private const long Megabyte = 1024 * 1024;

    // Of work, that is; how long it takes depends on what else the machine does.
    private static readonly TimeSpan MaxRestart = TimeSpan.FromSeconds(5);

    private static readonly string[] Voters = ["node-1", "node-2"];

    [Fact(DisplayName = "A hundred thousand commands should leave small journals and small processes that start again at once, and who "
        + "missed them should catch up by a snapshot")]
    [Trait("Campaign", "yes")]
    public Task A_hundred_thousand_commands_should_leave_little_behind() => LeaveLittleAsync(100_000);

    [Fact(DisplayName = "A million commands, a day's work on a large system, should leave no more")]
    [Trait("Campaign", "yes")]
    public Task A_million_commands_should_leave_little_behind() => LeaveLittleAsync(1_000_000);

    private static async Task LeaveLittleAsync(int commands)
    {
        await using var cluster = await RealCluster.StartNodesAsync();
        await cluster.KillAsync("node-3");

        var load = await cluster.RunAsync("bench", "locks", "--clients", "256", "--pairs", $"{commands / 2}");
        Assert.True(load.ExitCode == 0 && load.Output.Contains("0 errors", StringComparison.Ordinal), load.ToString());

        foreach (var node in Voters)
        {
            var folder = new DirectoryInfo(cluster.FolderOf(node));
            Assert.InRange(folder.EnumerateFiles("*.db*").Sum(f => f.Length), 1, 200 * Megabyte);
            Assert.InRange(ResidentBytes(cluster.ProcessOf(node)), 1, 400 * Megabyte);
        }

        // One of the two that have it all starts again: nothing is granted without its vote.
        await cluster.KillAsync("node-2");
        var restarted = cluster.Restart("node-2");
        await cluster.GrantAsync("x");
        Assert.InRange(restarted.ProcessorTime, TimeSpan.Zero, MaxRestart);

        // The one that was down serves: it is one of the two that are left, so nothing is granted without its vote.
        cluster.Restart("node-3");
        await cluster.KillAsync("node-2");
        var served = await cluster.GrantAsync("x");
        Assert.InRange(served, commands, long.MaxValue);

        // And it leads, when the last of the two that had everything is gone.
        await cluster.KillAsync("node-1");
        cluster.Restart("node-2");
        Assert.InRange(await cluster.GrantAsync("x"), served + 1, long.MaxValue);
    }

    private static long ResidentBytes(int process)
    {
        using var running = Process.GetProcessById(process);
        return running.WorkingSet64;
    }
}

using System.Diagnostics;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Journal;

/// <summary>A node's disk and memory use stay bounded while the log grows. The bounds hold for any number of commands.</summary>
[Collection(Alone.Name)]
[Trait("Tier", "long")]
public sealed class LongLogSpec
{
    private const long Megabyte = 1024 * 1024;

    // CPU time, because elapsed time depends on the load of the machine.
    private static readonly TimeSpan MaxRestart = TimeSpan.FromSeconds(5);

    private static readonly string[] Voters = ["node-1", "node-2"];

    [Fact(DisplayName = "100,000 commands should leave small files, low memory use and fast restarts, and a lagging node should catch up")]
    public Task A_hundred_thousand_commands_should_leave_little_behind() => LeaveLittleAsync(100_000);

    [Fact(DisplayName = "A million commands, a day's load on a large system, should stay within the same bounds")]
    public Task A_million_commands_should_leave_little_behind() => LeaveLittleAsync(1_000_000);

    private static async Task LeaveLittleAsync(int commands)
    {
        await using var cluster = await RealCluster.StartNodesAsync();
        await cluster.KillAsync("node-3");

        var load = await Tool.EndAsync(cluster.Start("bench", "locks", "--clients", "256", "--pairs", $"{commands / 2}"), Tool.LongWork);
        Assert.True(load.ExitCode == 0 && load.Output.Contains("0 errors", StringComparison.Ordinal), load.ToString());

        foreach (var node in Voters)
        {
            var files = new DirectoryInfo(cluster.FolderOf(node)).GetFiles();
            Assert.Contains(files, f => f.Name == "journal.dat");
            Assert.InRange(files.Sum(f => f.Length), 1, 200 * Megabyte);
            Assert.InRange(ResidentBytes(cluster.ProcessOf(node)), 1, 400 * Megabyte);
        }

        // Restart one of the two up-to-date nodes. A grant needs its vote.
        await cluster.KillAsync("node-2");
        var restarted = cluster.Restart("node-2");
        await cluster.GrantAsync("x");
        Assert.InRange(restarted.ProcessorTime, TimeSpan.Zero, MaxRestart);

        // The node that was down has caught up: it is one of the two running nodes, so a grant needs its vote.
        cluster.Restart("node-3");
        await cluster.KillAsync("node-2");
        var served = await cluster.GrantAsync("x");
        Assert.InRange(served, commands, long.MaxValue);

        // It still serves when node-1, the only node that was never down, is gone.
        await cluster.KillAsync("node-1");
        cluster.Restart("node-2");
        Assert.InRange(await cluster.GrantAsync("x"), served + 1, long.MaxValue);
        await cluster.EachVoterVotesAsync();
    }

    private static long ResidentBytes(int process)
    {
        using var running = Process.GetProcessById(process);
        return running.WorkingSet64;
    }
}

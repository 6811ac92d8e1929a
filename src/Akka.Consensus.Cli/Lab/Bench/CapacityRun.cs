using System.Diagnostics;

namespace Akka.Consensus.Cli.Lab.Bench;

/// <summary>
/// Holds a very large number of locks on real nodes, and measures the cost: memory, files, a restart, and further acquires.
/// </summary>
internal sealed class CapacityRun(LocalCluster cluster, int count, int sessions, LineWriter progress)
{
    private const int Clients = 64;
    private static readonly TimeSpan Measured = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan RestartPatience = TimeSpan.FromMinutes(5);

    /// <summary>The many sessions must survive the restart, and cost this process little.</summary>
    public static readonly ClientTimes Times = new(SessionTtl: TimeSpan.FromMinutes(10), KeepAlive: TimeSpan.FromSeconds(20),
        Tick: TimeSpan.FromSeconds(1));

    public async Task<CapacityJson> RunAsync(CancellationToken stop)
    {
        cluster.Write();
        await using var processes = new NodeProcesses(cluster);
        var nodes = processes.StartAll().ToList();
        await using var measuring = ClusterConnection.Open(Access.To(cluster));
        await Leaders.WaitAsync(measuring.Locks, stop);
        await Leaders.WaitForMembersAsync(measuring.Locks, stop);
        await MeasureAsync(measuring.Locks, stop); // warm-up: the code is still being compiled
        Say("measuring the empty table");
        var empty = await MeasureAsync(measuring.Locks, stop);
        var memoryBefore = nodes.Select(StateOf).Max();

        await using var crowd = ClusterConnection.Open(Access.To(cluster), Times);
        var fill = Stopwatch.StartNew();
        await new CapacityFill(crowd.OpenSessions(sessions), count, progress).RunAsync(stop);
        fill.Stop();
        Say("measuring with all of them held");
        var full = await MeasureAsync(measuring.Locks, stop);
        var memoryAfter = nodes.Select(StateOf).Max();
        var snapshot = cluster.Nodes.Select(n => SnapshotOf(n)).Max();

        Say("killing all nodes, and starting them again");
        var restart = await RestartAsync(processes, measuring.Locks, stop);
        return new CapacityJson(count, sessions, empty, full, fill.Elapsed.TotalSeconds, memoryBefore, memoryAfter,
            (memoryAfter - memoryBefore) / count,
            snapshot, restart.TotalSeconds, TableBench.Measure(count, sessions));
    }

    private static Task<BenchJson> MeasureAsync(IReplicatedLocks locks, CancellationToken stop) =>
        PairBench.MeasureAsync(locks, Clients, BenchExtent.Of(Measured), hot: false, stop);

    /// <summary>Kills all nodes at once. The measured time ends when a linearizable read finds the last of the locks held.</summary>
    private async Task<TimeSpan> RestartAsync(NodeProcesses processes, IReplicatedLocks locks, CancellationToken stop)
    {
        var killed = processes.Running;
        foreach (var process in killed)
            process.Kill();
        await Task.WhenAll(killed.Select(process => process.Ended));
        var clock = Stopwatch.StartNew();
        foreach (var node in cluster.Nodes)
            processes.Start(node);
        var last = CapacityFill.NameOf(count - 1);
        var held = await locks.ListAsync(last, timeout: RestartPatience, cancellationToken: stop);
        return held.Count == 1
            ? clock.Elapsed : throw new CliException($"'{last}' is not held any more after the restart. The nodes' logs are in "
                + $"{cluster.Folder}.");
    }

    private void Say(string what) => progress.Line(what);

    private static long StateOf(NodeProcess node)
    {
        using var process = Process.GetProcessById(node.Pid);
        return process.WorkingSet64;
    }

    private static long SnapshotOf(LocalNode node) =>
        new DirectoryInfo(node.Folder).EnumerateFiles("snapshots.db*").Sum(file => file.Length);
}

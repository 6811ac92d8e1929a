using System.Diagnostics;
using Akka.Consensus.Files;

namespace Akka.Consensus.Cli.Lab.Demo;

/// <summary>One run: starts the nodes and the workers, kills the leader twice, stops everything, and judges the result.</summary>
internal sealed class DemoRun(LocalCluster cluster, int workers, TimeSpan duration)
{
    private const int Kills = 2;
    private static readonly string[] LockNames = ["red", "green", "blue"];
    private static readonly Duration StartPatience = Duration.Seconds(30);

    // With the default settings, a lost leader is replaced within 3 s. A busy machine gets some more time.
    private static readonly TimeSpan GapLimit = TimeSpan.FromSeconds(5);

    private readonly DemoBoard _board = new(cluster.Nodes, LockNames);

    /// <summary>The folder of the workers' files.</summary>
    public string FilesFolder { get; } = Path.Combine(cluster.Folder, "shared");

    /// <summary>How long the workers have worked: longer than planned, if a killed node was slow to return.</summary>
    public TimeSpan Worked { get; private set; }

    /// <inheritdoc cref="LeaderKiller.Failure"/>
    public string? Failure { get; private set; }

    public async Task<Verdict> RunAsync(IDemoView view, CancellationToken stop)
    {
        cluster.Write();
        PrivateAccess.CreateFolder(FilesFolder);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var shown = Task.Run(() => view.ShowAsync(_board, over.Token), CancellationToken.None);
        try
        {
            var kills = await RunNodesAsync(stop);
            return Judge(kills);
        }
        finally
        {
            await over.CancelAsync();
            await shown;
        }
    }

    private async Task<int> RunNodesAsync(CancellationToken stop)
    {
        await using var processes = new NodeProcesses(cluster);
        foreach (var process in processes.StartAll())
        {
            _board.NodeIs(process.Node.Id, "up", process.Pid);
            _board.Say($"{process.Node}, process {process.Pid}");
        }

        await using var connection = ClusterConnection.Open(Access.To(cluster));
        await WaitForFirstLeaderAsync(connection.Locks, stop);
        var killer = new LeaderKiller(processes, connection.Locks, _board);
        await WorkAsync(connection.Locks, killer, stop);
        _board.Say("time is up: the workers have stopped, the nodes are being stopped");
        Failure = killer.Failure;
        return killer.Kills;
    }

    private async Task WaitForFirstLeaderAsync(IReplicatedLocks locks, CancellationToken stop)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(stop);
        patience.CancelAfter(StartPatience.Length);
        try
        {
            var status = await Leaders.WaitAsync(locks, patience.Token);
            await Leaders.WaitForMembersAsync(locks, patience.Token);
            _board.Leads(status.Leader);
            _board.Say($"{status.Leader} leads with ballot {status.Ballot}");
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw new CliException($"No leader was elected within {StartPatience}. The nodes' logs are in {cluster.Folder}.");
        }
    }

    private async Task WorkAsync(IReplicatedLocks locks, LeaderKiller killer, CancellationToken stop)
    {
        var clock = Stopwatch.StartNew();
        var files = LockNames.ToDictionary(name => name, name => new SharedFile(PathOf(name), clock));
        try
        {
            using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
            var work = Enumerable.Range(1, workers)
                .Select(n => new DemoWorker($"worker-{n}", locks, files, _board))
                .Select(worker => Task.Run(() => worker.RunAsync(end.Token), CancellationToken.None));
            _board.Say($"{workers} workers take turns on {LockNames.Length} locks");
            await Task.WhenAll([.. work, KillLeadersAsync(killer, clock, end)]);
            stop.ThrowIfCancellationRequested();
        }
        finally
        {
            foreach (var file in files.Values)
                file.Dispose();
        }
    }

    /// <summary>Ends the work a third of the planned time after the last kill, or later, when its node is back.</summary>
    private async Task KillLeadersAsync(LeaderKiller killer, Stopwatch clock, CancellationTokenSource end)
    {
        var interval = duration / (Kills + 1);
        try
        {
            await Task.Delay(interval, end.Token);
            for (var kill = 0; kill < Kills; kill++)
                await Task.WhenAll(killer.KillAsync(end.Token), Task.Delay(interval, end.Token));
        }
        finally
        {
            Worked = clock.Elapsed;
            await end.CancelAsync();
        }
    }

    private Verdict Judge(int kills)
    {
        var judge = new Judge();
        foreach (var name in LockNames)
            judge.Read(File.ReadLines(PathOf(name)));

        // Two of three nodes grant locks as well as three, so the workers' files do not show a missing node.
        var verdict = judge.Decide(new DemoPlan(Worked, workers, Kills, kills, GapLimit));
        return Failure is null ? verdict : new Verdict([.. verdict.Figures, new Figure("nodes that did not return", 1, "0", Right: false)]);
    }

    private string PathOf(string name) => Path.Combine(FilesFolder, name + ".txt");
}

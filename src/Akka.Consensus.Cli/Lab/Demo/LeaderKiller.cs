using System.Diagnostics;
using System.Globalization;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Cli.Lab.Demo;

/// <summary>Kills the leader's process, restarts the node a little later, and waits until it votes again.</summary>
internal sealed class LeaderKiller(NodeProcesses processes, IReplicatedLocks locks, DemoBoard board)
{
    private static readonly TimeSpan Down = TimeSpan.FromSeconds(2);

    /// <summary>The number of leaders that were killed.</summary>
    public int Kills { get; private set; }

    /// <summary>Why a killed node has not returned; null if all have. The quorum then needs the others, so none is killed.</summary>
    public string? Failure { get; private set; }

    public async Task KillAsync(CancellationToken stop)
    {
        if (Failure is not null || await FindLeaderAsync(stop) is not { } status)
            return;
        if (processes.Find(status.Leader!) is not { } leader)
        {
            board.Say($"{status.Leader} is reported as the leader, but is not running");
            return;
        }

        leader.Kill();
        Kills++;
        var sinceKill = Stopwatch.StartNew();
        board.NodeIs(leader.Node.Id, "killed", leader.Pid);
        board.Leads(null);
        board.Say($"{leader.Node.Id}, the leader, process {leader.Pid}, killed with SIGKILL");
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var takeover = SayWhoTakesOverAsync(status, sinceKill, over.Token);
        try
        {
            // Until another node leads, the status may still describe the killed process.
            await Comeback.WaitAsync(await RestartAsync(leader.Node, stop), locks, takeover.WaitAsync, board.Say, stop);
        }
        catch (CliException absent)
        {
            Failure = absent.Message;
            board.Say(Failure);
        }
        finally
        {
            await over.CancelAsync();
            await takeover.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<GroupStatus?> FindLeaderAsync(CancellationToken stop)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(stop);
        patience.CancelAfter(TimeSpan.FromSeconds(Comeback.PatienceSeconds));
        try
        {
            return await Leaders.WaitAsync(locks, patience.Token);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            board.Say($"no leader was reported for {Comeback.PatienceSeconds} s, so none is killed");
            return null;
        }
    }

    private async Task SayWhoTakesOverAsync(GroupStatus before, Stopwatch sinceKill, CancellationToken stop)
    {
        var after = await Leaders.WaitAsync(locks, stop);
        while (after.Ballot == before.Ballot)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), stop);
            after = await Leaders.WaitAsync(locks, stop);
        }

        board.Leads(after.Leader);
        board.Say(string.Create(CultureInfo.InvariantCulture,
            $"{after.Leader} took over with ballot {after.Ballot}, {sinceKill.Elapsed.TotalSeconds:0.0} s after the kill"));
    }

    private async Task<NodeProcess> RestartAsync(LocalNode node, CancellationToken stop)
    {
        await Task.Delay(Down, stop);
        var process = processes.Start(node);
        board.NodeIs(node.Id, "up", process.Pid);
        board.Say($"{node.Id} started again, process {process.Pid}");
        return process;
    }
}

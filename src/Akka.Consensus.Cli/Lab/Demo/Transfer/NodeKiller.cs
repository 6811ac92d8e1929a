namespace Akka.Consensus.Cli.Lab.Demo.Transfer;

/// <summary>Kills nodes while they coordinate transfers, or take part in those of others, and restarts them a little later.</summary>
internal sealed class NodeKiller(NodeProcesses processes, LocalCluster cluster, IReplicatedLocks locks, Clerks clerks, BankClient banks,
    Action<string> say)
{
    private static readonly TimeSpan Between = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Down = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(1);

    /// <summary>The number of nodes that were killed while they coordinated transfers.</summary>
    public int Coordinators { get; private set; }

    /// <summary>The number of nodes that were killed while they only took part in transfers of others.</summary>
    public int Participants { get; private set; }

    /// <summary>Kills this number of coordinators and of participants, alternately.</summary>
    /// <exception cref="CliException">A killed node has not returned.</exception>
    public async Task RunAsync(int kills, CancellationToken stop)
    {
        for (var kill = 0; kill < kills; kill++)
        {
            var coordinator = Pick();
            await WaitAsync(() => clerks.CoordinatedBy(coordinator) > 0, stop);
            var coordinated = clerks.CoordinatedBy(coordinator);
            await KillAsync(coordinator, $"coordinating {coordinated}", stop);
            Coordinators++;

            var participant = Pick();
            clerks.Spare(participant, isSpared: true);
            await WaitAsync(() => clerks.CoordinatedBy(participant) == 0 && clerks.OthersAreBusy(participant), stop);
            await KillAsync(participant, "taking part in what others coordinate", stop);
            clerks.Spare(participant, isSpared: false);
            Participants++;
        }
    }

    private LocalNode Pick() => cluster.Nodes[Random.Shared.Next(cluster.Nodes.Count)];

    private static async Task WaitAsync(Func<bool> until, CancellationToken stop)
    {
        while (!until())
            await Task.Delay(PollInterval, stop);
    }

    private async Task KillAsync(LocalNode node, string doing, CancellationToken stop)
    {
        processes.Find(node.Id)!.Kill();
        clerks.IsDown(node);
        say($"{node.Id} killed with SIGKILL, {doing}");
        await Task.Delay(Down, stop);
        await Comeback.WaitAsync(processes.Start(node), locks, over => banks.WaitForAsync(node, over), say, stop);
        clerks.IsUp(node);
        await Task.Delay(Between, stop);
    }
}

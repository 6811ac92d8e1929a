namespace Akka.Consensus.Cli.Lab.Demo;

/// <summary>Gives the console something to show: a chain of waiting, a deadlock and a killed leader, again and again.</summary>
internal sealed class ConsoleDemo(LocalCluster cluster)
{
    private const int Orders = 3;

    private readonly DemoBoard _board = new(cluster.Nodes, []);

    /// <summary>Runs until it is stopped.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        cluster.Write();
        await using var processes = new NodeProcesses(cluster);
        Terminal.Out.Line($"starting {processes.StartAll().Count()} nodes");
        await using var connection = ClusterConnection.Open(Access.To(cluster));
        await Leaders.WaitAsync(connection.Locks, stop);
        await using var console = await LocalConsole.StartAsync(connection.System, port: 0);
        Terminal.Out.Line($"console: {console.Address}");
        Terminal.Out.Line("Press Ctrl+C to stop.");
        var (sessions, killer) = (connection.OpenSessions(3), new LeaderKiller(processes, connection.Locks, _board));
        var (reports, shop, bank) = (sessions[0], sessions[1], sessions[2]);
        await Task.WhenAll(
        [
            new PlainView(Terminal.Out).ShowAsync(_board, stop),
            RepeatAsync(0.5, () => HoldAsync(reports, "nightly export", 20, ["inventory/all"], stop), stop),
            RepeatAsync(1, () => LeadAsync(reports, stop), stop),
            RepeatAsync(1, () => LeadAsync(bank, stop), stop),
            .. Enumerable.Range(1041, Orders).SelectMany(order => new[]
            {
                RepeatAsync(1, () => HoldAsync(shop, $"checkout {order}", 0.3, [$"orders/{order}", "inventory/all"], stop), stop),
                RepeatAsync(2, () => HoldAsync(bank, $"invoice {order}", 0.2, [$"orders/{order}"], stop), stop),
            }),
            .. Enumerable.Range(1, 2).Select(n => RepeatAsync(0.1, () => HoldAsync(shop, $"mailer {n}", 0.6, ["mail/outbox"], stop), stop)),
            RepeatAsync(8, () => Task.WhenAll(
                HoldAsync(bank, "transfer from Ada", 0.5, ["accounts/ada", "accounts/bob"], stop),
                HoldAsync(shop, "transfer from Bob", 0.5, ["accounts/bob", "accounts/ada"], stop)), stop),
            RepeatAsync(15, () => killer.KillAsync(stop), stop),
        ]);
    }

    private static async Task HoldAsync(IReplicatedLocks locks, string label, double secondsEach, string[] names, CancellationToken stop)
    {
        var (options, held) = (new LockOptions { Label = label, Owner = new LockOwner() }, new List<LockHandle>());
        try
        {
            foreach (var name in names)
            {
                held.Add(await locks.Get(name, options).AcquireAsync(cancellationToken: stop));
                await Task.Delay(TimeSpan.FromSeconds(secondsEach), stop);
            }
        }
        finally
        {
            await Task.WhenAll(held.Select(handle => handle.ReleaseAsync()));
        }
    }

    private static async Task LeadAsync(IReplicatedLocks locks, CancellationToken stop)
    {
        await using var leadership = await locks.GetElection("scheduler").CampaignAsync("schedules the reports", cancellationToken: stop);
        await Task.Delay(TimeSpan.FromSeconds(30), stop);
    }

    private async Task RepeatAsync(double pauseSeconds, Func<Task> work, CancellationToken stop)
    {
        while (true)
        {
            await Task.Delay(TimeSpan.FromSeconds(pauseSeconds), stop);
            try
            {
                await work();
            }
            catch (Exception refused) when (refused is DeadlockException or LockLostException or TimeoutException
                or ConsensusUnavailableException)
            {
                _board.Say(refused.Message);
            }
        }
    }
}

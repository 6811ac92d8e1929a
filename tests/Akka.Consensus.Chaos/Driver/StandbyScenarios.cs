namespace Akka.Consensus.Chaos.Driver;

/// <summary>The database of the seats fails over to its synchronous standby and back, behind a pooler, while the replicas write.</summary>
/// <remarks>The standby has every commit that was acknowledged in full. So the oracles excuse no loss, no overlap and no exit.</remarks>
internal static class StandbyScenarios
{
    // The plugin's timeout is 10 s. The whole outage must stay well below the takeover-wait.
    private const double TimeoutLimit = 40;
    private const double CancellingTime = 10;

    private static readonly Layout Three = new() { Seats = 3, Backlog = 0, HasStandby = true };

    public static IEnumerable<Scenario> All =>
    [
        new("seats-standby", Three, (run, _) => FailOverAndBackAsync(run, losesStandby: false)) { HasOwnFigures = true },
        new("seats-standby-lost", Three, (run, _) => FailOverAndBackAsync(run, losesStandby: true)) { HasOwnFigures = true },
    ];

    private static async Task FailOverAndBackAsync(Run run, bool losesStandby)
    {
        var database = run.Deployment.ReplicatedDatabase!;
        if (losesStandby)
            await LoseStandbyAsync(run, database);
        await FailOverAsync(run, database, "first");
        if (!run.HasPassed)
            return;
        await FailOverAsync(run, database, "second");

        // Running voters have their votes in memory. A lost row would show only when the journals are read again.
        await new Rollouts(run).ReplaceAllAsync(Signal.Terminate);
        await run.RecoverAsync(SeatScenarios.StartLimit);
    }

    /// <summary>Leaves rows on the primary that all sessions see, and that the failover will lose.</summary>
    private static async Task LoseStandbyAsync(Run run, ReplicatedDatabase database)
    {
        Deployment.Say("the primary loses its standby");
        var since = Record.Now;
        database.Servers.CutOffStandby();

        // A row becomes visible when the driver's timeout cancels its commit's wait for the standby.
        await run.UntilAsync(() => database.UnreplicatedRows > 0, "No timeout has cancelled a commit.", TimeoutLimit);

        // With one write per timeout, few calls would get far enough to return. An operator's job that ends long waits allows many.
        Deployment.Say("a timeout has cancelled a commit, and a job now cancels all that wait");
        for (var end = Record.Now + CancellingTime; Record.Now < end; await Faults.Seconds(0.05))
            database.Servers.CancelWaitingCommits();

        run.Figures["without the standby, s"] = $"{Record.Now - since:0.0}";
        run.Figures["rows only on the primary"] = $"{database.UnreplicatedRows}";
    }

    private static async Task FailOverAsync(Run run, ReplicatedDatabase database, string which)
    {
        var (servers, pooler) = (database.Servers, database.Pooler);
        Deployment.Say("the primary crashes, and the pooler queues all statements");
        servers.KillPrimary();
        pooler.Pause();
        await run.UntilAsync(() => pooler.WaitingClients > 0, "No statement waits in the pooler.");
        servers.Promote();
        run.Figures[$"{which} failover: queued clients"] = $"{pooler.WaitingClients}";
        pooler.ResumeWith(servers.PrimaryPort);

        Deployment.Say("the standby is promoted, and the former primary becomes its standby");
        servers.RebuildStandby();
        servers.MakeSynchronous();

        // This also requires that each replica locks, counts and decides again.
        var since = Record.Now;
        await run.RecoverAsync(SeatScenarios.StartLimit);
        run.Figures[$"{which} failover: recovery, s"] = $"{Record.Now - since:0.0}";
    }
}

namespace Akka.Consensus.Chaos.Driver;

/// <summary>The database of the seats fails over to its synchronous standby and back, behind a pooler, while the replicas write.</summary>
/// <remarks>The standby has every commit that was acknowledged in full. So the oracles excuse no loss, no overlap and no exit.</remarks>
internal static class StandbyScenarios
{
    // The plugin's timeout is 10 s, and a call may need several writes. The whole outage must stay well below the takeover-wait.
    private const double SeveralTimeouts = 45;
    private const double CancellingTime = 10;

    // Locks must return this soon after the database's name leads to the new primary.
    private const double SwitchoverLimit = 20;
    private const double StaleNameTime = 5;

    // The last restart must only succeed. The scenario seats-scale-to-zero judges how long it takes.
    private const double RestartLimit = 150;

    private static readonly Layout Three = new() { Seats = 3, Backlog = 0, HasStandby = true };

    public static IEnumerable<Scenario> All =>
    [
        new("seats-standby", Three, (run, _) => FailOverAndBackAsync(run, withoutStandby: null)) { HasOwnFigures = true },
        new("seats-standby-lost", Three, (run, _) => FailOverAndBackAsync(run, LetCommitsTimeOutAsync)) { HasOwnFigures = true },
        new("seats-standby-cancelled", Three, (run, _) => FailOverAndBackAsync(run, CancelCommitsAsync)) { HasOwnFigures = true },
        new("seats-switchover", Three with { PoolsSessions = true }, (run, _) => SwitchOverAsync(run)) { HasOwnFigures = true },
    ];

    /// <param name="run">The run.</param>
    /// <param name="withoutStandby">What happens between the loss of the standby and the first failover; null if it is never lost.</param>
    private static async Task FailOverAndBackAsync(Run run, Func<Deployment, Task>? withoutStandby)
    {
        var database = run.Deployment.ReplicatedDatabase!;
        if (withoutStandby is not null)
        {
            Deployment.Say("the primary loses its standby");
            database.Servers.CutOffStandby();
            await withoutStandby(run.Deployment);
            run.Figures["cancelled commits"] = $"{database.CancelledCommits}";
            run.Figures["rows only on the primary"] = $"{database.UnreplicatedRows}";
            if (database.CancelledCommits == 0)
                run.Report("No commit was cancelled, so the failover has nothing to lose.");
        }

        await FailOverAsync(run, database, "first");
        if (!run.HasPassed)
            return;
        await FailOverAsync(run, database, "second");

        // Running voters have their votes in memory. A lost row would show only when the journals are read again.
        await new Rollouts(run).ReplaceAllAsync(Signal.Terminate);
        await run.RecoverAsync(RestartLimit);
    }

    /// <summary>The former primary stays up, read-only, and nobody ends its connections.</summary>
    private static async Task SwitchOverAsync(Run run)
    {
        var database = run.Deployment.ReplicatedDatabase!;
        Deployment.Say("the primary becomes read-only, and the standby is promoted");
        database.Servers.SwitchOver();
        await Faults.Seconds(StaleNameTime);

        Deployment.Say("new connections reach the new primary");
        database.Pooler.Redirect(database.Servers.PrimaryPort);
        var since = Record.Now;
        await run.UntilAsync(() => run.Deployment.Replicas.All(HasLocked),
            $"A replica has no lock {SwitchoverLimit} s after the switchover.", SwitchoverLimit);
        run.Figures["until each replica has locked, s"] = $"{Record.Now - since:0.0}";
        await run.RecoverAsync();
        if (!run.HasPassed)
            return;

        await new Rollouts(run).ReplaceAllAsync(Signal.Terminate);
        await run.RecoverAsync(RestartLimit);

        bool HasLocked(int member) =>
            run.Deployment[member].Recorded<Counted>().Any(counted => counted.What == Counted.Token && counted.At > since);
    }

    /// <summary>The driver's timeout cancels each commit's wait for the standby, which makes its rows visible.</summary>
    private static Task LetCommitsTimeOutAsync(Deployment deployment)
    {
        // The ledger's own calls give up before the first timeout, so they would never get a wrong answer.
        foreach (var member in deployment.Members)
            deployment[member].Command($"count {2 * SeveralTimeouts}");
        return Faults.Seconds(SeveralTimeouts);
    }

    /// <summary>An operator's job cancels each wait immediately, so that these commits are as fast as the acknowledged ones.</summary>
    private static async Task CancelCommitsAsync(Deployment deployment)
    {
        for (var end = Record.Now + CancellingTime; Record.Now < end; await Faults.Seconds(0.05))
            deployment.ReplicatedDatabase!.Servers.CancelWaitingCommits();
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

using Akka.Consensus.Chaos.Application;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>Voters in the application's database. Each process has a new address and an empty folder.</summary>
internal static class SeatScenarios
{
    /// <summary>The time for a recovery that includes the start of several processes on a busy machine.</summary>
    public const double StartLimit = 60;

    private const double AfterTakeover = 20;

    // With the default takeover-wait, a needless takeover exceeds the StartLimit.
    private static readonly Layout Three = new() { Seats = 3, Backlog = 0 };
    private static readonly Layout Impatient = Three with { TakeoverWait = 20 };
    private static readonly Layout OnSqlite = Three with { UsesSqlite = true, TakeoverWait = 15, HandOffTimeout = 15 };

    public static IEnumerable<Scenario> All =>
    [
        new("seats-start-one", Three with { Seats = 1 }, (run, _) => StartedAsync(run)) { HasOwnFigures = true },
        new("seats-start-three", Three, (run, _) => StartedAsync(run)) { HasOwnFigures = true },
        new("seats-start-ten", Three with { Seats = 10 }, (run, _) => StartedAsync(run)) { HasOwnFigures = true },
        new("seats-surge", Three, (run, _) => DeployAsync(run, rollouts => rollouts.SurgeAsync())),
        new("seats-blue-green", Three, (run, _) => DeployAsync(run, rollouts => rollouts.BlueGreenAsync())),
        new("seats-scale-to-one", Three, (run, _) => DeployAsync(run, rollouts => ScaleToOneAsync(run, rollouts))),
        new("seats-scale-to-zero", Three, (run, _) => DeployAsync(run, rollouts => rollouts.ReplaceAllAsync(Signal.Terminate))),
        new("seats-kill", Three, (run, oldest) => run.Faults.StopAsync(oldest, Signal.Kill, run.FailoverTime)) { KeepsSessions = true },
        new("seats-kill-all", Impatient, (run, _) => KillAllAsync(run, limit: Impatient.TakeoverWait + AfterTakeover)),
        new("seats-kill-all-proven", Three with { SharesFolder = true }, (run, _) => KillAllAsync(run, limit: StartLimit)),
        new("seats-kill-two", Impatient, (run, _) => LeaveOneAsync(run, survivors: 1)),
        new("seats-kill-all-start-one", Impatient, (run, _) => LeaveOneAsync(run, survivors: 0)),
        new("seats-database-refuses", Three, (run, _) => LoseDatabaseAsync(run, isSilent: false)) { KeepsSessions = true },
        new("seats-database-silent", Three, (run, _) => LoseDatabaseAsync(run, isSilent: true)) { KeepsSessions = true },
        new("seats-paused-holder", Impatient with { Seats = 1 }, PauseHolderAsync),
        new("seats-restore", Impatient, (run, _) => RestoreAsync(run)),
        new("seats-copy", Impatient, (run, _) => CopyAsync(run)) { KeepsSessions = true },
        new("seats-sqlite", OnSqlite, ReplaceSilentHoldersAsync) { HasOwnFigures = true, WarmUp = 0 },
    ];

    /// <summary>Runs three replicas on a copy of the database, in the network of production, and counts their packets.</summary>
    public static async Task CopyAsync(Run run)
    {
        var deployment = run.Deployment;
        var layout = deployment.Layout with { DatabaseName = "copy", HasBank = false };
        deployment.Database!.Dump();
        deployment.Database.Restore(layout.DatabaseName);
        int[] members = [deployment.Network.Add(), deployment.Network.Add(), deployment.Network.Add()];
        deployment.Network.CountPackets(members);
        var copies = Array.ConvertAll(members, member => deployment.StartOutside(layout, member));
        await run.UntilAsync(() => Array.TrueForAll(copies, copy => copy.Recorded<Decided>().Any()), "The copy does not serve.");
        foreach (var copy in copies)
            copy.Send(Signal.Terminate);
        await run.UntilAsync(() => Array.TrueForAll(copies, copy => copy.Exit.IsCompleted), "The copy does not stop.");

        var (inside, outside) = deployment.Network.PacketsOf(members);
        run.Figures["packets within the copy"] = $"{inside}";
        run.Figures["packets to production"] = $"{outside}";
        if (outside > 0 || inside == 0)
            run.Report($"The copy has sent {outside} packets to production, and {inside} to its own replicas.");
    }

    /// <summary>The oracles have found one cluster, and would find two groups by their counters.</summary>
    private static Task StartedAsync(Run run)
    {
        var processes = run.Deployment.Processes.ToList();
        run.Figures["until all serve, s"] = $"{processes.Max(p => FirstServed([p], since: 0)) - processes[0].StartedAt:0.0}";
        run.Figures["voters"] = $"{run.Deployment.Voters.Count}";
        return Task.CompletedTask;
    }

    private static async Task DeployAsync(Run run, Func<Rollouts, Task> deploy)
    {
        var since = Record.Now;
        await deploy(new Rollouts(run));
        run.Figures["deployment, s"] = $"{Record.Now - since:0.0}";
        await run.RecoverAsync(StartLimit);
        foreach (var process in run.Deployment.Processes.Where(process => process.ExitCode is not (null or 0)))
            run.Report($"Member {process.Index} exited with the code {process.ExitCode}.");
    }

    private static async Task ScaleToOneAsync(Run run, Rollouts rollouts)
    {
        await rollouts.ShrinkAsync(to: 1);
        await run.RecoverAsync();
        rollouts.Grow(to: 3);
    }

    private static async Task KillAllAsync(Run run, double limit)
    {
        var killedAt = Record.Now;
        await new Rollouts(run).ReplaceAllAsync(Signal.Kill);
        if (await UntilServedAsync(run, killedAt) is var seconds && seconds > limit)
            run.Report($"Service returned after {seconds:0.0} s, but the limit is {limit} s.");
    }

    /// <summary>One replica must serve although no voter has handed over its vote. Then the others return.</summary>
    private static async Task LeaveOneAsync(Run run, int survivors)
    {
        var rollouts = new Rollouts(run);
        await rollouts.ShrinkAsync(to: survivors, Signal.Kill);
        var (killedAt, limit) = (Record.Now, Impatient.TakeoverWait + AfterTakeover);
        rollouts.Grow(to: 1);
        if (await UntilServedAsync(run, killedAt) is var seconds && seconds > limit)
            run.Report($"Service returned after {seconds:0.0} s, but the limit is {limit} s.");
        await run.RecoverAsync();
        rollouts.Grow(to: 3);
        await run.RecoverAsync(StartLimit);
    }

    private static async Task RestoreAsync(Run run)
    {
        await new Rollouts(run).RestoreAsync();
        await UntilServedAsync(run, Record.Now);
    }

    private static async Task LoseDatabaseAsync(Run run, bool isSilent)
    {
        var running = Instance.In(run.Deployment.Processes).Where(i => i.End is null).Select(i => i.Start.Instance).ToHashSet();
        await run.Faults.LoseDatabaseAsync(isSilent, seconds: 60);
        await UntilServedAsync(run, Record.Now);
        await Faults.Seconds(5);
        var stopped = Instance.In(run.Deployment.Processes).Where(i => i.End is not null && running.Contains(i.Start.Instance));
        run.Report(stopped.Select(instance => $"{instance.Actor} has stopped."));
    }

    /// <summary>The only voter is a quorum by itself, so nothing but its seat can stop it.</summary>
    private static async Task PauseHolderAsync(Run run, int holder)
    {
        const string OfAcceptor = "(sequence_number) FROM journal WHERE persistence_id LIKE '%/default-acceptor'";
        var (deployment, pausedAt) = (run.Deployment, Record.Now);
        var (database, resume) = (deployment.Database!, new TaskCompletionSource());
        var pause = run.Faults.PauseAsync(deployment.Remove(holder), resume.Task);
        deployment.Add();
        var last = database.Number($"SELECT max{OfAcceptor}");
        await UntilServedAsync(run, pausedAt);

        // Then the numbers of the holder's next rows are free again.
        await run.UntilAsync(() => database.Number($"SELECT min{OfAcceptor}") > last + 10, "The successor has not trimmed.");
        resume.SetResult();
        await pause;
        await UntilExitedAsync(run, [deployment[holder]], resumedAt: Record.Now);

        // Damage would show only when the journal is read again.
        await run.RecoverAsync();
        await new Rollouts(run).ReplaceAllAsync(Signal.Terminate);
    }

    /// <summary>New processes take all seats from holders that still exist. Then those resume, and the database stalls.</summary>
    /// <remarks>
    /// One holder is paused. The other two only lose the database: they are a majority, and their keep-alives write no row. So nothing but
    /// the end of their holds stops their actors before the successors start the same ones.
    /// </remarks>
    private static async Task ReplaceSilentHoldersAsync(Run run, int oldest)
    {
        var (deployment, faults, resume) = (run.Deployment, run.Faults, new TaskCompletionSource());
        var holders = deployment.Members.Select(member => deployment[deployment.Remove(member)]).ToList();

        // The oldest member usually leads. It must keep running, because the others cannot elect a leader without the database.
        var paused = holders.Last(holder => holder.Index != oldest);
        var cutOff = holders.FindAll(holder => holder != paused);
        var silences = new List<Task>();
        faults.MayCostSeats = true;

        // A holder that is stopped while it has the write lock would block each takeover. So the driver has that lock meanwhile.
        await deployment.Sqlite!.StallAsync(() =>
        {
            silences.Add(faults.PauseAsync(paused.Index, resume.Task));
            silences.AddRange(cutOff.Select(holder => faults.CutFromSqliteAsync(holder.Index, resume.Task)));
            return run.UntilAsync(() => paused.IsPaused && cutOff.TrueForAll(holder => holder.IsTraced), "The faults do not begin.");
        });

        var silentAt = Record.Now;
        new Rollouts(run).Grow(to: holders.Count);
        await UntilServedAsync(run, silentAt, deployment.Processes.Except(holders));
        resume.SetResult();
        await Task.WhenAll(silences);
        await UntilExitedAsync(run, holders, resumedAt: Record.Now);
        await faults.StallSqliteAsync(seconds: 5);
        await run.RecoverAsync(StartLimit);
    }

    /// <summary>Processes that have resumed without their seats must exit, and must answer no further call.</summary>
    private static async Task UntilExitedAsync(Run run, List<MemberProcess> holders, double resumedAt)
    {
        await run.UntilAsync(() => holders.TrueForAll(holder => holder.Exit.IsCompleted), "A former holder keeps running.");
        run.Figures["until the holder exits, s"] = $"{holders.Max(holder => holder.ExitedAt) - resumedAt:0.0}";
        foreach (var holder in holders)
        {
            if (holder.ExitCode != 1)
                run.Report($"Member {holder.Index} has lost its seat, but exited with the code {holder.ExitCode}.");
            if (holder.Recorded<Counted>().Any(answer => answer.BegunAt > resumedAt))
                run.Report($"Member {holder.Index} has answered a call after it had lost its seat.");
        }
    }

    /// <returns>The seconds until a lock was granted and the singleton responded again.</returns>
    private static async Task<double> UntilServedAsync(Run run, double since, IEnumerable<MemberProcess>? callers = null)
    {
        callers ??= run.Deployment.Processes;
        await run.UntilAsync(() => double.IsFinite(FirstServed(callers, since)), "Service does not return.");
        var seconds = FirstServed(callers, since) - since;
        run.Figures["until service returns, s"] = $"{seconds:0.0}";
        return seconds;
    }

    private static double FirstServed(IEnumerable<MemberProcess> processes, double since)
    {
        var running = processes.Where(process => process.ExitedAt is null).ToList();
        return Math.Max(First(running.SelectMany(process => process.Recorded<Counted>())),
            First(running.SelectMany(process => process.Recorded<Reached>()).Where(r => r.Actor == ActorNames.Singleton)));

        double First(IEnumerable<Record> records) =>
            records.Select(r => r.At).Where(at => at > since).Append(double.PositiveInfinity).Min();
    }
}

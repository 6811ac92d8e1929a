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
        new("seats-database-refuses", Three, (run, _) => LoseDatabaseAsync(run, isSilent: false)) { KeepsSessions = true },
        new("seats-database-silent", Three, (run, _) => LoseDatabaseAsync(run, isSilent: true)) { KeepsSessions = true },
        new("seats-paused-holder", Impatient with { Seats = 1 }, PauseHolderAsync),
        new("seats-restore", Impatient, (run, _) => RestoreAsync(run)),
        new("seats-copy", Impatient, (run, _) => CopyAsync(run)) { KeepsSessions = true },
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
        var (former, resumedAt) = (deployment[holder], Record.Now);
        await run.UntilAsync(() => former.Exit.IsCompleted, "The former holder keeps running.");
        run.Figures["until the holder exits, s"] = $"{former.ExitedAt - resumedAt:0.0}";
        if (former.ExitCode != 1)
            run.Report($"The former holder exited with the code {former.ExitCode}.");
        if (former.Recorded<Counted>().Any(answer => answer.BegunAt > resumedAt))
            run.Report("The former holder has answered a call after its pause.");

        // Damage would show only when the journal is read again.
        await run.RecoverAsync();
        await new Rollouts(run).ReplaceAllAsync(Signal.Terminate);
    }

    /// <returns>The seconds until a lock was granted and the singleton responded again.</returns>
    private static async Task<double> UntilServedAsync(Run run, double since)
    {
        await run.UntilAsync(() => double.IsFinite(FirstServed(run.Deployment.Processes, since)), "Service does not return.");
        var seconds = FirstServed(run.Deployment.Processes, since) - since;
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

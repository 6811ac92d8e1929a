using Akka.Consensus.Chaos.Application;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>A named fault, which runs with Akka.Consensus, and on request with plain Akka too.</summary>
/// <param name="Name">Its name on the command line.</param>
/// <param name="Layout">The members.</param>
/// <param name="InjectAsync">Takes the run and its oldest member, and completes when the fault has ended.</param>
internal sealed record Scenario(string Name, Layout Layout, Func<Run, int, Task> InjectAsync)
{
    /// <summary>Whether no member may lose a lock, unless the fault stops it, or pauses it for long.</summary>
    public bool KeepsSessions { get; init; }

    /// <summary>Whether the usual figures of an outage are left out.</summary>
    public bool HasOwnFigures { get; init; }

    /// <summary>The seconds between the start and the fault, so that the first rebalance of the shards is no part of the figures.</summary>
    public double WarmUp { get; init; } = 10;

    /// <summary>Runs while the first processes start.</summary>
    public Func<Run, Task> ObserveStartAsync { get; init; } = _ => Task.CompletedTask;

    /// <summary>Alternates between the two systems, each time with a new cluster, and prints the figures side by side.</summary>
    /// <returns>Whether there was no violation.</returns>
    public async Task<bool> CompareAsync(bool withPlain, int rounds)
    {
        if (Layout.HasStandby && !Pooler.IsInstalled)
        {
            Console.WriteLine($"SKIPPED {Name}: PgBouncer was not found. Install it, or put pgbouncer on PATH.");
            return true;
        }

        List<KeyValuePair<string, string>> plain = [], ours = [];
        var hasPassed = true;
        for (var round = 0; round < rounds; round++)
        {
            if (withPlain && !Layout.IsPlain && !Layout.HasBank && !Layout.HasSeats && Layout.Partitions == 0)
                plain.AddRange((await MeasureAsync(Layout with { IsPlain = true })).Figures);
            var result = await MeasureAsync(Layout);
            ours.AddRange(result.Figures);
            hasPassed &= result.HasPassed;
        }

        Console.WriteLine($"| {Name,-32} | plain Akka | Akka.Consensus |");
        foreach (var figure in ours.Select(figure => figure.Key).Distinct())
            Console.WriteLine($"| {figure,-32} | {ValuesOf(plain, figure),10} | {ValuesOf(ours, figure),14} |");
        return hasPassed;
    }

    private static string ValuesOf(List<KeyValuePair<string, string>> figures, string name) =>
        string.Join(", ", figures.Where(figure => figure.Key == name).Select(figure => figure.Value));

    private static bool HasItsVoters(Deployment deployment) =>
        deployment.Voters.Count == Layout.MaxVoters || Layout.Voters + deployment.Layout.Learners < Layout.MaxVoters;

    private static IEnumerable<MemberProcess> UndisturbedOf(Run run) => run.Deployment.Processes.Where(process =>
        (process.ExitedAt is null || process.IsLost) && !run.Faults.Pauses.Any(p => p.Member == process.Index && p.To - p.From > 5));

    /// <summary>The longest wait of a surviving member for an actor. If none survived, all members count as one caller.</summary>
    private static double LongestOutage(Deployment deployment, double since)
    {
        var survivors = deployment.Processes.Take(deployment.Layout.Count).Where(process => process.ExitedAt is null).ToList();
        return survivors.Count > 0 ? survivors.Max(process => LongestGap([process], since)) : LongestGap(deployment.Processes, since);
    }

    /// <summary>The longest wait of any member, across its restarts. So a system gains nothing by downing the callers.</summary>
    private static double LongestWait(Deployment deployment, double since) =>
        deployment.Replicas.Max(member => LongestGap(deployment.Processes.Where(process => process.Index == member), since));

    private static double LongestGap(IEnumerable<MemberProcess> callers, double since)
    {
        var responses = callers.SelectMany(process => process.Recorded<Reached>())
            .Where(reached => reached.At > since).ToLookup(reached => reached.Actor, reached => reached.At);
        return ActorNames.Idle.Max(actor =>
        {
            List<double> times = [since, .. responses[actor].Order(), Record.Now];
            return times.Zip(times.Skip(1), (earlier, later) => later - earlier).Max();
        });
    }

    private async Task<(Dictionary<string, string> Figures, bool HasPassed)> MeasureAsync(Layout layout)
    {
        Deployment.Say($"{Name}: {layout}");
        await using var run = new Run(layout) { IsControl = layout != Layout };
        await ObserveStartAsync(run);
        await run.StartAsync();
        if (!run.HasPassed)
            return ([], false);

        await Faults.Seconds(WarmUp);
        for (var end = Record.Now + 60; !HasItsVoters(run.Deployment) && Record.Now < end;)
            await Faults.Seconds(1);
        if (layout.HasSeats && KeepsSessions)
            await run.UntilAsync(() => Instance.In(run.Deployment.Processes)[^1].Start.At < Record.Now - 15, "The shards keep moving.");
        var since = Record.Now;
        await InjectAsync(run, run.Deployment.Oldest);
        await run.RecoverAsync();
        if (HasOwnFigures)
            return (run.Figures, run.HasPassed);

        var before = Instance.In(run.Deployment.Processes)
            .FindAll(i => i.Actor != RecordingWorker.Name && i.Start.At < since && (i.End is null || i.End > since));
        run.Figures["longest outage, s"] = $"{LongestOutage(run.Deployment, since):0.0}";
        if (!layout.HasSeats)
            run.Figures["longest wait of any member, s"] = $"{LongestWait(run.Deployment, since):0.0}";
        run.Figures["actors restarted"] = $"{before.Count(instance => instance.End is not null)} of {before.Count}";
        run.Figures["processes lost"] = $"{run.Deployment.Processes.Count(process => process.IsLost)}";
        foreach (var process in UndisturbedOf(run).Where(p => KeepsSessions && p.Recorded<SessionLost>().Any(lost => lost.At > since)))
            run.Report($"Member {process.Index} has lost its session.");
        return (run.Figures, run.HasPassed);
    }
}

using Akka.Consensus.Chaos.Application;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>An application with seed nodes, which adds Akka.Consensus and removes it.</summary>
internal static class MigrationScenarios
{
    // Akka loses the requests that are on their way to a stopping actor. This allows one more for each actor.
    private static readonly int Noise = ActorNames.Idle.Count;

    private static readonly Layout Ours = new() { Backlog = 0, HasSeeds = true };
    private static readonly Layout Plain = Ours with { IsPlain = true };

    public static IEnumerable<Scenario> All =>
    [
        new("move", Plain with { IsPersistent = true }, (run, _) => MoveAsync(run)),
        new("move-with-crashes", Plain, (run, _) => MoveWithCrashesAsync(run)),
        new("single-roll", Plain, (run, _) => TrySingleRollAsync(run)),
        new("slow-first-seed", Ours with { HasOnlyNodes = true }, (run, _) => RestartSlowlyAsync(run)),
        new("two-clusters", Ours, (run, _) => SplitAsync(run)),
    ];

    private static (string Name, Layout Layout)[] RollsFrom(Layout plain)
    {
        var nodes = plain with { IsPlain = false, HasOnlyNodes = true };
        return [("in 1", nodes), ("in 2", nodes with { HasOnlyNodes = false }), ("out 1", nodes), ("out 2", plain)];
    }

    private static async Task MoveAsync(Run run)
    {
        var control = await RollAsync(run, "plain Akka", run.Deployment.Layout);
        foreach (var (name, layout) in RollsFrom(run.Deployment.Layout))
        {
            if (await RollAsync(run, name, layout) is var lost && lost > 2 * control + Noise)
                run.Report($"The roll '{name}' lost {lost} requests, and that of plain Akka {control}.");
        }
    }

    private static async Task MoveWithCrashesAsync(Run run)
    {
        foreach (var (name, layout) in RollsFrom(run.Deployment.Layout))
            await RollAsync(run, name, layout, crashes: true);
    }

    /// <summary>Restarts the members as a StatefulSet does: the last one first, and each when the one before is ready.</summary>
    /// <returns>The number of lost requests.</returns>
    private static async Task<int> RollAsync(Run run, string name, Layout layout, bool crashes = false)
    {
        var (deployment, former) = (run.Deployment, run.Deployment.Layout);
        var callers = new List<Caller>();
        foreach (var member in deployment.Members.Reverse())
        {
            await RestartAsync(member, layout, Signal.Terminate);
            if (crashes && member == 1)
                await RestartAsync(0, former, Signal.Kill);
        }

        await run.RecoverAsync();
        return CountLost(run, name, callers);

        async Task RestartAsync(int member, Layout version, Signal signal)
        {
            var since = Record.Now;
            deployment.Layout = version;
            await run.Faults.RestartAsync(member, signal);
            await run.UntilAsync(() => deployment[member].IsReady, $"The roll '{name}' stalls at member {member}.");
            callers.AddRange(deployment.Members.Except([member]).Select(other => new Caller(deployment[other], since, Record.Now)));

            // A load balancer lets the next member finish its requests.
            await Faults.Seconds(3);
        }
    }

    private static int CountLost(Run run, string name, IEnumerable<Caller> callers)
    {
        var outcomes = (
            from caller in callers
            let answered = caller.Process.Recorded<Reached>().Select(reached => (reached.Actor, reached.SentAt)).ToHashSet()
            from probed in caller.Process.Recorded<Probed>()
            where probed.At > caller.From && probed.At < caller.To
            from actor in ActorNames.Idle
            select answered.Contains((actor, probed.At))).ToList();
        var lost = outcomes.Count(isAnswered => !isAnswered);
        run.Figures[$"requests lost, {name}"] = $"{lost} of {outcomes.Count}";
        return lost;
    }

    private static async Task TrySingleRollAsync(Run run)
    {
        var since = Record.Now;
        run.Deployment.Layout = Ours;
        await run.Faults.RestartAsync(2, Signal.Terminate);
        await run.UntilAsync(() => run.Deployment.Processes.Count(process => process.IsLost) > 1, "The upgraded member keeps running.");
        Caller[] callers = [new(run.Deployment[0], since, Record.Now), new(run.Deployment[1], since, Record.Now)];
        run.Deployment.Layout = Plain;
        await run.Faults.RestartAsync(2, Signal.Kill);
        await run.RecoverAsync();
        if (CountLost(run, "single roll", callers) is var lost && lost > Noise)
            run.Report($"The members that were not upgraded lost {lost} requests.");
    }

    private static async Task RestartSlowlyAsync(Run run)
    {
        const int Restarts = 10;
        var joined = 0;
        for (var i = 0; i < Restarts && joined == i; i++)
        {
            var seed = await run.Faults.RestartAsync(0, Signal.Terminate);
            await run.Faults.ThrottleAsync(seed, run.UntilAsync(() => MembersSeenBy(seed) > 0, "The first seed node joins nothing."));
            await run.RecoverAsync();
            joined += MembersSeenBy(seed) > 1 ? 1 : 0;
        }

        run.Figures["restarts that joined"] = $"{joined} of {Restarts}";
    }

    /// <summary>The first seed node restarts while nobody responds. Afterwards the quorum needs one voter of each cluster.</summary>
    private static async Task SplitAsync(Run run)
    {
        var paused = run.Deployment[1];
        run.Deployment.Hold(2);
        var pause = run.Faults.PauseAsync(1, 30);
        await run.Faults.StopAsync(2, Signal.Kill, 0);
        var seed = await run.Faults.RestartAsync(0, Signal.Kill);
        await pause;
        await run.UntilAsync(() => seed.IsLost || paused.IsLost, "The two clusters persist.");
        var reports = seed.Recorded<View>().Concat(paused.Recorded<View>()).SelectMany(view => view.Problems);
        if (!reports.Any(problem => problem.Contains("two Akka clusters", StringComparison.Ordinal)))
            run.Report("No health check has named the second cluster.");
        run.Deployment.Release(2);
    }

    private static int MembersSeenBy(MemberProcess process) => process.Recorded<View>().LastOrDefault()?.Members ?? 0;

    /// <summary>A process, and the time in which its requests count.</summary>
    private sealed record Caller(MemberProcess Process, double From, double To);
}

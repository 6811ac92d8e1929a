using Akka.Consensus.Chaos.Application;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>Measures how soon the singleton and all shards respond again. Each figure lists its rounds.</summary>
internal static class CrashScenarios
{
    private const int Rounds = 3;

    private static readonly Layout Five = new(Learners: 2) { Backlog = 0, ProvesExits = true };

    private enum Crash
    {
        Witnessed,
        Restarted,
        LostHost,
    }

    public static IEnumerable<Scenario> All => new Scenario[]
    {
        new("witness", Five, (run, _) => CrashAsync(run, Crash.Witnessed)),
        new("witness-15-members", Five with { Clients = 10 }, (run, _) => CrashAsync(run, Crash.Witnessed)),
        new("witness-1000-shards", Five, (run, _) => CrashAsync(run, Crash.Witnessed, shards: 1000)),
        new("kill-and-restart", Five, (run, _) => CrashAsync(run, Crash.Restarted)),
        new("lost-host", Five, (run, _) => CrashAsync(run, Crash.LostHost)),
        new("restart-all", Five with { ProvesExits = false }, (run, _) => RestartAllAsync(run)),
    }.Select(scenario => scenario with { HasOwnFigures = true });

    private static async Task CrashAsync(Run run, Crash crash, int shards = 20)
    {
        var deployment = run.Deployment;
        string[] actors = [ActorNames.Singleton, .. Enumerable.Range(0, shards).Select(i => $"entity:{i}")];
        for (var round = 0; round < Rounds; round++)
        {
            var (victim, name) = (deployment[deployment.Oldest], $"round-{round}");
            var caller = deployment.Processes.First(process => process != victim && process.ExitedAt is null);
            SetQuiet(deployment, true);
            await ReachAsync(run, caller, actors);
            if (!run.IsControl)
                await QueueForLockAsync(run, name, victim, caller);
            if (!run.IsControl && crash == Crash.Witnessed)
                deployment.Witnesses.Start(victim.Index);

            // A member judges others only after one session-ttl, and the witness has to connect.
            await Faults.Seconds(crash == Crash.LostHost ? 10 : 5);
            var killedAt = await KillAsync(run, victim, crash);
            var reachedAt = await ReachAsync(run, caller, actors);
            Add(run, "until the singleton responds, s", $"{reachedAt[ActorNames.Singleton] - killedAt:0.0}");
            Add(run, "until all respond, s", $"{reachedAt.Values.Max() - killedAt:0.0}");
            if (caller.Recorded<Locked>().FirstOrDefault(locked => locked.Name == name) is { } granted)
            {
                var wasLeader = granted.Leader?.StartsWith($"node-{victim.Index}~", StringComparison.Ordinal) == true;
                Add(run, "until a waiter has its lock, s", $"{granted.At - killedAt:0.00}{(wasLeader ? " (leader)" : "")}");
            }

            if (crash == Crash.LostHost)
                deployment.Network.Change(LinksOf(deployment, victim), resets: false, isCut: false);
            if (crash != Crash.Restarted)
                deployment.Release(victim.Index);
            SetQuiet(deployment, false);
            await run.RecoverAsync(limit: 60);
        }
    }

    private static async Task QueueForLockAsync(Run run, string name, MemberProcess holder, MemberProcess waiter)
    {
        holder.Command($"lock {name}");
        await run.UntilAsync(() => holder.Recorded<Locked>().Any(locked => locked.Name == name), "A free lock is not granted.");
        waiter.Command($"lock {name}");
    }

    /// <returns>The time of the signal.</returns>
    private static async Task<double> KillAsync(Run run, MemberProcess victim, Crash crash)
    {
        if (crash != Crash.Restarted)
            run.Deployment.Hold(victim.Index);
        if (crash == Crash.LostHost)
            run.Deployment.Network.Change(LinksOf(run.Deployment, victim), resets: false, isCut: true);
        var killedAt = Record.Now;
        await run.Faults.StopAsync(victim.Index, Signal.Kill, 0);
        return killedAt;
    }

    private static async Task RestartAllAsync(Run run)
    {
        var (deployment, members) = (run.Deployment, run.Deployment.Members.ToList());
        for (var round = 0; round < Rounds; round++)
        {
            members.ForEach(deployment.Hold);
            await Task.WhenAll(members.Select(member => run.Faults.StopAsync(member, Signal.Terminate, 0)));
            var startedAt = Record.Now;
            members.ForEach(deployment.Release);
            await run.UntilAsync(() => members.TrueForAll(member => deployment[member].ExitedAt is null), "A member does not start.");
            SetQuiet(deployment, true);
            var reached = await Task.WhenAll(members.Select(member => ReachAsync(run, deployment[member], [.. ActorNames.Idle])));
            Add(run, "until all respond, s", $"{reached.Max(times => times.Values.Max()) - startedAt:0.0}");
            Add(run, "oldest member", $"{deployment.Oldest}");
            SetQuiet(deployment, false);
            await run.RecoverAsync();
        }
    }

    /// <returns>When each actor has first responded to a new request.</returns>
    private static async Task<Dictionary<string, double>> ReachAsync(Run run, MemberProcess caller, string[] actors)
    {
        var since = Record.Now;
        caller.Command($"chase {string.Join(' ', actors)}");
        await run.UntilAsync(() => Array.TrueForAll(actors, Responses().Contains), "An actor does not respond.");
        var responses = Responses();
        return actors.ToDictionary(actor => actor, actor => responses[actor].DefaultIfEmpty(double.PositiveInfinity).Min());

        ILookup<string, double> Responses() => caller.Recorded<Reached>().Where(r => r.SentAt > since).ToLookup(r => r.Actor, r => r.At);
    }

    private static IEnumerable<(int, int)> LinksOf(Deployment deployment, MemberProcess host) =>
        deployment.Members.Except([host.Index]).SelectMany(other => new[] { (host.Index, other), (other, host.Index) });

    private static void SetQuiet(Deployment deployment, bool isOn) =>
        deployment.Members.ToList().ForEach(member => deployment[member].Command($"quiet {isOn}"));

    private static void Add(Run run, string figure, string value) =>
        run.Figures[figure] = run.Figures.TryGetValue(figure, out var earlier) ? $"{earlier}, {value}" : value;
}

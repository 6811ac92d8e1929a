using Akka.Consensus.Chaos.Application;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>Measures how soon the singleton and all shards respond after a start or a crash, and prints a timeline of each.</summary>
internal static class CrashScenarios
{
    private const int Repeats = 3;
    private const int Shards = 14;
    private const int ManyShards = 1000;
    private const double StartLimit = 60;

    private static readonly Layout Five = new(Learners: 2) { Backlog = 0, ProvesExits = true };

    private enum Crash
    {
        Witnessed,
        Restarted,
        LostHost,
    }

    public static IEnumerable<Scenario> All => new Scenario[]
    {
        new("failover", Five, (run, _) => MeasureAllAsync(run)),
        new("start", new Layout { Backlog = 0 }, (run, _) => RestartAllAsync(run)),
        new("seats-failover", Five with { Learners = 0, Seats = 5 }, (run, _) => CrashAsync(run, Crash.Witnessed)),
        Repeated("witness", Five, run => CrashAsync(run, Crash.Witnessed)),
        Repeated("witness-15-members", Five with { Clients = 10 }, run => CrashAsync(run, Crash.Witnessed)),
        Repeated("witness-1000-shards", Five, run => CrashAsync(run, Crash.Witnessed, ManyShards)),
        Repeated("kill-and-restart", Five, run => CrashAsync(run, Crash.Restarted)),
        Repeated("lost-host", Five, run => CrashAsync(run, Crash.LostHost)),
        Repeated("lost-host-short-sessions", Five with { HasShortSessions = true }, run => CrashAsync(run, Crash.LostHost)),
        Repeated("restart-all", Five with { ProvesExits = false }, RestartAllAsync),
    }.Select(scenario => scenario with { HasOwnFigures = true, ObserveStartAsync = run => MeasureStartAsync(run, "the first start") });

    private static Scenario Repeated(string name, Layout layout, Func<Run, Task> measure) => new(name, layout, async (run, _) =>
    {
        for (var i = 0; i < Repeats; i++)
            await measure(run);
    });

    /// <summary>The many shards come last in the life of a cluster, because they would slow each later event.</summary>
    private static async Task MeasureAllAsync(Run run)
    {
        await CrashAsync(run, Crash.Witnessed);
        await CrashAsync(run, Crash.Restarted);
        await CrashAsync(run, Crash.Witnessed, ManyShards);
        await RestartAllAsync(run);
        if (!run.IsControl)
        {
            run.Deployment.Layout = run.Deployment.Layout with { HasShortSessions = true };
            await ReplaceAllAsync(run);
            await run.RecoverAsync(StartLimit);
        }

        await CrashAsync(run, Crash.LostHost);
    }

    private static string[] ActorsWith(int shards) => [ActorNames.Singleton, .. Enumerable.Range(0, shards).Select(i => $"entity:{i}")];

    private static async Task CrashAsync(Run run, Crash crash, int shards = Shards)
    {
        var (deployment, actors) = (run.Deployment, ActorsWith(shards));
        var (victim, name) = (deployment[deployment.Oldest], $"held/{Guid.NewGuid()}");
        var caller = deployment.Processes.First(process => process != victim && process.ExitedAt is null);
        deployment.SetQuiet(true);
        await ReachAsync(run, caller, actors);
        if (!run.IsControl)
            await QueueForLockAsync(run, name, victim, caller);
        if (!run.IsControl && crash == Crash.Witnessed)
            deployment.Witnesses.Start(victim.Index);

        // A member judges others only after one session-ttl, and the witness has to connect.
        await Faults.Seconds(crash == Crash.LostHost ? 10 : 5);
        using var timeline = new Timeline(deployment);
        var killedAt = timeline.Since = await KillAsync(run, victim, crash);
        var responses = await ReachAsync(run, caller, actors);
        var title = crash switch
        {
            Crash.Witnessed => $"a crash with {shards} shards",
            Crash.Restarted => "a crash and a restart",
            _ => "a lost host",
        };
        Add(run, $"{title}, s", $"{responses.Values.Max() - killedAt:0.0}");
        Add(run, $"{title}: singleton, s", $"{responses[ActorNames.Singleton] - killedAt:0.0}");
        if (caller.Recorded<Locked>().FirstOrDefault(locked => locked.Name == name) is { } granted)
        {
            var role = granted.Leader?.StartsWith($"node-{victim.Index}~", StringComparison.Ordinal) == true ? " (leader)" : "";
            Add(run, $"{title}: lock, s", $"{granted.At - killedAt:0.00}{role}");
            timeline.Add(crash == Crash.LostHost ? $"the session has expired{role}" : $"the exit is proven{role}", granted.At);
        }

        timeline.Print(title, responses);
        deployment.Witnesses.Kill(victim.Index);
        if (crash == Crash.LostHost)
            deployment.Network.Change(LinksOf(deployment, victim), resets: false, isCut: false);
        if (crash != Crash.Restarted)
            deployment.Release(victim.Index);
        deployment.SetQuiet(false);
        await run.RecoverAsync(StartLimit);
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
        await ReplaceAllAsync(run);
        await MeasureStartAsync(run, "a start after a stop");
        await run.RecoverAsync();
    }

    private static async Task ReplaceAllAsync(Run run)
    {
        var (deployment, members) = (run.Deployment, run.Deployment.Members.ToList());
        members.ForEach(deployment.Hold);
        await Task.WhenAll(members.Select(member => run.Faults.StopAsync(member, Signal.Terminate, 0)));
        members.ForEach(deployment.Release);
        await run.UntilAsync(() => members.TrueForAll(member => deployment[member].ExitedAt is null), "A member does not start.");
    }

    /// <summary>An actor counts when it has responded to every member.</summary>
    private static async Task MeasureStartAsync(Run run, string title)
    {
        var (processes, actors) = (run.Deployment.Members.Select(member => run.Deployment[member]).ToList(), ActorsWith(Shards));
        using var timeline = new Timeline(run.Deployment) { Since = processes.Min(process => process.StartedAt) };
        run.Deployment.SetQuiet(true);
        var reached = await Task.WhenAll(processes.Select(process => ReachAsync(run, process, actors)));
        var responses = actors.ToDictionary(actor => actor, actor => reached.Max(times => times[actor]));
        Add(run, $"{title}, s", $"{responses.Values.Max() - timeline.Since:0.0}");
        timeline.Print(title, responses);
        run.Deployment.SetQuiet(false);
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

    private static void Add(Run run, string figure, string value) =>
        run.Figures[figure] = run.Figures.TryGetValue(figure, out var earlier) ? $"{earlier}, {value}" : value;
}

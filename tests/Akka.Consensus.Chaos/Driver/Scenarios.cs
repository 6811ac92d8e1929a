using Akka.Consensus.Chaos.Application;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>The named scenarios.</summary>
internal static class Scenarios
{
    private static readonly Layout Three = new();
    private static readonly Layout WithThreads = new() { HasOurTransport = true };

    public static IReadOnlyList<Scenario> All { get; } =
    [
        new("kill", Three, (run, oldest) => run.Faults.StopAsync(oldest, Signal.Kill, run.FailoverTime)),
        new("kill-tuned", Three with { StableAfter = 7 }, (run, oldest) => run.Faults.StopAsync(oldest, Signal.Kill, 30)),
        new("slow-start", Three, (run, oldest) => run.Faults.StartSlowlyAsync(Voter(oldest + 2), 13)),
        new("cut-off", Three, (run, oldest) => run.Faults.IsolateAsync([oldest], 30)),
        new("outage-drop", Three, (run, _) => run.Faults.IsolateAsync([.. run.Deployment.Members], 30)),
        new("outage-threads", WithThreads, (run, _) => run.Faults.IsolateAsync([.. run.Deployment.Members], 30)),
        new("outage-reset", Three, (run, _) => run.Faults.IsolateAsync([.. run.Deployment.Members], 30, resets: true)),
        new("pause-two", WithThreads with { Clients = 2 }, (run, oldest) =>
            Task.WhenAll(run.Faults.PauseAsync(Voter(oldest + 1), 30), run.Faults.PauseAsync(Voter(oldest + 2), 30))),
        new("cpu-limit-short-sessions", new() { Backlog = 0, HasShortSessions = true }, (run, _) => QuorumScenarios.LimitCpuAsync(run)),
        new("dead-link", Three, CutLinkAsync),
        new("dead-link-tuned", Three with { StableAfter = 7 }, CutLinkAsync),
        new("busy-link", Three, (run, _) => SaturateLinkAsync(run)),
        new("quarantine", Three, QuarantineAsync),
        new("starved-voter", WithThreads with { Clients = 2 }, StarveNeededVoterAsync),
        new("hand-over", Three with { Backlog = 120 }, (run, _) => HandOverAsync(run)),
        new("interrupted-hand-off", Three with { Clients = 2 }, (run, _) => InterruptHandOffAsync(run)),
        new("forgotten-shards", Three with { HasInMemoryCoordinator = true }, (run, _) => HandOverAsync(run)),
        new("roll", Three, (run, _) => RollAsync(run)),
        new("stop-all", Three with { Backlog = 0 }, (run, _) => StopAllAsync(run)),
        new("bank", Three with { Backlog = 0, HasBank = true }, (run, _) => BankAudit.MeasureAsync(run)) { HasOwnFigures = true },
        new("idle", Three with { Backlog = 0, Clients = 2 }, (run, _) => IdleAsync(run)) { HasOwnFigures = true },
        .. CrashScenarios.All,
        .. QuorumScenarios.All,
        .. PartitionScenarios.All,
        .. MigrationScenarios.All,
        .. SeatScenarios.All,
        .. StandbyScenarios.All,
    ];

    private static int Voter(int number) => number % Layout.Voters;

    private static Task CutLinkAsync(Run run, int oldest) => run.Faults.CutLinkAsync(Voter(oldest + 1), Voter(oldest + 2), 40);

    /// <summary>Shows what the short intervals of a fast failover cost.</summary>
    private static async Task IdleAsync(Run run)
    {
        run.Deployment.SetQuiet(true);
        await Faults.Seconds(30);
        using ProcessorLoad voters = new(run.Deployment.Processes.Take(Layout.Voters)),
            others = new(run.Deployment.Processes.Skip(Layout.Voters));
        var since = Record.Now;
        await Faults.Seconds(60);
        run.Figures["a voter, % of a core"] = $"{100 * voters.CoresBetween(since, Record.Now) / Layout.Voters:0.00}";
        run.Figures["another member, % of a core"] = $"{100 * others.CoresBetween(since, Record.Now) / run.Deployment.Layout.Clients:0.00}";
        run.Deployment.SetQuiet(false);
    }

    private static async Task SaturateLinkAsync(Run run)
    {
        const int Messages = 360;
        var receiver = run.Deployment[2];
        run.Deployment.Network.Throttle(1, 2);
        for (var i = 0; i < Messages; i++)
            run.Deployment[1].Command($"bulk {Layout.AddressOf(2)}");

        // The transfer takes 19 s. Later requests queue behind it, so all has arrived when the cluster is whole.
        await Faults.Seconds(19);
        await run.RecoverAsync();
        var lost = Messages - receiver.Recorded<BulkReceived>().Count();
        run.Figures["messages lost"] = $"{lost} of {Messages}";
        if (lost > 0)
            run.Report($"A busy link lost {lost} messages.");
    }

    private static Task QuarantineAsync(Run run, int oldest)
    {
        run.Faults.Quarantine(oldest, by: Voter(oldest + 1));
        return Faults.Seconds(15);
    }

    private static async Task StarveNeededVoterAsync(Run run, int oldest)
    {
        var away = run.Faults.StopAsync(Voter(oldest + 2), Signal.Terminate, 65);
        await run.Deployment[Voter(oldest + 2)].Exit;
        await Task.WhenAll(away, run.Faults.StarveAsync(Voter(oldest + 1), 55));
    }

    /// <summary>The busy singleton needs 6 s to stop, which must not delay the other.</summary>
    private static async Task HandOverAsync(Run run)
    {
        for (var i = 0; i < Layout.Voters; i++)
        {
            await run.Faults.StopAsync(run.Deployment.Oldest, Signal.Terminate, 0);
            await run.RecoverAsync();
        }

        var instances = Instance.In(run.Deployment.Processes).FindAll(instance => instance.Actor == ActorNames.Singleton);
        var gaps = instances.Zip(instances.Skip(1), (former, next) => next.Start.At - former.End);
        run.Figures["time without a singleton, s"] = $"{gaps.Min():0.00}-{gaps.Max():0.00}";
    }

    /// <summary>Akka's hand-off waits for the region that is cut off, and misses that the shard's own region stops meanwhile.</summary>
    private static async Task InterruptHandOffAsync(Run run)
    {
        var hosts = Instance.In(run.Deployment.Processes).Where(i => i.End is null && ActorNames.Idle.Contains(i.Actor));
        var stopping = hosts.Select(instance => instance.Process.Index).Except([run.Deployment.Oldest]).Max();
        var outage = run.Faults.IsolateAsync([run.Deployment.Members.Except([stopping]).Max()], run.FailoverTime);
        await Task.WhenAll(outage, run.Faults.StopAsync(stopping, Signal.Terminate, 0));
    }

    private static async Task RollAsync(Run run)
    {
        foreach (var member in run.Deployment.Members)
        {
            run.Deployment[member].Command($"request {string.Join(' ', Enumerable.Range(0, 1000).Select(i => $"entity:more{i}"))}");
            await run.RecoverAsync(limit: 60);
            await run.Faults.StopAsync(member, Signal.Terminate, 0);
            await run.RecoverAsync();
        }
    }

    /// <summary>The last member stops without a quorum.</summary>
    private static async Task StopAllAsync(Run run)
    {
        foreach (var member in run.Deployment.Members)
        {
            // Long enough for the last member to lose its session.
            await Faults.Seconds(member == Layout.Voters - 1 ? 12 : 0);
            var start = Record.Now;
            run.Deployment.Hold(member);
            await run.Faults.StopAsync(member, Signal.Terminate, 0);
            run.Figures[$"stop number {member + 1}, s"] = $"{Record.Now - start:0.0}";
        }

        foreach (var member in run.Deployment.Members)
            run.Deployment.Release(member);
    }
}

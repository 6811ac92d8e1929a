using Akka.Consensus.Chaos.Application;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>Attacks a partitioned worker, and measures how soon its partitions run again.</summary>
internal static class PartitionScenarios
{
    private const double RestartLimit = 60;

    public static IEnumerable<Scenario> All =>
    [
        new("partitions", new(Clients: 1) { Backlog = 0, Partitions = 22, PartitionKeys = 40 }, (run, _) => AttackAsync(run))
        {
            HasOwnFigures = true,
            WarmUp = 0,
        },
        new("partitions-2000", new() { Backlog = 0, Partitions = 2000 }, (run, _) => MeasureAsync(run)) { HasOwnFigures = true },
    ];

    /// <summary>Whether these members run each partition, in shares that differ by at most one.</summary>
    public static bool IsBalanced(Deployment deployment, IEnumerable<int> members)
    {
        var running = PartitionsOf(deployment).FindAll(instance => instance.End is null);
        var shares = members.Select(member => running.Count(instance => instance.Process == deployment[member])).ToList();
        var count = deployment.Layout.Partitions;
        return running.DistinctBy(instance => instance.Actor).Count() == count && shares.Sum() == count && shares.Max() - shares.Min() <= 1;
    }

    private static List<Instance> PartitionsOf(Deployment deployment) => Instance.In(deployment.Processes)
        .FindAll(instance => instance.Actor.StartsWith(PartitionRecorder.Prefix(deployment.Layout.Partitions), StringComparison.Ordinal));

    /// <summary>Each recovery checks that no key had two owners, and that the shares are even again.</summary>
    private static async Task AttackAsync(Run run)
    {
        var (deployment, faults) = (run.Deployment, run.Faults);
        await Task.WhenAll(faults.StopAsync(0, Signal.Kill, 2), faults.StopAsync(3, Signal.Terminate, 0));
        await run.RecoverAsync(RestartLimit);
        await faults.PauseAsync(1, 15);
        await run.RecoverAsync(RestartLimit);
        await Task.WhenAll(faults.IsolateAsync([3], 15), faults.StopAsync(2, Signal.Terminate, 0));
        await run.RecoverAsync(RestartLimit);
        await faults.IsolateAsync([.. deployment.Members], 15);
        await run.RecoverAsync(RestartLimit);

        // A rollout to another number, in which the last replica with the former number crashes.
        deployment.Layout = deployment.Layout with { Partitions = 13 };
        foreach (var member in deployment.Members)
        {
            var former = deployment[member];
            await faults.StopAsync(member, member == deployment.Members[^1] ? Signal.Kill : Signal.Terminate, 0);
            await run.UntilAsync(() => deployment[member] != former && deployment[member].IsReady, $"Member {member} does not return.");
        }
    }

    private static async Task MeasureAsync(Run run)
    {
        var deployment = run.Deployment;
        var firstGrant = Instance.In(deployment.Processes).First(instance => instance.Start.Token > 0).Start.At;
        var firstStarts = PartitionsOf(deployment).DistinctBy(instance => instance.Actor);
        run.Figures["first lock until all have run, s"] = $"{firstStarts.Max(instance => instance.Start.At) - firstGrant:0.00}";
        run.Figures["first lock until even shares, s"] = $"{PartitionsOf(deployment)[^1].Start.At - firstGrant:0.00}";

        var leaver = deployment[2];
        await TakeOverAsync(run, leaver, Signal.Terminate, "a graceful stop", since => since);

        // Another member waits for a lock of the victim, and gets it when the victim's session has ended.
        var (victim, waiter, name) = (deployment[1], deployment[0], $"held/{Guid.NewGuid()}");
        victim.Command($"lock {name}");
        await run.UntilAsync(() => victim.Recorded<Locked>().Any(locked => locked.Name == name), "A free lock is not granted.");
        waiter.Command($"lock {name}");
        await TakeOverAsync(run, victim, Signal.Kill, "a crash, after its session",
            _ => waiter.Recorded<Locked>().Single(locked => locked.Name == name).At);
    }

    private static async Task TakeOverAsync(Run run, MemberProcess process, Signal signal, string title, Func<double, double> from)
    {
        var deployment = run.Deployment;
        var share = PartitionsOf(deployment).Count(instance => instance.End is null && instance.Process == process);
        deployment.SetQuiet(true);
        deployment.Hold(process.Index);
        await Faults.Seconds(5);
        var since = Record.Now;
        await run.Faults.StopAsync(process.Index, signal, 0);

        // Judging the records takes processor time, which the members need now.
        await Faults.Seconds(signal == Signal.Kill ? 15 : 2);
        await run.UntilAsync(() => IsBalanced(deployment, deployment.Members.Except([process.Index])), "The others do not take over.");
        var moved = PartitionsOf(deployment).FindAll(instance => instance.Start.At > since);
        run.Figures[$"{title}, s"] = $"{moved[^1].Start.At - from(since):0.00}";
        if (moved.Count != share)
            run.Report($"{moved.Count} partitions moved, but member {process.Index} had {share}.");
        deployment.Release(process.Index);
        deployment.SetQuiet(false);
        await run.RecoverAsync(RestartLimit);
    }
}

namespace Akka.Consensus.Chaos.Driver;

/// <summary>Faults that hit several voters, and must not cost the other members their sessions.</summary>
internal static class QuorumScenarios
{
    private static readonly Layout Three = new() { Backlog = 0 };
    private static readonly Layout Seven = Three with { Learners = 4 };

    public static IEnumerable<Scenario> All => new Scenario[]
    {
        new("drain-two", Seven, DrainAsync),
        new("kill-two", Seven, (run, oldest) => StopAsync(run, TwoVoters(run, oldest), Signal.Kill, run.FailoverTime)),
        new("pause-two-of-seven", Seven, (run, oldest) => Task.WhenAll(TwoVoters(run, oldest).Select(m => run.Faults.PauseAsync(m, 15)))),
        new("hanging-disks", Three, (run, _) => run.Faults.HangDisksAsync([.. run.Deployment.Members], 22)),
        new("slow-disks", Three, (run, _) => run.Faults.SlowDisksAsync([.. run.Deployment.Members], delay: 2, 30)),
        new("cpu-limit", Three, (run, _) => LimitCpuAsync(run)),
        new("lost-zone", Seven with { HasZones = true }, (run, _) => LoseZoneAsync(run)),
        new("scale-to-three", Seven, (run, _) => StopAsync(run, run.Deployment.Members.Skip(3), Signal.Terminate, 15)),
        new("roll-in-pairs", Seven, (run, _) => RollAsync(run)),
    }.Select(scenario => scenario with { KeepsSessions = true });

    public static Task LimitCpuAsync(Run run) => run.Faults.StutterAsync([.. run.Deployment.Members], 60, seed: 0);

    private static List<int> TwoVoters(Run run, int oldest) => [.. run.Deployment.Voters.Except([oldest]).Take(2)];

    private static Task StopAsync(Run run, IEnumerable<int> members, Signal signal, double seconds) =>
        Task.WhenAll(members.Select(member => run.Faults.StopAsync(member, signal, seconds)));

    private static async Task DrainAsync(Run run, int oldest)
    {
        var voters = TwoVoters(run, oldest);
        var first = run.Faults.StopAsync(voters[0], Signal.Terminate, 25);
        await Faults.Seconds(10);
        await Task.WhenAll(first, run.Faults.StopAsync(voters[1], Signal.Terminate, 15));
    }

    /// <summary>The zone of all three first voters.</summary>
    private static async Task LoseZoneAsync(Run run)
    {
        var zone = run.Deployment.Members.Where(member => Layout.ZoneOf(member) == Layout.ZoneOf(0)).ToList();
        var isPlain = run.Deployment.Layout.IsPlain;
        for (var end = Record.Now + 30; !isPlain && zone.TrueForAll(run.Deployment.Voters.Contains) && Record.Now < end;)
            await Faults.Seconds(1);
        await Faults.Seconds(2);
        await StopAsync(run, zone, Signal.Kill, run.FailoverTime);
    }

    private static async Task RollAsync(Run run)
    {
        foreach (var pair in run.Deployment.Members.Reverse().Chunk(2))
        {
            await StopAsync(run, pair, Signal.Terminate, 0);
            await run.RecoverAsync();
        }
    }
}

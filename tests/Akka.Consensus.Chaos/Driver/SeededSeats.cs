namespace Akka.Consensus.Chaos.Driver;

/// <summary>Rounds for voters in the database. Each has one event of a deployment, and a fault that overlaps it.</summary>
/// <remarks>
/// Each process has a new address and an empty folder, and may exit to take another seat. A recovery has more time than on disks, because
/// it may include the start of all replicas and the <c>takeover-wait</c>.
/// </remarks>
internal static class SeededSeats
{
    private const int Replicas = 3;
    private const int TakeoverWait = 20;
    private const double LatestStart = 12;
    private const double RecoveryLimit = TakeoverWait + SeatScenarios.StartLimit;

    /// <param name="seed">An even one has a bank, and an odd one our transport.</param>
    /// <param name="seconds">No further round begins after this time.</param>
    /// <returns>Whether there was no violation.</returns>
    public static async Task<bool> RunAsync(int seed, int seconds)
    {
        var isOdd = int.IsOddInteger(seed);
        var layout = new Layout
        {
            Seats = Replicas,
            TakeoverWait = TakeoverWait,
            HandOffTimeout = 15,
            HasBank = !isOdd,
            HasOurTransport = isOdd,
        };
        var random = new Random(seed);
        Deployment.Say($"seed {seed}: {layout}");
        await using var run = new Run(layout);
        await run.StartAsync();
        run.Faults.MayCostSeats = true;
        var events = EventsOf(run);
        random.Shuffle(events);
        for (var (end, round) = (Record.Now + seconds, 0); run.HasPassed && Record.Now < end; round++)
        {
            var (name, runAsync, overlaps) = events[round % events.Length];
            Deployment.Say(name);
            await Task.WhenAll(runAsync(), overlaps ? InjectAsync(run, new Random(random.Next())) : Task.CompletedTask);
            var endedAt = Record.Now;
            await run.RecoverAsync(RecoveryLimit, checksBank: layout.HasBank);
            if (layout.HasBank)
                await BankAudit.CheckCommitsResumeAsync(run, endedAt, RecoveryLimit);
        }

        if (layout.HasBank)
            await BankAudit.CheckAsync(run);
        Deployment.Say($"seed {seed} {(run.HasPassed ? "passed" : "failed")}");
        return run.HasPassed;
    }

    private static (string Name, Func<Task> RunAsync, bool Overlaps)[] EventsOf(Run run)
    {
        var rollouts = new Rollouts(run);
        return
        [
            ("A rollout with surge", rollouts.SurgeAsync, true),
            ("Blue and green", rollouts.BlueGreenAsync, true),
            ("Three to one to three", ScaleAsync, true),
            ("Three to zero to three", () => rollouts.ReplaceAllAsync(Signal.Terminate), true),
            ("All are killed", () => rollouts.ReplaceAllAsync(Signal.Kill), true),
            ("A pause beyond takeover-wait", () => run.Faults.PauseAsync(run.Deployment.Oldest, 2 * TakeoverWait), true),

            // A dump needs the database, and a restore would undo transfers that the bank has acknowledged.
            run.Deployment.Layout.HasBank
                ? ("A copy of the database", () => SeatScenarios.CopyAsync(run), false)
                : ("A restore", rollouts.RestoreAsync, false),
        ];

        async Task ScaleAsync()
        {
            await rollouts.ShrinkAsync(to: 1);
            await Faults.Seconds(5);
            rollouts.Grow(Replicas);
        }
    }

    private static async Task InjectAsync(Run run, Random random)
    {
        var (faults, pick, seconds, kind) = (run.Faults, random.Next(), 3 + 27 * random.NextDouble(), random.Next(6));
        await Faults.Seconds(LatestStart * random.NextDouble());
        var members = run.Deployment.Members;
        await ((members.Count == 0 ? kind % 2 : kind) switch
        {
            0 => faults.LoseDatabaseAsync(isSilent: false, seconds),
            1 => faults.LoseDatabaseAsync(isSilent: true, seconds),
            2 => faults.CutFromDatabaseAsync(members[pick % members.Count], seconds),
            3 => faults.PauseAsync(members[pick % members.Count], seconds),
            4 => faults.StopAsync(members[pick % members.Count], Signal.Kill, seconds: 0),
            _ => faults.StallDatabaseAsync(seconds, withReads: int.IsOddInteger(pick)),
        });
    }
}

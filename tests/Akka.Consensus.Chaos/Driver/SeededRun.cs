using Akka.Consensus.Chaos.Application;

namespace Akka.Consensus.Chaos.Driver;

/// <summary>Rounds of two or three overlapping faults. A seed fixes the faults and their times, but not how the processes react.</summary>
/// <remarks>
/// With a bank, each round also stalls the bank's database, or transfers to an account that cannot start. After the last round, a voter
/// loses its disk during the transfers. <see cref="Run.RecoverAsync"/> judges each round.
/// </remarks>
internal static class SeededRun
{
    private const double LatestStart = 8;
    private const double Shortest = 3;
    private const double Longest = 30;
    private const double ShortestStall = 10;
    private const double LongestStall = 40;
    private const double FastestSync = 0.3;
    private const double SlowestSync = 3;

    /// <param name="seed">An odd one selects our transport, a multiple of three five voters, and one of five standalone voters. The other
    /// multiples of two or seven have a bank. All but the multiples of four have witnesses.</param>
    /// <param name="seconds">No further round begins after this time.</param>
    /// <returns>Whether there was no violation.</returns>
    public static async Task<bool> RunAsync(int seed, int seconds)
    {
        // With the default timeout, Akka itself can exceed the time for a recovery: see the scenario interrupted-hand-off.
        var members = seed % 5 == 0 ? new Layout(Clients: 3) { HasStandaloneVoters = true }
            : seed % 3 == 0 ? new Layout(Learners: 3)
            : new Layout(Learners: 1, Clients: 1) { HasBank = seed % 2 == 0 || seed % 7 == 0 };
        var layout = members with { HasOurTransport = int.IsOddInteger(seed), HandOffTimeout = 15, ProvesExits = seed % 4 != 0 };
        var (random, witnesses, bank) = (new Random(seed), new Random(~seed), new Random(seed ^ int.MaxValue));
        Deployment.Say($"seed {seed}: {layout}");
        await using var run = new Run(layout);
        await run.StartAsync();
        for (var (end, round) = (Record.Now + seconds, 0); run.HasPassed && Record.Now < end; round++)
        {
            var oldest = run.Deployment.Oldest;
            var killing = layout.ProvesExits ? KillWitnessAsync(run, witnesses) : Task.CompletedTask;
            var ofBank = layout.HasBank ? InjectIntoBankAsync(run, isStall: int.IsOddInteger(seed ^ round), bank) : Task.CompletedTask;
            await Task.WhenAll(Enumerable.Range(0, random.Next(2, 4)).Select(_ => InjectAsync(run, oldest, new Random(random.Next()))));
            await Task.WhenAll(killing, ofBank);
            var endedAt = Record.Now;
            await run.RecoverAsync(checksBank: layout.HasBank);
            if (layout.HasBank)
                await BankAudit.CheckCommitsResumeAsync(run, endedAt);
        }

        if (layout.HasBank)
            await BankAudit.CheckAroundLostDiskAsync(run, random);
        Deployment.Say($"seed {seed} {(run.HasPassed ? "passed" : "failed")}");
        return run.HasPassed;
    }

    /// <summary>The next round starts it again, and it may then find the file of a process that exited long before.</summary>
    private static async Task KillWitnessAsync(Run run, Random random)
    {
        var replicas = run.Deployment.Layout.Replicas.ToList();
        replicas.ForEach(run.Deployment.Witnesses.Start);
        await Faults.Seconds(LatestStart * random.NextDouble());
        var member = replicas[random.Next(replicas.Count)];
        Deployment.Say($"Kill: the witness of member {member}");
        run.Deployment.Witnesses.Kill(member);
    }

    /// <summary>The two faults take turns, so that two rounds have both.</summary>
    private static async Task InjectIntoBankAsync(Run run, bool isStall, Random random)
    {
        var (isVariant, length, number) = (random.Next(2) == 0, random.NextDouble(), random.Next());
        await Faults.Seconds(LatestStart * random.NextDouble());
        if (isStall)
        {
            await run.Faults.StallDatabaseAsync(ShortestStall + (LongestStall - ShortestStall) * length, withReads: isVariant);
            return;
        }

        var account = isVariant ? BrokenAccount.Unknown(number) : BrokenAccount.Unrecoverable(number);
        await run.Faults.TransferToBrokenAsync(account, Shortest + (Longest - Shortest) * length);
    }

    private static async Task InjectAsync(Run run, int oldest, Random random)
    {
        var (faults, count) = (run.Faults, run.Deployment.Layout.Count);
        var member = random.Next(3) == 0 ? oldest : random.Next(count);
        var other = (member + random.Next(1, count)) % count;
        var seconds = Shortest + (Longest - Shortest) * random.NextDouble();
        var isVariant = random.Next(2) == 0;
        int[] disks = isVariant ? [.. run.Deployment.Members] : [member];
        Func<Task>[] kinds =
        [
            () => faults.StopAsync(member, Signal.Kill, isVariant ? 0 : seconds),
            () => faults.StopAsync(member, Signal.Terminate, isVariant ? 0 : seconds / 2),
            () => faults.PauseAsync(member, seconds),
            () => faults.StutterAsync([member], seconds, random.Next()),
            () => faults.StarveAsync(member, seconds),
            () => faults.CutLinkAsync(member, other, seconds + LatestStart, isOneWay: isVariant),
            () => faults.IsolateAsync([member], seconds, resets: isVariant),
            () => faults.IsolateAsync([.. run.Deployment.Members], seconds, resets: isVariant),
            () => faults.HangDisksAsync(disks, seconds),
            () => faults.SlowDisksAsync(disks, FastestSync + (SlowestSync - FastestSync) * random.NextDouble(), seconds),
            () => faults.FailWritesAsync(member % Layout.Voters, seconds),
            () => faults.StartSlowlyAsync(member, seconds),
        ];
        await Faults.Seconds(LatestStart * random.NextDouble());
        await kinds[random.Next(kinds.Length)]();
    }
}

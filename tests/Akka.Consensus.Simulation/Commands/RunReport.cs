using Akka.Consensus.Simulation.Campaigns;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Commands;

/// <summary>Runs a campaign and prints its results. The first failure is shrunk.</summary>
internal sealed class RunReport(Subject subject, TextWriter output, CancellationToken cancelled)
{
    private const int ShrinkEffort = 30;

    private static readonly TimeSpan ShrinkTime = TimeSpan.FromSeconds(30);

    public int Run(CampaignOptions options)
    {
        var progress = new Progress();
        var campaign = new Campaign(subject, options, cancelled)
        {
            Told = (run, soFar) =>
            {
                if (run.Failure is not null)
                    PrintFailure(run);
                progress.Say(() =>
                    $"{soFar.Seeds:N0} of {options.Seeds:N0} seeds, {soFar.Steps / progress.Elapsed.TotalSeconds:N0} steps/s");
            },
        };
        var result = campaign.Run();
        Print(result, options);
        if (cancelled.IsCancellationRequested)
            return result.Failures.Count > 0 ? ExitCodes.Wrong : ExitCodes.Interrupted;
        if (result.Failures is [var first, ..])
            Shrink(first);

        // With a time limit, the speed of the machine decides how many seeds run, and so which probes are hit.
        var isFine = options.Limit == TimeSpan.MaxValue ? result.IsFine : result.Failures.Count == 0;
        return isFine ? ExitCodes.Fine : ExitCodes.Wrong;
    }

    /// <summary>Starts no try after <see cref="ShrinkTime"/>. The command <c>shrink</c> allows a longer search.</summary>
    private void Shrink(RunResult failed)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancelled);
        limit.CancelAfter(ShrinkTime);
        new ShrinkReport(output, limit.Token).Shrink(new AskedRun(subject, failed.Seed), ShrinkEffort);
    }

    private void Print(CampaignResult result, CampaignOptions options)
    {
        if ((ulong)result.Seeds < options.Seeds)
            output.Line($"ended early, after {result.Seeds:N0} of {options.Seeds:N0} seeds");
        output.Line($"{result.Seeds:N0} seeds, {result.Steps:N0} steps, {result.Done:N0} {subject.Unit}");
        output.Line($"{result.Time.TotalHours:N1} hours of virtual time");
        PrintFaults(result);
        PrintProbes(result);
        PrintExcuses(result);
        output.Line($"{result.Failures.Count} violations");
        if (result.Slowest is not { } slowest)
            return;
        var seconds = result.Took.TotalSeconds;
        output.Line($"{seconds:N1} s with {options.Parallel} threads: {result.Steps / seconds:N0} steps/s");
        output.Line($"the slowest was seed {slowest.Run.Seed}: {slowest.Took.TotalSeconds:N2} s for {slowest.Run.Steps:N0} steps");
    }

    private void PrintFaults(CampaignResult result)
    {
        var total = result.Faults.Total;
        output.Line($"{total:N0} faults, one in {(decimal)result.Steps / Math.Max(1, total):N1} steps:");
        foreach (var row in FaultTable.Rows.Where(r => result.Faults[r.Fault] > 0))
            output.Line($"{result.Faults[row.Fault],14:N0}  {FaultTable.Name(row.Fault)}");
        if (result.HasTooFewFaults)
            output.Line($"TOO FEW FAULTS: there must be one in {CampaignResult.StepsForAFault} steps");
    }

    private void PrintProbes(CampaignResult result)
    {
        output.Line($"{subject.Probes.Count(p => result.Probes[p] > 0)} of {subject.Probes.Count} probes hit:");
        foreach (var probe in subject.Probes)
            output.Line($"{result.Probes[probe],14:N0}  {probe}");
        foreach (var missed in result.Missed)
            output.Line($"NEVER HIT: {missed}: the faults are too tame, or the seeds too few");
    }

    private void PrintExcuses(CampaignResult result)
    {
        var used = Probes.Of<Excuse>().Where(e => result.ExcusedSeeds[e] > 0).ToList();
        output.Line($"{used.Count} excuses used, with the number of seeds:");
        foreach (var excuse in used)
            output.Line($"{result.ExcusedSeeds[excuse],14:N0}  {excuse}");
    }

    private void PrintFailure(RunResult run)
    {
        output.Line($"VIOLATION in seed {run.Seed} at {run.Time / 1e6:N3} s, step {run.Steps:N0}: {run.Failure!.Message}");
        output.Line($"  {new AskedRun(subject, run.Seed).Command} --trace");
    }
}

using Akka.Consensus.Simulation.Campaigns;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Commands;

/// <summary><c>shrink</c>: searches for the smallest run that fails like a given one, and prints the command that replays it.</summary>
internal sealed class ShrinkReport(TextWriter output, CancellationToken cancelled)
{
    private const long Million = 1_000_000;

    /// <param name="asked">The run that fails.</param>
    /// <param name="effort">How many million steps to spend.</param>
    public int Shrink(AskedRun asked, int effort)
    {
        var failed = asked.Run();
        if (failed.Failure is null)
        {
            output.Line($"seed {asked.Seed} does not fail: there is nothing to shrink");
            return ExitCodes.Fine;
        }

        var progress = new Progress();
        var shrinker = new Shrinker(asked.Run, cancelled)
        {
            Found = smaller => progress.Say(() => $"after {smaller.Tries} tries:{smaller.Changes}"),
        };
        var smallest = shrinker.Shrink(failed, asked.Changes, effort * Million);
        output.Line($"shrunk in {smallest.Tries} tries, from");
        Print(failed);
        output.Line($"to");
        Print(smallest.Run);
        output.Line($"see it with");
        output.Line($"  {(asked with { Changes = smallest.Changes }).Command} --trace");
        return ExitCodes.Wrong;
    }

    private void Print(RunResult run)
    {
        var injected = FaultTable.Rows.Where(r => run.Faults[r.Fault] > 0).Select(r => $"{run.Faults[r.Fault]} {FaultTable.Name(r.Fault)}");
        output.Line($"  {run.Failure!.Message}");
        output.Line($"  {Size(run.Size)}{run.Steps:N0} steps in {run.Time / 1e6:N3} s");
        output.Line($"  {run.Faults.Total:N0} faults: {string.Join(", ", injected.DefaultIfEmpty("none"))}");
    }

    private static string Size(RunSize size) =>
        size == default ? "" : $"{size.Nodes} nodes, {size.Clients} clients, {size.Locks} locks, ";
}

using System.Diagnostics;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Commands;

/// <summary><c>mutants</c>: prints a table of the mutants, with the seed that caught each.</summary>
internal sealed class MutantsReport(TextWriter output, CancellationToken cancelled)
{
    /// <summary>Runs the mutants whose name contains a text. Tries the known seed of each first, if there is one.</summary>
    public int Run(IReadOnlyList<Mutant> all, string only, Func<Mutant, ulong>? known = null)
    {
        var mutants = all.Where(m => m.Name.Contains(only, StringComparison.OrdinalIgnoreCase)).ToList();
        if (mutants.Count == 0)
        {
            output.Line($"no mutant has '{only}' in its name; there are:");
            foreach (var mutant in all)
                output.Line($"  {mutant.Name}");
            return ExitCodes.Wrong;
        }

        var width = mutants.Max(m => m.Name.Length);
        output.Line($"{"MUTANT".PadRight(width)}  SEED  LIMIT  SECONDS  CAUGHT BY, OF THOSE THAT COUNT");
        var caught = 0;
        foreach (var mutant in mutants)
        {
            if (cancelled.IsCancellationRequested)
                return ExitCodes.Interrupted;
            var watch = Stopwatch.StartNew();
            var run = mutant.Catch(known?.Invoke(mutant));
            caught += run is null ? 0 : 1;
            var (seed, by) = run is null ? ("-", "NOT CAUGHT") : ($"{run.Seed}", run.Failure!.Id);
            var expected = mutant.By is [var one] && one == by ? "" : $", of {string.Join(" ", mutant.By)}";
            output.Line($"{mutant.Name.PadRight(width)}  {seed,4}  {mutant.Seeds,5}  {watch.Elapsed.TotalSeconds,7:N2}  {by}{expected}");
        }

        output.Line($"{caught} of {mutants.Count} mutants caught");
        return caught == mutants.Count ? ExitCodes.Fine : ExitCodes.Wrong;
    }
}

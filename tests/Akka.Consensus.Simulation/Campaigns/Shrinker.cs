using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Campaigns;

/// <summary>The smallest run that was found to fail in the same way.</summary>
/// <param name="Changes">The plan changes that produce it.</param>
/// <param name="Run">Its result.</param>
/// <param name="Tries">How many runs were tried.</param>
internal sealed record ShrunkRun(PlanChanges Changes, RunResult Run, int Tries);

/// <summary>
/// Shrinks a failing run: fewer nodes, clients, locks and kinds of faults, lower rates, less time. A change is kept if the run still
/// violates the same invariant. A smaller cluster executes differently, so each change is also tried with other random numbers.
/// </summary>
/// <remarks>Greedy delta debugging (Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input", TSE 2002, §3).</remarks>
/// <param name="run">Runs a seed of the failing subject.</param>
/// <param name="cancelled">Ends the search early.</param>
internal sealed class Shrinker(Func<RunRequest, RunResult> run, CancellationToken cancelled = default)
{
    private const int FirstVariations = 2;
    private const int MaxVariations = 64;

    // The cost of setting up a run, in steps. Even the shortest run is charged this much.
    private const int StepsOfATry = 1000;

    private PlanChanges _smallest = PlanChanges.None;
    private RunResult? _run;
    private long _budget;
    private int _tries;

    /// <summary>Called whenever a smaller run has been found.</summary>
    public Action<ShrunkRun>? Found { get; init; }

    /// <summary>Shrinks a failed run.</summary>
    /// <param name="failed">The run.</param>
    /// <param name="changes">How the run differs from the plan of its seed.</param>
    /// <param name="budget">The approximate total number of steps for all tries.</param>
    public ShrunkRun Shrink(RunResult failed, PlanChanges changes, long budget)
    {
        (_smallest, _run, _tries) = (changes, failed, 0);

        // Shrink size and faults first, and time last: with other random numbers the same failure may take longer to occur.
        _budget = budget * 2 / 3;
        Try(Fewer);
        _budget += budget / 3;
        ShortenByVariation();
        Try(Shorter);
        return new ShrunkRun(_smallest, _run, _tries);
    }

    private bool IsOver => _budget <= 0 || cancelled.IsCancellationRequested;

    /// <summary>Continues from each smaller run that is found, with an increasing number of variations, until no candidate fails.</summary>
    private void Try(Func<IEnumerable<PlanChanges>> candidates)
    {
        for (var variations = FirstVariations; variations <= MaxVariations && !IsOver; variations *= 2)
        {
            while (!IsOver && candidates().Any(c => IsAccepted(c, variations)))
            {
                // a smaller run was found: start again from it
            }
        }
    }

    private IEnumerable<PlanChanges> Fewer()
    {
        var (changes, size) = (_smallest, _run!.Size);
        var active = _run.Plan.Rates.Active.ToList();
        for (var nodes = 1; nodes < size.Nodes; nodes++)
            yield return changes with { Nodes = nodes };
        if (active.Count > 1)
        {
            yield return Without(changes, active);
            yield return Without(changes, active.Take(active.Count / 2));
            yield return Without(changes, active.Skip(active.Count / 2));
        }

        foreach (var fault in active.OrderBy(f => _run.Faults[f]))
            yield return Without(changes, [fault]);
        for (var clients = 1; clients < size.Clients; clients++)
            yield return changes with { Clients = clients };
        if (size.Locks > 1)
            yield return changes with { Locks = 1 };
        if (size.Locks > 0 && !changes.HasUsualLimits)
            yield return changes with { HasUsualLimits = true };
        foreach (var percent in (int[])[10, 30, 60])
        {
            if (active.Count > 0 && changes.Rates * percent / 100 > 0)
                yield return changes with { Rates = changes.Rates * percent / 100 };
        }
    }

    private IEnumerable<PlanChanges> Shorter()
    {
        var time = _run!.Plan.FaultyTime;
        if (_run.Time < time)
            yield return _smallest with { Until = _run.Time + 1 };
        foreach (var percent in (int[])[25, 50, 75])
        {
            var shorter = time * percent / 100 / Schedule.Millisecond * Schedule.Millisecond;
            if (shorter > 0)
                yield return _smallest with { Until = shorter };
        }
    }

    /// <summary>Looks for a variation of the same plan that fails sooner, and so has a shorter trace.</summary>
    private void ShortenByVariation()
    {
        for (var variation = 1; variation <= MaxVariations && !IsOver; variation++)
        {
            var changes = _smallest with { Variation = variation };
            if (Run(changes) is { } run && run.Steps < _run!.Steps)
                Accept(changes, run);
        }
    }

    private static PlanChanges Without(PlanChanges changes, IEnumerable<Fault> faults) => changes with
    {
        Without = [.. changes.Without.Concat(faults.Where(f => !changes.With.Contains(f))).Distinct().Order()],
        With = [.. changes.With.Except(faults)],
    };

    private bool IsAccepted(PlanChanges candidate, int variations)
    {
        for (var variation = 0; variation < variations && !IsOver; variation++)
        {
            // Try the variation of the current failing run first.
            var changes = candidate with { Variation = variation == 0 ? _smallest.Variation : variation };
            if (Run(changes) is not { } run)
                continue;
            Accept(changes, run);
            return true;
        }

        return false;
    }

    /// <summary>Returns null if the run does not fail in the same way.</summary>
    private RunResult? Run(PlanChanges changes)
    {
        var tried = run(new RunRequest(_run!.Seed) { Changes = changes });
        _tries++;
        _budget -= Math.Max(tried.Steps, StepsOfATry);
        return tried.Failure?.Id == _run.Failure!.Id ? tried : null;
    }

    private void Accept(PlanChanges changes, RunResult run)
    {
        (_smallest, _run) = (changes, run);
        Found?.Invoke(new ShrunkRun(changes, run, _tries));
    }
}

namespace Akka.Consensus.TestKit.Virtual;

/// <summary>The result of one run. It is complete after <see cref="Conclude"/>.</summary>
internal sealed class Verdict(SimulationRun run, List<int> injected)
{
    private readonly List<SwallowedExceptions.Throw> _suspects = run.Swallowed.Suspects();
    private SimulationRun? _run = run;

    public Script Script { get; } = run.Script;

    public Timeline Timeline { get; } = run.Timeline;

    /// <inheritdoc cref="SimulationRun.Goals"/>
    public Dictionary<string, bool> Goals { get; } = run.Goals;

    public Failure? Failure { get; private set; } = run.Failure;

    /// <inheritdoc cref="Nemesis.Injected"/>
    public List<int> Injected => injected;

    /// <summary>Whether concluding it takes a garbage collection.</summary>
    public bool HasSuspects => _suspects.Count > 0;

    /// <summary>
    /// Finds the failed tasks that nobody awaits, which .NET reports when it collects them. While the runs are reachable, those are the
    /// tasks that no code can await any more. Afterwards they include those in fields and variables, which count only if they are overdue.
    /// </summary>
    public static void Conclude(List<Verdict> verdicts)
    {
        FindUnobserved(verdicts, counts: _ => true);
        verdicts.ForEach(verdict => verdict.ReleaseRun());
        FindUnobserved(verdicts, counts: thrown => thrown.IsOverdue);
        foreach (var failed in verdicts.Where(verdict => verdict.Failure is not null))
            failed.Timeline.Add("test", $"fails: {failed.Failure!.Kind}", isNotable: true);
    }

    private static void FindUnobserved(List<Verdict> verdicts, Predicate<SwallowedExceptions.Throw> counts)
    {
        if (!verdicts.Exists(verdict => verdict._suspects.Exists(counts)))
            return;

        // An object that is waiting for its finalizer keeps what it refers to alive for one more collection.
        for (var pass = 0; pass < 2; pass++)
        {
            GC.Collect();
            GC.WaitForPendingFinalizers();
        }

        foreach (var verdict in verdicts)
        {
            if (verdict._suspects.Find(thrown => thrown.IsUnobserved && counts(thrown)) is { } first)
                verdict.Report(first);
        }
    }

    private void ReleaseRun()
    {
        _run?.Timeline.End();
        _run = null;
    }

    private void Report(SwallowedExceptions.Throw thrown)
    {
        var name = thrown.Exception.GetType().Name;
        Timeline.Add(thrown.Who, $"threw {name} at {Timeline.Seconds(thrown.At)}, in a task that nobody awaits", isNotable: true);
        Failure ??= new Failure($"a task that nobody awaits threw {name}", thrown.Exception);
        _suspects.Clear();
    }
}

namespace Akka.Consensus.Simulation.Kit;

/// <summary>A system under simulation: its cores, its workload and its invariants.</summary>
internal abstract class Subject
{
    /// <summary>The name of its command.</summary>
    public abstract string Name { get; }

    /// <summary>The unit of its work, in the plural.</summary>
    public abstract string Unit { get; }

    /// <summary>Branches that runs should reach. A campaign fails if it never hits one of them, because its faults are too mild.</summary>
    public abstract IReadOnlyList<Enum> Probes { get; }

    /// <summary>
    /// The names of all checked rules, as they appear in violations. Each is the only oracle of at least one of <see cref="Mutants"/>, so
    /// an oracle that is deleted or disabled is noticed.
    /// </summary>
    public abstract IReadOnlyList<string> Oracles { get; }

    /// <summary>Variants of the subject with known bugs.</summary>
    public abstract IReadOnlyList<Mutant> Mutants { get; }

    /// <summary>The command-line options, after the seed, that select this variant of the subject.</summary>
    public virtual string Options => "";

    /// <summary>Whether the numbers of nodes, clients and locks can be set on the command line.</summary>
    public virtual bool HasSize => false;

    /// <summary>Runs a seed.</summary>
    public abstract RunResult Run(RunRequest request);

    /// <summary>Runs a seed without changes.</summary>
    public RunResult Run(ulong seed) => Run(new RunRequest(seed));
}

/// <summary>A variant of a <see cref="Subject"/> with a known bug.</summary>
/// <param name="Name">A description of the bug.</param>
/// <param name="Run">Runs a seed, as <see cref="Subject.Run(RunRequest)"/> does.</param>
/// <param name="Seeds">It must be caught within this many seeds, starting at 1.</param>
/// <param name="By">
/// The oracles of which one must catch it. No other oracle or failure counts, so an oracle that was deleted or has stopped working is
/// noticed.
/// </param>
internal sealed record Mutant(string Name, Func<RunRequest, RunResult> Run, int Seeds, params IReadOnlyList<string> By)
{
    /// <summary>Looks for a seed in which one of its oracles catches it; null if there is none.</summary>
    /// <param name="known">The seed to try first.</param>
    /// <param name="deleted">An oracle to disable.</param>
    public RunResult? Catch(ulong? known = null, string? deleted = null)
    {
        string[] judges = [.. By.Where(o => o != deleted)];
        var seeds = Enumerable.Range(1, Seeds).Select(s => (ulong)s);
        return (known is { } first ? seeds.Except([first]).Prepend(first) : seeds)
            .Select(s => Run(new RunRequest(s) { Oracles = Oracles.Only(judges), IsHashed = false }))
            .FirstOrDefault(r => r.Failure is { } failure && judges.Contains(failure.Id));
    }

    public override string ToString() => Name;
}

namespace Akka.Consensus.Simulation.Kit;

/// <summary>Something that is simulated: cores, what is asked of them, and what must hold of them.</summary>
internal abstract class Subject
{
    /// <summary>The words of its command.</summary>
    public abstract string Name { get; }

    /// <summary>What is counted as its work, in the plural.</summary>
    public abstract string Unit { get; }

    /// <summary>Branches that are worth visiting: a campaign that never hits one of them is too tame, and fails.</summary>
    public abstract IReadOnlyList<Enum> Probes { get; }

    /// <summary>
    /// The names of all that is judged here, as violations have them. Each is the only one that counts for some of <see cref="Mutants"/>:
    /// so whoever deletes one, or blinds it, is told.
    /// </summary>
    public abstract IReadOnlyList<string> Oracles { get; }

    /// <summary>Variants of it that are known to be wrong.</summary>
    public abstract IReadOnlyList<Mutant> Mutants { get; }

    /// <summary>What the command line needs, behind the seed, to run the same.</summary>
    public virtual string Options => "";

    /// <summary>Whether a person may choose how many nodes, clients and locks there are.</summary>
    public virtual bool HasSize => false;

    /// <summary>Runs a seed.</summary>
    public abstract RunResult Run(RunRequest request);

    /// <summary>Runs a seed as it is drawn.</summary>
    public RunResult Run(ulong seed) => Run(new RunRequest(seed));
}

/// <summary>A variant of a <see cref="Subject"/> that is known to be wrong.</summary>
/// <param name="Name">What is wrong with it.</param>
/// <param name="Run">Runs a seed, as <see cref="Subject.Run(RunRequest)"/> does.</param>
/// <param name="Seeds">Within so many seeds, from 1, it must be caught.</param>
/// <param name="By">The oracle that must catch it, or the few of which one must: they alone judge, and nothing else counts. So an oracle
/// that was deleted, or sees nothing any more, is noticed.</param>
internal sealed record Mutant(string Name, Func<RunRequest, RunResult> Run, int Seeds, params IReadOnlyList<string> By)
{
    /// <summary>Looks for a seed in which one of its oracles catches it; null if there is none.</summary>
    /// <param name="known">The seed to look in before all others.</param>
    /// <param name="deleted">An oracle that is taken out.</param>
    public RunResult? Catch(ulong? known = null, string? deleted = null)
    {
        string[] judges = [.. By.Where(o => o != deleted)];
        var seeds = Enumerable.Range(1, Seeds).Select(s => (ulong)s);
        return (known is { } first ? seeds.Except([first]).Prepend(first) : seeds)
            .Select(s => Run(new RunRequest(s) { Oracles = Oracles.Only(judges), IsHashed = false }))
            .FirstOrDefault(r => r.Failure is { } failure && judges.Contains(failure.Id));
    }

    /// <inheritdoc/>
    public override string ToString() => Name;
}

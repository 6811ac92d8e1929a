using Akka.Consensus.Core;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>Which run is meant.</summary>
/// <param name="Seed">Everything follows from it.</param>
internal sealed record RunRequest(ulong Seed)
{
    /// <summary>How it differs from what the seed draws.</summary>
    public PlanChanges Changes { get; init; } = PlanChanges.None;

    /// <summary>Which rules are judged.</summary>
    public Oracles Oracles { get; init; } = Oracles.All;

    /// <summary>What drives the roles.</summary>
    public Shell Shell { get; init; } = Shell.Sound;

    /// <summary>Where the trace is written; null for nowhere.</summary>
    public TextWriter? Output { get; init; }

    /// <summary>Whether the trace is hashed, so that runs can be compared. It takes time, and no oracle needs it.</summary>
    public bool IsHashed { get; init; } = true;

    /// <summary>What all luck of the run but its plan comes from.</summary>
    public ulong RandomSeed => Prng.Reseeded(Seed, Changes.Variation);
}

/// <summary>How large a run was, as far as that was drawn.</summary>
internal readonly record struct RunSize(int Nodes, int Clients, int Locks);

/// <summary>What became of one run.</summary>
/// <param name="Seed">Whose run.</param>
/// <param name="Plan">How hard it was, with the changes asked for.</param>
/// <param name="Steps">How many things happened.</param>
/// <param name="Time">How much virtual time passed, in microseconds.</param>
/// <param name="Done">How much work was done.</param>
/// <param name="Hash">The hash of all that happened; null if it was not asked for.</param>
/// <param name="Probes">What was visited.</param>
/// <param name="Faults">What struck.</param>
/// <param name="Failure">What did not hold; null if everything did.</param>
internal sealed record RunResult(ulong Seed, FaultPlan Plan, long Steps, long Time, long Done, ulong? Hash, Probes Probes,
    FaultCounts Faults, ViolationException? Failure)
{
    /// <summary>How large it was.</summary>
    public RunSize Size { get; init; }

    /// <summary>Plays, and says what became of it.</summary>
    /// <param name="seed">Whose run it is.</param>
    /// <param name="world">Where it takes place.</param>
    /// <param name="plan">The plan, in a few lines.</param>
    /// <param name="play">The run itself.</param>
    /// <param name="done">How much work was done.</param>
    public static RunResult Of(ulong seed, World world, IEnumerable<string> plan, Action play, Func<long> done)
    {
        foreach (var line in plan)
            world.Trace.Note("plan", line);
        var failure = Try(play);
        if (failure is not null)
            world.Trace.Note("VIOLATION", failure.Message);
        world.Finish();
        return new RunResult(seed, world.Plan, world.Schedule.Steps, world.Schedule.Now, done(), world.Trace.Hash, world.Probes,
            world.Faults.Counts, failure);
    }

    private static ViolationException? Try(Action play)
    {
        try
        {
            play();
            return null;
        }
        catch (ViolationException violation)
        {
            return violation;
        }
        catch (InvariantException impossible)
        {
            // A core that stops itself has found what a checker would have found.
            return new ViolationException("invariant", impossible.Message);
        }
        catch (Exception exception)
        {
            // No core may end like this; a mutant may die of its own wrongness in any way. Paths of files differ between machines.
            var where = exception.StackTrace?.Split('\n')[0].Split(" in ")[0].Trim();
            return new ViolationException("exception", $"{exception.GetType().Name}: {exception.Message} {where}");
        }
    }
}

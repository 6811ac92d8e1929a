using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Simulation.Kit;

/// <summary>Specifies a run.</summary>
/// <param name="Seed">The seed, which determines the whole run.</param>
internal sealed record RunRequest(ulong Seed)
{
    /// <summary>How the run differs from the plan of its seed.</summary>
    public PlanChanges Changes { get; init; } = PlanChanges.None;

    /// <summary>The rules to check.</summary>
    public Oracles Oracles { get; init; } = Oracles.All;

    /// <summary>The shell that drives the roles.</summary>
    public Shell Shell { get; init; } = Shell.Correct;

    /// <summary>Where the trace is written; null for nowhere.</summary>
    public TextWriter? Output { get; init; }

    /// <summary>Whether the trace is hashed, so that runs can be compared. It takes time, and no oracle needs it.</summary>
    public bool IsHashed { get; init; } = true;

    /// <summary>The seed of all random numbers of the run, except those of its plan.</summary>
    public ulong RandomSeed => Prng.Reseeded(Seed, Changes.Variation);

    /// <summary>Creates the world for this run.</summary>
    public World NewWorld(FaultPlan plan, int maxNodes = 16, bool serializes = true, int attackers = 0) =>
        new(RandomSeed, plan, new Trace(Output, IsHashed), maxNodes)
        {
            Shell = Shell,
            Oracles = Oracles,
            Serializes = serializes,
            Attackers = attackers,
        };
}

/// <summary>The size of a run, where it is drawn.</summary>
internal readonly record struct RunSize(int Nodes, int Clients, int Locks);

/// <summary>The result of one run.</summary>
/// <param name="Seed">The seed of the run.</param>
/// <param name="Plan">The fault plan, with the requested changes.</param>
/// <param name="Steps">The number of steps.</param>
/// <param name="Time">How much virtual time passed, in microseconds.</param>
/// <param name="Done">How much work was done.</param>
/// <param name="Hash">The hash of the trace; null if it was not requested.</param>
/// <param name="Probes">The probe hits.</param>
/// <param name="Faults">The injected faults.</param>
/// <param name="Failure">The violation; null if there was none.</param>
internal sealed record RunResult(ulong Seed, FaultPlan Plan, long Steps, long Time, long Done, ulong? Hash, Probes Probes,
    FaultCounts Faults, ViolationException? Failure)
{
    /// <summary>The size of the run.</summary>
    public RunSize Size { get; init; }

    /// <summary>Executes a run and returns its result.</summary>
    /// <param name="seed">The seed of the run.</param>
    /// <param name="world">The world of the run.</param>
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
            // A core that detects a broken invariant has found what a checker would have found.
            return new ViolationException("invariant", impossible.Message);
        }
        catch (Exception exception)
        {
            // No correct core may throw this, but a mutant may fail in any way. File paths are removed, because they differ between
            // machines.
            var where = exception.StackTrace?.Split('\n')[0].Split(" in ")[0].Trim();
            return new ViolationException("exception", $"{exception.GetType().Name}: {exception.Message} {where}");
        }
    }
}

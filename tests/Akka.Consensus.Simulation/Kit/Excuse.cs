namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// The conditions under which an oracle accepts what it otherwise forbids, or does not judge a run. Each is a limit that the manual states.
/// A campaign reports in how many seeds each was used, because an excuse that is too wide hides the faults that its oracle should find.
/// </summary>
internal enum Excuse
{
    /// <summary>L3, L10: a client believes that it holds a lost lock, and clocks drift more than the client assumes.</summary>
    DriftExceedsTheBound,
}

/// <summary>Counts the uses of each <see cref="Excuse"/>, beside the probes of the run.</summary>
internal static class Excuses
{
    /// <summary>Returns whether the excuse applies, and counts it if so. Call it only where the oracle would otherwise fail.</summary>
    public static bool IsExcused(this World world, Excuse excuse, bool applies)
    {
        if (applies)
            world.Probes.Hit(excuse);
        return applies;
    }
}

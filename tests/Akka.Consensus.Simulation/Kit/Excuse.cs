namespace Akka.Consensus.Simulation.Kit;

/// <summary>
/// The conditions under which an oracle accepts what it otherwise forbids, or does not judge a run. Each is a limit that the manual states.
/// A campaign reports in how many seeds each was used, because an excuse that is too wide hides the faults that its oracle should find.
/// </summary>
internal enum Excuse
{
    /// <summary>L3, L10: a client believes that it holds a lost lock, and clocks drift more than the client assumes.</summary>
    DriftExceedsTheBound,

    /// <summary>A2: a node that has computed otherwise, or has the state of one that did, answers or saves before it is flagged.</summary>
    StateDiffersUntilCompared,

    /// <summary>A3: a correct copy is flagged because a majority of the voters is wrong, or is in dispute because a voter is.</summary>
    WrongVotersOutvoteACopy,

    /// <summary>A5: a node is outdated because an operator gave it older code than it had.</summary>
    CodeWasRolledBack,

    /// <summary>A7: a learner keeps too many commands. The leader refuses commands only for the sake of voters.</summary>
    LearnerKeepsMoreCommands,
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

using Akka.Consensus.Simulation.Log;

namespace Akka.Consensus.Simulation.Together;

/// <summary>The cores of a run: the product's own, or, in a mutant, one that is known to be wrong.</summary>
internal sealed record TogetherCores
{
    public static TogetherCores Correct { get; } = new();

    public LogCores Log { get; init; } = LogCores.Correct;

    /// <summary>
    /// Whether a group's messages reach only its own roles. If not, one proposer of the first group gets those of the second.
    /// </summary>
    public bool KeepsGroupsApart { get; init; } = true;
}


namespace Akka.Consensus.Simulation.Exploration.Engine;

/// <summary>The result of an exploration.</summary>
/// <param name="States">All reachable states; fewer if a violation was found.</param>
/// <param name="Steps">The number of steps between them, including stuttering steps.</param>
/// <param name="Depth">The number of states on the longest of the shortest paths from the initial state, including that state.</param>
/// <param name="Counterexample">The shortest path to a violation; null if there is none.</param>
internal sealed record Explored(StateStore States, long Steps, int Depth, Counterexample? Counterexample)
{
    /// <summary>How many states there are.</summary>
    public int Distinct => States.Count;
}

/// <summary>A shortest path from the initial state to a violation.</summary>
/// <param name="Wrong">The violation.</param>
/// <param name="Trace">The steps of the path, with the states between them.</param>
internal sealed record Counterexample(string Wrong, IReadOnlyList<TracedStep> Trace);

/// <summary>A step of a counterexample, and the state that it leads to.</summary>
/// <param name="Step">The action; empty for the initial state.</param>
/// <param name="State">The resulting state.</param>
internal sealed record TracedStep(string Step, string State);

/// <summary>The state limit was exceeded. The remaining states were not checked.</summary>
internal sealed class StateLimitException(long limit)
    : Exception($"more than {limit} distinct states: nothing is known of the rest; allow more with --limit, or explore a smaller "
        + "configuration");

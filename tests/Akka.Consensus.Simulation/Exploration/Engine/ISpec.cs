namespace Akka.Consensus.Simulation.Exploration.Engine;

/// <summary>
/// A finite state machine to explore. A state is packed into words. Equal states must have equal words, because states are compared by
/// their packed form.
/// </summary>
internal interface ISpec
{
    /// <summary>How many words a state takes.</summary>
    int Words { get; }

    /// <summary>Writes the initial state into words that are all 0.</summary>
    void Begin(Span<ulong> state);

    /// <summary>Adds every step that is enabled in a state, including stuttering steps.</summary>
    void Next(ReadOnlySpan<ulong> state, Steps steps);

    /// <summary>The invariant that does not hold in a state, and why; null if all hold.</summary>
    string? Violation(ReadOnlySpan<ulong> state);

    /// <summary>Describes a step, given the number with which the last call of <see cref="Next"/> added it.</summary>
    string NameOf(int step);

    /// <summary>Describes a state in readable form.</summary>
    string Describe(ReadOnlySpan<ulong> state);
}

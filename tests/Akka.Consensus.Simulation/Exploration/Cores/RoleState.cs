using System.Collections.Immutable;
using Akka.Consensus.Core;

namespace Akka.Consensus.Simulation.Exploration.Cores;

/// <summary>
/// The state of one role on one node: its core, its journal, its pending writes, and all messages it has sent. The core is not stored. It
/// is rebuilt from the journal with which it started and the inputs since then.
/// </summary>
internal sealed record RoleState
{
    /// <summary>Its number among the states of its role.</summary>
    public int Number { get; init; }

    /// <summary>Identifies its internal state: equal for states that differ only in the messages sent.</summary>
    public int Memory { get; init; }

    /// <summary>The durable rows.</summary>
    public required ImmutableArray<Row> Journal { get; init; }

    /// <summary>The state that the core would recover if it started now.</summary>
    public required string Durable { get; init; }

    /// <summary>The number of journal rows that the core recovered at its last start.</summary>
    public required int Recovered { get; init; }

    /// <summary>The core's inputs since its last start.</summary>
    public ImmutableArray<object> Told { get; init; } = [];

    /// <summary>
    /// The items that wait for the disk: each is a <see cref="Row"/>, or a <see cref="Packet"/> that must not be sent before the preceding
    /// rows are durable.
    /// </summary>
    public ImmutableArray<object> Waiting { get; init; } = [];

    /// <summary>Auxiliary state, used to map its messages to the specification.</summary>
    public required object Notes { get; init; }

    /// <summary>All messages that it has sent, by receiver.</summary>
    public required ImmutableArray<NumberSet> Sent { get; init; }

    /// <summary>The messages of the specification that it has sent.</summary>
    public NumberSet Tells { get; init; }

    /// <summary>The values that it has reported as chosen.</summary>
    public NumberSet CallsChosen { get; init; }

    /// <summary>The violation in this state; null for none.</summary>
    public string? Wrong { get; init; }
}

/// <summary>A durable or pending journal event.</summary>
/// <param name="Event">The stored event.</param>
/// <param name="Note">Auxiliary state, used to map messages to the specification; null for none.</param>
internal sealed record Row(IEvent Event, object? Note);

/// <summary>A step of one role.</summary>
/// <param name="What">The input: a received <see cref="Packet"/>, or another object whose text describes the step.</param>
/// <param name="To">The state that it leads to.</param>
internal readonly record struct RoleStep(object What, RoleState To)
{
    public override string ToString() => What is Packet packet ? $"takes {packet}" : What.ToString()!;
}

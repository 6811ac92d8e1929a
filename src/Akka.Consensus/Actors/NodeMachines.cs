using Akka.Consensus.Core;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.StateMachines;

namespace Akka.Consensus.Actors;

/// <summary>The application's state machines in one table.</summary>
/// <param name="Registered">Their code.</param>
/// <param name="Settings">Their limits.</param>
internal sealed record NodeMachines(IReadOnlyList<RegisteredStateMachine> Registered, GroupSettings Settings)
{
    /// <summary>Called with the name of a state machine and the exception that it threw.</summary>
    public Action<string, Exception> Failed { get; init; } = (_, _) => { };

    /// <inheritdoc cref="StateMachineTable.Maps"/>
    public MapCatalog? Maps { get; init; }

    /// <inheritdoc cref="ConsensusSettings.SkippedCommands"/>
    public IReadOnlySet<LogIndex>? Skipped { get; init; }
}

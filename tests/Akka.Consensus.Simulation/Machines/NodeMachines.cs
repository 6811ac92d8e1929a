using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.StateMachines;

namespace Akka.Consensus.Simulation.Machines;

/// <summary>The application's state machines in one table.</summary>
/// <param name="Registered">Their code.</param>
/// <param name="Settings">Their limits.</param>
internal sealed record NodeMachines(IReadOnlyList<RegisteredStateMachine> Registered, GroupSettings Settings)
{
    /// <summary>The chain and the map, without trouble.</summary>
    public static NodeMachines Sound { get; } = new([.. Chain.Registered, MapRequests.Registered], new GroupSettings());
}

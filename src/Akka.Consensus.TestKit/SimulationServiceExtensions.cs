using Akka.Consensus.Replication;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Consensus.TestKit;

/// <summary>Lets a container give out the clients of a simulated process.</summary>
public static class SimulationServiceExtensions
{
    /// <summary>
    /// Registers the process's locks, registers, state machines, maps by their names, and <see cref="TimeProvider"/>. Call it after the
    /// application's own registrations, so that these win. Build a new container for each start of the process.
    /// </summary>
    public static IServiceCollection AddSimulatedConsensus(this IServiceCollection services, SimulatedProcess process)
    {
        ArgumentNullException.ThrowIfNull(process);
        return services.AddSingleton(process.Locks).AddSingleton(process.Registers).AddSingleton(process.StateMachines)
            .AddSingleton(process.Time).AddKeyedSingleton<IReplicatedMap>(KeyedService.AnyKey, (_, name) => process.Map($"{name}"));
    }
}

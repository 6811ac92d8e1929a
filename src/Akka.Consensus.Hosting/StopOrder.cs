using Akka.Actor;
using Akka.DependencyInjection;
using Akka.Hosting;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>A host stops its services in the reverse order of their registration. Those before Akka's outlive their locks.</summary>
internal static class StopOrder
{
    /// <summary>Warns of each such service that takes the locks in its constructor.</summary>
    public static void Check(ActorSystem system)
    {
        var services = DependencyResolver.For(system).Resolver.GetService<IEnumerable<IHostedService>>().ToList();
        foreach (var service in services.Take(services.FindIndex(s => s is AkkaHostedService)).Where(OutlivesLocks))
        {
            system.ConsensusLog().Warning(
                "The hosted service {0} stops after the ActorSystem, so it loses its locks while it is still running. "
                + "Register it after AddAkka.", service.GetType().Name);
        }
    }

    // A lifecycle service is told of the stop before any service is stopped.
    private static bool OutlivesLocks(IHostedService service) => service is not IHostedLifecycleService
        && service.GetType().GetConstructors().SelectMany(c => c.GetParameters()).Any(p => p.ParameterType == typeof(IReplicatedLocks));
}

using Akka.Actor;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Names;
using Akka.DependencyInjection;
using Akka.Hosting;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>
/// A host stops its services in the reverse order of their registration, so those before Akka's still run when the session would be closed.
/// One of them may be working under a lock. The session then expires instead, which gives that work the same time as after a lost quorum.
/// </summary>
internal static class StopOrder
{
    private static readonly string[] Frameworks = ["Microsoft.", "Akka.Hosting.", "OpenTelemetry."];

    // Our workers stop in a phase of Akka's shutdown, and our other services hold no lock.
    private static readonly string[] OwnPackages = ["Akka.Consensus.Hosting", "Akka.Consensus.Replication"];

    public static void Register(ActorSystem system)
    {
        var services = DependencyResolver.For(system).Resolver.GetService<IEnumerable<IHostedService>>().ToList();
        var earlier = services.Take(services.FindIndex(service => service is AkkaHostedService)).Where(MayHoldLocks).ToList();
        if (earlier.Count == 0)
            return;
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseClusterExiting, "consensus-await-services", () =>
        {
            if (system.TryGetExtension<ReplicatedLocks>(out var locks))
                locks.Shutdown.KeepOpenUntil(() => WhenUnused(system, locks, earlier));
            return Task.FromResult(Done.Instance);
        });
    }

    private static Task WhenUnused(ActorSystem system, ReplicatedLocks locks, List<IHostedService> earlier)
    {
        var running = earlier.Find(service => service is not BackgroundService { ExecuteTask.IsCompleted: true });
        var held = locks.Client.Current.Lease?.Held.Select(handle => handle.Name).FirstOrDefault(IsOfApplication);
        if (running is null || held is null)
            return Task.CompletedTask;
        if (LogLimit.Of(system).TryPass("service that outlives its locks", out _))
        {
            system.ConsensusLog().Warning("The lock '{0}' is still held, and the hosted service {1} stops only after the ActorSystem. So "
                + "this process's locks are not released, but expire. Register that service after AddAkka.", held, running.GetType().Name);
        }

        return new TaskCompletionSource().Task;
    }

    private static bool IsOfApplication(string name) =>
        !ClusterLocks.IsReserved(name) && !name.StartsWith(LeaseName.Prefix, StringComparison.Ordinal);

    private static bool MayHoldLocks(IHostedService service) => !OwnPackages.Contains(service.GetType().Assembly.GetName().Name)
        && !Array.Exists(Frameworks, name => $"{service.GetType().Namespace}.".StartsWith(name, StringComparison.Ordinal));
}

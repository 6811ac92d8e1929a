using Akka.Actor;
using Akka.Consensus.Clustering;
using Akka.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>Stops the host of a node that can no longer serve, so that its supervisor restarts the process.</summary>
internal sealed class HostStop : IExtension
{
    private HostStop(ActorSystem system)
    {
        var host = HostOf(system);
        Consensus.Get(system).Failed
            .ContinueWith(failed => Stop(system, host, $"this node has stopped voting. {failed.Result}"), TaskScheduler.Default);
    }

    /// <summary>Only the first call for an ActorSystem has an effect.</summary>
    public static void WhenNodeFails(ActorSystem system) => SystemExtension<HostStop>.Of(system, _ => new(system));

    public static void WhenNodeEnds(ActorSystem system)
    {
        var host = HostOf(system);
        WhenNodeFails(system);
        Cluster.Cluster.Get(system).RegisterOnMemberRemoved(() =>
        {
            if (CoordinatedShutdown.Get(system).ShutdownReason
                is null or CoordinatedShutdown.ClusterDowningReason or CoordinatedShutdown.ClusterLeavingReason)
            {
                Stop(system, host, "this node was downed or removed from the cluster. "
                    + $"{MemberState.Of(system).DownReason ?? "The other members have logged the reason."} Restart the process to rejoin.");
            }
        });
    }

    private static IHostApplicationLifetime? HostOf(ActorSystem system) =>
        DependencyResolver.For(system).Resolver.GetService<IHostApplicationLifetime>();

    private static void Stop(ActorSystem system, IHostApplicationLifetime? host, string why)
    {
        if (host is null || host.ApplicationStopping.IsCancellationRequested)
            return;
        system.ConsensusLog().Error("Stopping the host, because {0}", why);
        Environment.ExitCode = 1;
        host.StopApplication();
    }
}

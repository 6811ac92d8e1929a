using Akka.Actor;
using Akka.Consensus.Clustering;
using Akka.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Hosting;

/// <summary>Stops the host of a node that can no longer serve, so that its supervisor restarts the process.</summary>
internal static class HostStop
{
    public static void WhenNodeEnds(ActorSystem system)
    {
        if (DependencyResolver.For(system).Resolver.GetService<IHostApplicationLifetime>() is not { } host)
            return;
        Consensus.Get(system).Failed.ContinueWith(failed => Stop($"this node has stopped voting. {failed.Result}"), TaskScheduler.Default);
        Cluster.Cluster.Get(system).RegisterOnMemberRemoved(() =>
        {
            if (CoordinatedShutdown.Get(system).ShutdownReason
                is null or CoordinatedShutdown.ClusterDowningReason or CoordinatedShutdown.ClusterLeavingReason)
            {
                Stop("this node was downed or removed from the cluster. "
                    + $"{MemberState.Of(system).DownReason ?? "The other members have logged the reason."} Restart the process to rejoin.");
            }
        });

        void Stop(string why)
        {
            if (host.ApplicationStopping.IsCancellationRequested)
                return;
            system.ConsensusLog().Error("Stopping the host, because {0}", why);
            Environment.ExitCode = 1;
            host.StopApplication();
        }
    }
}

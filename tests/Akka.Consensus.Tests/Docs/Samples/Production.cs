// Packages: Akka.Consensus.Hosting, Akka.Cluster.Hosting
using Akka.Cluster.Hosting;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Manual;

internal static partial class Samples
{
    public static void Production(IServiceCollection services, IConfiguration configuration, string hostName)
    {
        // sample begin
        services.AddHealthChecks();                               // map them to the path of your readiness probe
        services.AddReplicatedLocks();
        services.AddConsensusSafeStop(TimeSpan.FromMinutes(2));   // a voter stops only when the others can spare it
        services.AddAkka("shop", akka => akka
            .WithRemoting("0.0.0.0", 4053, publicHostname: hostName)
            .WithClustering(new ClusterOptions { Roles = ["shop"] })
            .WithConsensus(configuration.GetSection("Consensus"))
            .WithConsensusClustering()                            // downing by the log, and leases
            .WithHardenedSerialization()                          // your messages need serializers other than JSON
            .WithConsensusReadinessCheck()
            .WithAkkaClusterReadinessCheck());
        // sample end
    }
}

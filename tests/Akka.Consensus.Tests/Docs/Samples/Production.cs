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
    public static void Production(IServiceCollection services, IConfiguration configuration)
    {
        // sample begin
        services.AddHealthChecks();
        services.AddReplicatedLocks();
        services.AddConsensusSafeStop(TimeSpan.FromMinutes(9));
        services.AddAkka("shop", akka => akka
            .WithRemoting("0.0.0.0", 4053, publicHostname: configuration["PublicHostName"])
            .WithClustering(new ClusterOptions { Roles = ["shop"] })
            .WithConsensus(configuration.GetSection("Consensus"))
            .WithConsensusClustering()
            .WithHardenedSerialization()                          // your messages need serializers other than JSON
            .WithConsensusReadinessCheck()
            .WithAkkaClusterReadinessCheck());
        // sample end
    }
}

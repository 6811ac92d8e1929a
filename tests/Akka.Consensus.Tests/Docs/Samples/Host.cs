// Packages: Akka.Consensus.Hosting, Akka.Cluster.Hosting
using Akka.Cluster.Hosting;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Manual;

internal static partial class Samples
{
    public static void Configure(IServiceCollection services, string address, int port, string[] peers, string name, string folder,
        ConsensusTlsOptions tls, string groupKey, string operatorSecret)
    {
        // sample begin
        services.AddReplicatedLocks();
        services.AddAkka("shop", akka => akka
            .WithRemoting(address, port)                          // this replica's own, such as "shop-0" and 4053
            .WithClustering()                                     // needs no seed nodes
            .WithConsensus(new ConsensusOptions
            {
                Name = name,                                      // such as "shop-0"; the same after a restart
                Peers = peers,                                    // such as ["shop-0:4053", "shop-1:4053", "shop-2:4053"]
                BootstrapNodes = ["shop-0", "shop-1", "shop-2"],  // the first three voters
                DataDirectory = folder,                           // on this replica's own durable disk
                Tls = tls,                                        // its certificate, its key, and your CA
                GroupKey = groupKey,                              // two secrets, the same on all replicas
                OperatorSecret = operatorSecret,
            })
            .WithConsensusClustering());                          // your singletons and shards follow here
        // sample end
    }
}

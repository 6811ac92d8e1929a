// Packages: Akka.Consensus.Hosting, Akka.Cluster.Hosting
using Akka.Cluster.Hosting;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Manual;

internal static partial class Samples
{
    public static void Configure(IServiceCollection services, string address, int port, string[] peers, string name, string folder)
    {
        // sample begin
        services.AddReplicatedLocks();
        services.AddAkka("shop", akka => akka
            .WithRemoting(address, port)
            .WithClustering()
            .WithConsensus(new ConsensusOptions
            {
                Name = name,                                      // such as "shop-0"; the same after a restart
                Peers = peers,                                    // such as "shop-peers:4053"; no seed nodes are needed
                BootstrapNodes = ["shop-0", "shop-1", "shop-2"],  // the first three voters
                MaxVoters = 5,                                    // five vote while five or more replicas run
                DataDirectory = folder,                           // on a durable local disk
            })
            .WithConsensusClustering());
        // sample end
    }
}

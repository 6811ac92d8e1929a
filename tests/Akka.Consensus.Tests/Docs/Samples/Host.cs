// Packages: Akka.Consensus.Hosting, Akka.Cluster.Hosting, Microsoft.Extensions.Hosting
using Akka.Cluster.Hosting;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.Hosting;

namespace Manual;

internal static partial class Samples
{
    public static HostApplicationBuilder Configure(string address, int port, string[] seeds, string nodeId, string[] voters, string folder)
    {
        // sample begin
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Services.AddReplicatedLocks();
        builder.Services.AddAkka("shop", akka => akka
            .WithRemoting(address, port)
            .WithClustering(new ClusterOptions { SeedNodes = seeds })
            .WithConsensus(new ConsensusOptions { NodeId = nodeId, Members = voters, DataDirectory = folder })
            .WithConsensusDowning());
        builder.Services.AddLockedWorker<NightlyReport>("nightly-report");
        // sample end
        return builder;
    }
}

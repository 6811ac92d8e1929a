// Packages: Akka.Consensus.Hosting, Akka.Consensus.Replication
using Akka.Consensus.Hosting;
using Akka.Consensus.Replication;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Manual;

internal static partial class Samples
{
    public static void Schedule(IServiceCollection services)
    {
        // sample begin
        services.AddSingleton(TimeProvider.System).AddReplicatedLocks().AddReplicatedMaps();
        services.AddAkka("shop", akka => akka.WithConsensusForDevelopment());
        services.AddLockedWorker<NightlyReport>("nightly-report");
        // sample end
    }
}

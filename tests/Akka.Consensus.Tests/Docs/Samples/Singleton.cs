// Packages: Akka.Consensus.Hosting, Akka.Cluster.Hosting
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Consensus.Hosting;
using Akka.Hosting;

namespace Manual;

internal static partial class Samples
{
    public static void AddBilling(AkkaConfigurationBuilder akka)
    {
        // sample begin
        akka.WithConsensusClustering()
            .WithSingleton<Billing>("billing", Props.Create<Billing>());
        // sample end
    }
}

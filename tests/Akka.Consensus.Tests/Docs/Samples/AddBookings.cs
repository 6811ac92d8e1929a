// Packages: Akka.Consensus.Hosting, Akka.Cluster.Hosting
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Manual;

internal static partial class Samples
{
    public static void AddBookings(IServiceCollection services, AkkaConfigurationBuilder akka)
    {
        // sample begin
        services.AddReplicatedLocks().AddSingleton(TimeProvider.System).AddSingleton<Bookings>();       // the first adds IAtomicCommit

        akka.WithShardRegion<Show>("show", (_, _, resolver) => name => resolver.Props<Show>(name),
            HashCodeMessageExtractor.Create(maxNumberOfShards: 50, _ => null),
            new ShardOptions
            {
                StateStoreMode = StateStoreMode.DData,
                RememberEntities = true,        // a stopped entity has no timers
                RememberEntitiesStore = RememberEntitiesStore.Eventsourced,
            });
        // sample end
    }
}

using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Hosting;
using Akka.Hosting;

namespace Shop;

/// <summary>The set-up that is the same on every replica, and in the tests.</summary>
internal static class ShopSetup
{
    public static AkkaConfigurationBuilder WithShop(this AkkaConfigurationBuilder akka) => akka
        .WithConsensusClustering()
        .WithConsensusReadinessCheck()
        .WithAkkaClusterReadinessCheck()
        .WithSingleton<Tickets>("tickets", (_, _, services) => services.Props<Tickets>(),
            new ClusterSingletonOptions { LogSingletonIdentificationFailure = false })
        .WithShardRegion<Cart>("carts", (_, _, services) => customer => services.Props<Cart>(customer),
            HashCodeMessageExtractor.Create(10, customer => customer as string),
                new ShardOptions { StateStoreMode = StateStoreMode.DData });

    /// <summary>Call it after <c>AddAkka</c>.</summary>
    public static IServiceCollection AddShop(this IServiceCollection services, Stock stock) => services
        .AddSingleton(stock)
        .AddSingleton(TimeProvider.System)
        .AddSingleton<Sales>()
        .AddLockedWorker<SalesReport>("sales-report");
}

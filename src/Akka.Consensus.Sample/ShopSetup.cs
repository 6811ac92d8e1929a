using System.Text.Json;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Persistence.Sql;

namespace Shop;

/// <summary>The set-up that is the same on every replica, and in the tests.</summary>
internal static class ShopSetup
{
    public static AkkaConfigurationBuilder WithShop(this AkkaConfigurationBuilder akka) => akka
        .WithConsensusClustering()
        .WithJsonSerializer<IShopData>(identifier: 7001)
        .WithConsensusReadinessCheck()
        .WithAkkaClusterReadinessCheck()
        .WithSingleton<Tickets>("tickets", (_, _, services) => services.Props<Tickets>(),
            new ClusterSingletonOptions { LogSingletonIdentificationFailure = false })
        .WithShardRegion<Cart>("carts", (_, _, services) => customer => services.Props<Cart>(customer),
            HashCodeMessageExtractor.Create(10, customer => customer as string),
                new ShardOptions { StateStoreMode = StateStoreMode.DData })
        .WithShardRegion<Ledger>("ledgers", name => Props.Create(() => new Ledger(name)),
            HashCodeMessageExtractor.Create(10, _ => null), new ShardOptions { StateStoreMode = StateStoreMode.DData });

    /// <summary>Stores the ledgers in the shared database. Replicas on several hosts need a server such as PostgreSQL instead.</summary>
    public static AkkaConfigurationBuilder WithSqliteJournal(this AkkaConfigurationBuilder akka, string connectionString)
    {
        string database = $"provider-name = SQLite.MS, connection-string = {JsonSerializer.Serialize(connectionString)}";
        return akka.AddHocon($$"""
            akka.persistence {
              journal { plugin = akka.persistence.journal.sql, sql { {{database}} } }
              snapshot-store { plugin = akka.persistence.snapshot-store.sql, sql { {{database}} } }
            }
            """, HoconAddMode.Prepend).AddHocon(SqlPersistence.DefaultConfiguration, HoconAddMode.Append);
    }

    /// <summary>Call it after <c>AddAkka</c>.</summary>
    public static IServiceCollection AddShop(this IServiceCollection services, Stock stock) => services
        .AddSingleton(stock)
        .AddSingleton(TimeProvider.System)
        .AddSingleton<Sales>()
        .AddSingleton<Orders>()
        .AddLockedWorker<SalesReport>("sales-report");
}

// Packages: Akka.Consensus.Hosting, Akka.Cluster.Hosting, Akka.Persistence.Sql.Hosting, Akka.Persistence.Sql, Npgsql
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;

namespace Manual;

internal static partial class Inventory
{
    // sample begin
    public static void AddProducts(AkkaConfigurationBuilder akka, string connectionString, Func<string, Props> propsOfProduct) => akka
        .WithSqlPersistence(connectionString, LinqToDB.ProviderName.PostgreSQL15,
            journalBuilder: journal => journal.AddWriteEventAdapter<StockTagger>("stock", [typeof(Adjusted)]))
        .WithJsonSerializer<IStockData>(identifier: 7002)       // keep the serializer that your events already have
        .WithShardRegion<Stock>("product", propsOfProduct, HashCodeMessageExtractor.Create(maxNumberOfShards: 50, _ => null),
            new ShardOptions { Role = "stock", StateStoreMode = StateStoreMode.DData });
    // sample end
}

// Packages: Akka.Consensus.Hosting, Akka.Cluster.Hosting, Akka.Persistence.Sql.Hosting, Akka.Persistence.Sql, Npgsql
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;

namespace Manual;

internal static partial class Samples
{
    public static void AddBank(AkkaConfigurationBuilder akka, string connectionString)
    {
        // sample begin
        akka.WithSqlPersistence(connectionString, LinqToDB.ProviderName.PostgreSQL15)
            .WithJsonSerializer<IBankData>(identifier: 7001)        // the journal stores this id and the names of the types
            .WithShardRegion<Account>("account", (_, _, services) => number => services.Props<Account>(number),
                HashCodeMessageExtractor.Create(maxNumberOfShards: 50, _ => null),      // routes each ShardingEnvelope
                new ShardOptions { StateStoreMode = StateStoreMode.DData });
        // sample end
    }
}

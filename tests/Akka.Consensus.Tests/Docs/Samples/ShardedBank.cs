// Packages: Akka.Cluster.Hosting, Akka.Persistence.Sql, Npgsql
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Persistence.Sql;

namespace Manual;

internal static partial class Samples
{
    public static void AddBank(AkkaConfigurationBuilder akka, string connectionString)
    {
        // sample begin
        akka.AddHocon($$"""
            akka.persistence.journal {
              plugin = akka.persistence.journal.sql
              sql { provider-name = PostgreSQL, connection-string = "{{connectionString}}", replay-filter.mode = off }
            }
            akka.persistence.snapshot-store {
              plugin = akka.persistence.snapshot-store.sql
              sql { provider-name = PostgreSQL, connection-string = "{{connectionString}}" }
            }
            """, HoconAddMode.Prepend)
            .AddHocon(SqlPersistence.DefaultConfiguration, HoconAddMode.Append)
            .WithCustomSerializer("bank", [typeof(IBankData)], system => new BankSerializer(system))
            .WithShardRegion<Account>("account", number => Props.Create(() => new Account(number)),
                HashCodeMessageExtractor.Create(maxNumberOfShards: 50, _ => null),      // routes each ShardingEnvelope
                new ShardOptions { StateStoreMode = StateStoreMode.DData });
        // sample end
    }
}

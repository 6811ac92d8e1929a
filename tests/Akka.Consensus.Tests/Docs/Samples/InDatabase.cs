// Packages: Akka.Consensus.Hosting, Akka.Cluster.Hosting, Akka.Persistence.Sql.Hosting, Akka.Persistence.Sql
using Akka.Cluster.Hosting;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Manual;

internal static partial class Samples
{
    public static void InDatabase(IServiceCollection services, IConfiguration configuration)
    {
        // sample begin
        services.AddHealthChecks();
        services.AddReplicatedLocks();
        services.AddAkka("shop", akka => akka
            .WithRemoting("0.0.0.0", 4053, publicHostname: configuration["PublicHostName"])
            .WithClustering()
            .WithSqlPersistence(configuration.GetConnectionString("shop")!, "PostgreSQL")
            .WithConsensus(configuration.GetSection("Consensus"))
            .WithConsensusClustering()
            .WithConsensusReadinessCheck());
        // sample end
    }
}

// Packages: Akka.Consensus.Hosting, Akka.Cluster.Hosting, Akka.Persistence.Sql.Hosting, Akka.Persistence.Sql
using Akka.Cluster.Hosting;
using Akka.Consensus;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;
using Akka.Remote.Hosting;
using Microsoft.AspNetCore.Builder;

namespace Manual;

internal static class WithoutAkka
{
    public static async Task RunAsync(string[] args)
    {
        // sample begin
        var builder = WebApplication.CreateBuilder(args);
        builder.Services.AddReplicatedLocks();
        builder.Services.AddAkka("shop", akka => akka
            .WithRemoting("127.0.0.1", 0)                             // where the other replicas reach this one; 0 is any free port
            .WithClustering()
            .WithSqlPersistence("Data Source=shop.db", "SQLite.MS")   // the same database for all replicas
            .WithConsensus(options => options.InDatabase = true)
            .WithConsensusClustering());                              // the replicas find each other through the database

        var app = builder.Build();
        app.MapGet("/ship", async (IReplicatedLocks locks) =>
        {
            await using LockHandle held = await locks.Get("orders/42").AcquireAsync(TimeSpan.FromSeconds(30));
            await Task.Delay(TimeSpan.FromSeconds(2), held.Lost);     // your work; cancelled if the lock is lost
            return held.Token.Value;
        });
        await app.RunAsync();
        // sample end
    }
}

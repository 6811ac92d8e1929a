// Packages: Akka.Consensus.Hosting, Akka.Cluster.Hosting, Akka.Persistence.Sql.Hosting, Akka.Persistence.Sql
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Consensus;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;
using Akka.Remote.Hosting;
using Microsoft.AspNetCore.Builder;

namespace Manual;

internal static class Laptop
{
    public static async Task RunAsync(string[] args)
    {
        // sample begin
        var builder = WebApplication.CreateBuilder(args);
        builder.Services.AddReplicatedLocks();
        builder.Services.AddAkka("shop", akka => akka
            .WithRemoting("127.0.0.1", 0)                         // a free port
            .WithClustering()                                     // needs no seed nodes
            .WithSqlPersistence("Data Source=shop.db", "SQLite.MS")
            .WithConsensus(new ConsensusOptions { InDatabase = true })
            .WithConsensusClustering()                            // the group handles failover
            .WithSingleton<Greeter>("greeter", Props.Create<Greeter>()));

        var app = builder.Build();
        app.MapGet("/singleton", (IRequiredActor<Greeter> greeter) => greeter.ActorRef.Ask<string>("Hello", TimeSpan.FromSeconds(5)));
        app.MapGet("/lock", async (IReplicatedLocks locks) =>
        {
            await using LockHandle held = await locks.Get("orders/42").AcquireAsync(TimeSpan.FromSeconds(30));
            await Task.Delay(TimeSpan.FromSeconds(2), held.Lost); // your work; cancelled if the lock is lost
            return $"Process {Environment.ProcessId} held the lock with token {held.Token}.\n";
        });
        await app.RunAsync();

        // sample end
    }

    // sample begin
    internal sealed class Greeter : ReceiveActor
    {
        public Greeter() => Receive<string>(text => Sender.Tell($"{text} from process {Environment.ProcessId}.\n"));
    }
    // sample end
}

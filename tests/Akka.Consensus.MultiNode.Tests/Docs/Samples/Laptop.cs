// Packages: Akka.Consensus.Hosting, Akka.Cluster.Hosting
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Consensus;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;

namespace Manual;

internal static class Laptop
{
    public static async Task RunAsync(string[] args)
    {
        // sample begin
        var builder = WebApplication.CreateBuilder(args);
        int replica = builder.Configuration.GetValue<int>("replica");
        int port = builder.Configuration.GetValue("port", 6050);

        builder.Services.AddReplicatedLocks();
        builder.Services.AddAkka("shop", akka => akka
            .WithRemoting("127.0.0.1", port + replica)
            .WithClustering()                                     // needs no seed nodes
            .WithConsensus(new ConsensusOptions
            {
                Name = $"shop-{replica}",                         // the same after a restart
                DataDirectory = $"data/shop-{replica}",
                Peers = [$"127.0.0.1:{port}", $"127.0.0.1:{port + 1}", $"127.0.0.1:{port + 2}"],
                BootstrapNodes = ["shop-0", "shop-1", "shop-2"],  // the first three voters
            })
            .WithConsensusClustering()                            // the group handles failover
            .WithSingleton<Greeter>("greeter", Props.Create<Greeter>(replica)));

        var app = builder.Build();
        app.MapGet("/singleton", (IRequiredActor<Greeter> greeter) => greeter.ActorRef.Ask<string>("Hello", TimeSpan.FromSeconds(5)));
        app.MapGet("/lock", async (IReplicatedLocks locks) =>
        {
            await using LockHandle held = await locks.Get("orders/42").AcquireAsync(TimeSpan.FromSeconds(30));
            await Task.Delay(TimeSpan.FromSeconds(2), held.Lost); // your work; cancelled if the lock is lost
            return $"shop-{replica} held the lock with token {held.Token}.\n";
        });
        await app.RunAsync($"http://127.0.0.1:{port + 10 + replica}");

        // sample end
    }

    // sample begin
    internal sealed class Greeter : ReceiveActor
    {
        public Greeter(int replica) => Receive<string>(text => Sender.Tell($"{text} from shop-{replica}, PID {Environment.ProcessId}.\n"));
    }
    // sample end
}

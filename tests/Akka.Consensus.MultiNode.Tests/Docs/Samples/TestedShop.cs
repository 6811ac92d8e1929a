// Packages: Akka.Consensus.Hosting, Akka.Cluster.Hosting
using Akka.Cluster.Hosting;
using Akka.Consensus;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Hosting;

namespace Manual;

internal sealed class Program
{
    public static async Task RunAsync(string[] args)
    {
        // sample begin
        var builder = WebApplication.CreateBuilder(args);
        builder.Services.AddReplicatedLocks();
        builder.Services.AddAkka("shop", akka =>
        {
            akka.WithRemoting("0.0.0.0", 4053).WithClustering();
            if (builder.Environment.IsEnvironment("Testing"))
                akka.WithConsensusForDevelopment();
            else
                akka.WithConsensus(builder.Configuration.GetSection("Consensus"));      // or your call with InDatabase
        });

        var app = builder.Build();
        app.MapGet("/token", async (IReplicatedLocks locks) =>
        {
            await using LockHandle held = await locks.Get("orders").AcquireAsync(TimeSpan.FromMinutes(1));
            return held.Token.Value;
        });
        await app.RunAsync();
        // sample end
    }
}

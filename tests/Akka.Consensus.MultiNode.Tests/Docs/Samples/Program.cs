// Packages: Akka.Consensus.AspNetCore
using Akka.Consensus;
using Akka.Consensus.Hosting;
using Microsoft.AspNetCore.Builder;

namespace Manual;

internal sealed class Program
{
    public static async Task RunAsync(string[] args)
    {
        // sample begin
        var builder = WebApplication.CreateBuilder(args);
        builder.Services.AddConsensus(ConsensusDatabase.Sqlite, "Data Source=shop.db", builder.Configuration.GetSection("Consensus"));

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

using Akka.Consensus.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;

namespace Akka.Consensus.MultiNode.Tests.Hosts;

/// <summary>A replica with a job that is due every second, and that asks for all occurrences. It prints each run.</summary>
internal static class ScheduledHost
{
    public const string Command = "scheduled";
    public const string Job = "tick";

    public static async Task RunAsync(string connectionString, string[] settings)
    {
        var builder = WebApplication.CreateSlimBuilder(settings);
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddConsensus(ConsensusDatabase.Sqlite, connectionString, builder.Configuration.GetSection("Consensus"));
        builder.Services.AddScheduledWorker<Tick>(Job, "* * * * * *", missed: MissedOccurrences.All);
        await builder.Build().RunAsync();
    }

    private sealed class Tick : IScheduledWorker
    {
        public async Task RunAsync(ScheduledRun run, CancellationToken cancellationToken)
        {
            var name = run.IsManual ? "manual" : $"{run.DueTime.ToUnixTimeSeconds()}";
            Console.WriteLine($"job began {name}");
            await Task.Delay(TimeSpan.FromMilliseconds(300), cancellationToken);
            Console.WriteLine($"job ended {name}");
        }
    }
}

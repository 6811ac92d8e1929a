using System.Text.Json.Nodes;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.WebConsole;

/// <summary>What the console shows of partitioned workers.</summary>
public sealed class PartitionsPageSpec
{
    [Fact]
    public async Task The_page_should_show_the_owners_and_the_unowned_partitions()
    {
        // The application's 12 locks, the replica's own lock and three partitions reach this limit.
        const string Settings = "akka { loglevel = OFF, stdout-loglevel = OFF, consensus.client.max-operations = 16 }";
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { EnvironmentName = "Development" });
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.AddAkka("shop", akka => akka.AddHocon(Settings, HoconAddMode.Prepend).WithConsensusForDevelopment())
            .AddReplicatedLocks();
        await using var app = builder.Build();
        app.MapConsensusConsole();
        await app.StartAsync();
        using var client = new HttpClient();
        var locks = app.Services.GetRequiredService<IReplicatedLocks>();
        for (var number = 0; number < 12; number++)
            await locks.Get($"orders/{number}").AcquireAsync(Patience);
        using var stop = new CancellationTokenSource();
        var running = locks.RunPartitionsAsync("<b>relays", 10, (_, ended) => Task.Delay(Timeout.Infinite, ended), stop.Token);

        await UntilAsync(async () => (await PageAsync("")).Contains("Unowned: 7 of 10 partitions (3-9).", StringComparison.Ordinal));

        Assert.Contains("&lt;b&gt;relays", await PageAsync(""), StringComparison.Ordinal);
        var work = JsonNode.Parse(await PageAsync("?format=json"))!["value"]![0]!;
        Assert.Equal("[0,1,2]", work["owners"]![0]!["partitions"]!.ToJsonString());
        Assert.Equal("[3,4,5,6,7,8,9]", work["unowned"]!.ToJsonString());
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        await app.StopAsync();

        Task<string> PageAsync(string query) => client.GetStringAsync(new Uri($"{app.Urls.First()}/consensus/partitions{query}"));
    }
}

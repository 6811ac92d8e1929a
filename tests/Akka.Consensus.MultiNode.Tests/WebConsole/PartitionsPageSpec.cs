using System.Text.Json.Nodes;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.WebConsole;

/// <summary>What the console shows of partitioned workers.</summary>
public sealed class PartitionsPageSpec
{
    [Fact]
    public async Task The_page_should_show_the_owners_and_the_unowned_partitions()
    {
        // The replica's own lock and three partitions reach this limit.
        const string Settings = "akka { loglevel = OFF, stdout-loglevel = OFF, consensus.client.max-operations = 4 }";
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { EnvironmentName = "Development" });
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.AddAkka("shop", akka => akka.AddHocon(Settings, HoconAddMode.Prepend).WithConsensusForDevelopment())
            .AddPartitionedWorker<Relay>("<b>relays", partitions: 10);
        await using var app = builder.Build();
        app.MapConsensusConsole();
        await app.StartAsync();
        using var client = new HttpClient();

        await UntilAsync(async () => (await PageAsync("")).Contains("Unowned: 7 of 10 partitions (3-9).", StringComparison.Ordinal));

        Assert.Contains("&lt;b&gt;relays", await PageAsync(""), StringComparison.Ordinal);
        var work = JsonNode.Parse(await PageAsync("?format=json"))!["value"]![0]!;
        Assert.Equal("[0,1,2]", work["owners"]![0]!["partitions"]!.ToJsonString());
        Assert.Equal("[3,4,5,6,7,8,9]", work["unowned"]!.ToJsonString());
        await app.StopAsync();

        Task<string> PageAsync(string query) => client.GetStringAsync(new Uri($"{app.Urls.First()}/consensus/partitions{query}"));
    }

    private sealed class Relay : IPartitionedWorker
    {
        public Task RunAsync(WorkPartition partition, CancellationToken cancellationToken) =>
            Task.Delay(Timeout.Infinite, cancellationToken);
    }
}

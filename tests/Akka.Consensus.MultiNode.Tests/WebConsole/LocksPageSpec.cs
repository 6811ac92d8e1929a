using System.Text.Json.Nodes;
using Akka.Consensus.Hosting;
using Akka.Consensus.Names;
using Akka.Consensus.TestKit;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.WebConsole;

/// <summary>The order of the console's list of locks.</summary>
public sealed class LocksPageSpec
{
    [Theory]
    [InlineData(1)]
    [InlineData(150)]
    public async Task The_pages_should_list_each_lock_once_and_those_of_the_application_first(int count)
    {
        await using var cluster = await ConsensusTestCluster.StartAsync(new TestClusterOptions { Voters = 1 });
        var node = cluster[cluster.Roles[0]];

        // Long names fill several pages.
        var names = Enumerable.Range(0, count).Select(i => $"orders/{i:000}".PadRight(400, 'x')).Prepend("accounts").ToList();
        await Task.WhenAll(names.Select(name => node.Locks.Get(name).AcquireAsync(Patience)));
        await Task.WhenAll(names.Select(name => node.Locks.GetElection(name).CampaignAsync("", Patience)));
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { EnvironmentName = "Production" });
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(node.System);
        await using var app = builder.Build();
        app.MapConsensusConsole().AllowAnonymous();
        await app.StartAsync();
        using var client = new HttpClient();

        var pages = new List<string[]>();
        for (var after = ""; after is not null;)
        {
            var address = new Uri($"{app.Urls.First()}/consensus/locks?format=json&after={Uri.EscapeDataString(after)}");
            var page = JsonNode.Parse(await client.GetStringAsync(address))!["value"]!;
            pages.Add([.. page["items"]!.AsArray().Select(item => (string)item!["name"]!)]);
            after = (string?)page["next"];
        }

        Assert.Equal(names.Concat(names.Select(name => ElectionName.Prefix + name)), pages.SelectMany(page => page));
        Assert.Contains(names[1], pages[0]);
        Assert.Equal(count > 1, pages.Count > 2);
    }
}

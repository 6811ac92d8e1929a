using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.WebConsole;

/// <summary>What the console shows of the Akka cluster.</summary>
[Trait("Tier", "gate")]
public sealed class ClusterPageSpec
{
    [Fact]
    public async Task A_singleton_that_has_stopped_should_be_marked_and_named_on_the_first_page()
    {
        const string Notice = "The singleton /user/brief has stopped on ";
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { EnvironmentName = "Development" });
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.AddAkka("shop", akka => akka.AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Prepend)
            .WithConsensusForDevelopment().WithConsensusClustering().WithSingleton<Brief>("brief", Props.Create<Brief>()));
        await using var app = builder.Build();
        app.MapConsensusConsole();
        await app.StartAsync();
        using var client = new HttpClient();

        await UntilAsync(async () => (await PageAsync("")).Contains(Notice, StringComparison.Ordinal));

        await UntilAsync(async () => await PageAsync("cluster") is var page
            && page.Contains(Notice, StringComparison.Ordinal) && page.Contains(">stopped<", StringComparison.Ordinal));
        await app.StopAsync();

        Task<string> PageAsync(string name) => client.GetStringAsync(new Uri($"{app.Urls.First()}/consensus/{name}"));
    }

    private sealed class Brief : ReceiveActor
    {
        protected override void PreStart() => Context.Stop(Self);
    }
}

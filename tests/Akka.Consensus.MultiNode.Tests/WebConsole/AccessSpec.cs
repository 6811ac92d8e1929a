using Akka.Consensus.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.WebConsole;

/// <summary>When an application with the console starts.</summary>
public sealed class AccessSpec
{
    [Fact(DisplayName = "Outside Development, an application should not start with a console for which it has decided nothing")]
    public async Task An_open_console_should_be_refused()
    {
        await using var app = Build("Production", hasAuthorization: true);
        app.MapConsensusConsole();

        var refused = await Assert.ThrowsAsync<ConsensusConfigurationException>(() => app.StartAsync());

        Assert.Contains("RequireAuthorization", refused.Message, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "An application should run if it has a policy, also on an outer group, or has opted out, or is in Development")]
    [InlineData("Development", "nothing", true)]
    [InlineData("Production", "policy", true)]
    [InlineData("Production", "anonymous", true)]
    [InlineData("Production", "group with policy", true)]
    [InlineData("Production", "group", false)]
    public async Task A_decision_should_be_enough(string environment, string decision, bool runs)
    {
        await using var app = Build(environment, hasAuthorization: decision.EndsWith("policy", StringComparison.Ordinal));
        _ = decision switch
        {
            "policy" => app.MapConsensusConsole().RequireAuthorization(),
            "anonymous" => app.MapConsensusConsole().AllowAnonymous(),
            "group with policy" => app.MapGroup("admin").RequireAuthorization().MapConsensusConsole(),
            "group" => app.MapGroup("admin").MapConsensusConsole(),
            _ => app.MapConsensusConsole(),
        };

        await app.StartAsync();

        Assert.Equal(runs, !app.Lifetime.ApplicationStopping.IsCancellationRequested);
    }

    private static WebApplication Build(string environment, bool hasAuthorization)
    {
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { EnvironmentName = environment });
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        if (hasAuthorization)
            builder.Services.AddAuthorization();
        return builder.Build();
    }
}

using System.Net;
using System.Security.Claims;
using System.Text.Encodings.Web;
using System.Text.RegularExpressions;
using Akka.Consensus.Hosting;
using Akka.Consensus.TestKit;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.WebConsole;

/// <summary>Who may act in the console of an application with two authentication schemes.</summary>
public sealed partial class ActionPolicySpec
{
    private const string Staff = "Staff";
    private const string Admin = "Admin";

    private static readonly string[] PagesWithActions = ["", "lock?name=orders", "sessions"];

    [Fact]
    public async Task Only_a_user_of_the_scheme_that_the_policy_names_should_see_and_use_the_actions()
    {
        await using var cluster = await ConsensusTestCluster.StartAsync(new TestClusterOptions { Voters = 1 });
        var node = cluster[cluster.Roles[0]];
        await using var held = await node.Locks.Get("orders").AcquireAsync(Patience);
        await using var app = await StartAsync(node);
        using var viewer = Browser(app, (Staff, "vera"));
        using var admin = Browser(app, (Staff, "vera"), (Admin, "root"));
        var action = new Uri($"take-away?name=orders&token={held.Token}", UriKind.Relative);

        Assert.Equal(HttpStatusCode.Forbidden, (await viewer.GetAsync(action)).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await viewer.PostAsync(action, content: null)).StatusCode);
        foreach (var page in PagesWithActions.Select(path => new Uri(path, UriKind.Relative)))
        {
            Assert.DoesNotMatch(ActionLink(), await viewer.GetStringAsync(page));
            Assert.Matches(ActionLink(), await admin.GetStringAsync(page));
        }

        Assert.DoesNotMatch(ActionLink(), await FirstUpdateAsync(viewer, "sessions"));
        Assert.Matches(ActionLink(), await FirstUpdateAsync(admin, "sessions"));

        var field = HiddenField().Match(await admin.GetStringAsync(action));
        using var form = new FormUrlEncodedContent([new(field.Groups[1].Value, field.Groups[2].Value)]);
        Assert.Equal(HttpStatusCode.OK, (await admin.PostAsync(action, form)).StatusCode);
        await UntilAsync(() => held.Lost.IsCancellationRequested);
        Assert.Equal("root in the console", held.Loss?.By);
    }

    private static async Task<WebApplication> StartAsync(TestNode node)
    {
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { EnvironmentName = "Production" });
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(node.System).AddWebEncoders().AddAuthenticationCore(options =>
        {
            options.DefaultScheme = Staff;
            options.AddScheme<NameInHeader>(Staff, displayName: null);
            options.AddScheme<NameInHeader>(Admin, displayName: null);
        });
        builder.Services.AddAuthorizationBuilder()
            .AddPolicy("operators", policy => policy.AddAuthenticationSchemes(Admin).RequireAuthenticatedUser());
        var app = builder.Build();
        app.MapConsensusConsole(actionPolicy: "operators").RequireAuthorization();
        await app.StartAsync();
        return app;
    }

    private static HttpClient Browser(WebApplication app, params (string Scheme, string Name)[] users)
    {
        var client = new HttpClient { BaseAddress = new Uri($"{app.Urls.First()}/consensus/") };
        foreach (var (scheme, name) in users)
            client.DefaultRequestHeaders.Add(scheme, name);
        return client;
    }

    private static async Task<string> FirstUpdateAsync(HttpClient client, string page)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, page) { Headers = { { "Accept", "text/event-stream" } } };
        using var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        using var events = new StreamReader(await response.Content.ReadAsStreamAsync());
        while (await events.ReadLineAsync() is { } line)
        {
            if (line == "event: view")
                return (await events.ReadLineAsync())!;
        }

        throw new EndOfStreamException("The stream has ended without a view.");
    }

    [GeneratedRegex(@"(take-away|end-session|transfer|drain)\?")]
    private static partial Regex ActionLink();

    [GeneratedRegex("""type="hidden" name="([^"]+)" value="([^"]+)""")]
    private static partial Regex HiddenField();

    private sealed class NameInHeader(IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory logs, UrlEncoder encoder)
        : AuthenticationHandler<AuthenticationSchemeOptions>(options, logs, encoder)
    {
        protected override Task<AuthenticateResult> HandleAuthenticateAsync()
        {
            if (Request.Headers[Scheme.Name] is not [{ } name])
                return Task.FromResult(AuthenticateResult.NoResult());
            var user = new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.Name, name)], Scheme.Name));
            return Task.FromResult(AuthenticateResult.Success(new AuthenticationTicket(user, Scheme.Name)));
        }
    }
}

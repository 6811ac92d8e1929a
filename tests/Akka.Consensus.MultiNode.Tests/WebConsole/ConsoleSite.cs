using System.Net;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Consensus.Hosting;
using Akka.Consensus.TestKit;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Akka.Consensus.MultiNode.Tests.WebConsole;

/// <summary>A response of the console, with its characters decoded, and the address at which it was found.</summary>
internal sealed record Shown(HttpStatusCode Status, string Text, Uri Address)
{
    public bool Has(string part) => Text.Contains(part, StringComparison.Ordinal);
}

/// <summary>The console of a node, and a client that may act there.</summary>
internal sealed partial class ConsoleSite(Uri address, WebApplication? app, CookieContainer cookies) : IAsyncDisposable
{
    private readonly HttpClient _client = new(new SocketsHttpHandler { CookieContainer = cookies, UseProxy = false })
    {
        BaseAddress = address,
        Timeout = Patience,
    };

    public static Task<ConsoleSite> StartAsync(TestNode node) => StartAsync(node.System);

    /// <param name="system">The node.</param>
    /// <param name="cookies">Those of a browser that also shows other consoles.</param>
    public static async Task<ConsoleSite> StartAsync(ActorSystem system, CookieContainer? cookies = null)
    {
        var builder = WebApplication.CreateSlimBuilder(new WebApplicationOptions { EnvironmentName = "Development" });
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(system);
        var app = builder.Build();
        app.MapConsensusConsole();
        await app.StartAsync();
        return new ConsoleSite(new Uri($"{app.Urls.First()}/consensus/"), app, cookies ?? new());
    }

    /// <summary>Opens the address that <c>akka-consensus console</c> prints.</summary>
    public static async Task<ConsoleSite> OpenAsync(LoggedProcess cli)
    {
        var address = (await cli.SaidAsync("console: http")).Split(' ')[^1];
        var site = new ConsoleSite(new Uri(new Uri(address), "/"), app: null, new());
        await site.GetAsync(address);
        return site;
    }

    public async Task<Shown> GetAsync(string route) => await ReadAsync(await _client.GetAsync(new Uri(route, UriKind.RelativeOrAbsolute)));

    /// <param name="route">A route that ends where a parameter can follow.</param>
    public async Task<JsonNode> JsonAsync(string route) =>
        JsonNode.Parse((await GetAsync($"{route}format=json")).Text)!["value"]!;

    /// <summary>Waits until a page has all the texts.</summary>
    public async Task<Shown> UntilShownAsync(string route, params string[] texts)
    {
        Shown? page = null;
        await UntilAsync(async () => Array.TrueForAll(texts, (page = await GetAsync(route)).Has), () => $"{page}");
        return page!;
    }

    /// <summary>Opens the form of an action, and returns what its button does.</summary>
    public async Task<Func<Task<Shown>>> OpenFormAsync(string route, string secret = "")
    {
        var form = await GetAsync(route);
        var field = HiddenField().Match(form.Text) is { Success: true } found ? found.Groups : throw new InvalidDataException($"{form}");
        return async () =>
        {
            using var content = new FormUrlEncodedContent([new(field[1].Value, field[2].Value), new("secret", secret)]);
            return await ReadAsync(await _client.PostAsync(new Uri(route, UriKind.Relative), content));
        };
    }

    public async Task<Shown> ConfirmAsync(string route, string secret = "") => await (await OpenFormAsync(route, secret))();

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await (app?.DisposeAsync() ?? default);
    }

    private static async Task<Shown> ReadAsync(HttpResponseMessage response)
    {
        using (response)
        {
            var text = WebUtility.HtmlDecode(await response.Content.ReadAsStringAsync());
            return new Shown(response.StatusCode, text, response.RequestMessage!.RequestUri!);
        }
    }

    [GeneratedRegex("""type="hidden" name="([^"]+)" value="([^"]+)""")]
    private static partial Regex HiddenField();
}

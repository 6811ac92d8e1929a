using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Cli;
using Akka.Consensus.MultiNode.Tests.Sample;
using Microsoft.Playwright;
using Xunit.Abstractions;

namespace Akka.Consensus.MultiNode.Tests.WebConsole;

/// <summary>The sample shop, a client outside it, and the Chromium on PATH.</summary>
internal sealed class ShopInBrowser(ITestOutputHelper output) : IAsyncDisposable
{
    public const string Secret = "the operator secret";

    private ClusterConnection? _client;
    private IPlaywright? _playwright;
    private IBrowser? _browser;

    public Replicas Replicas { get; } = new(output)
    {
        Variables = ["Staff__viewer=viewer", "Staff__operator=operator", $"AKKA_CONSENSUS_OPERATOR_SECRET={Secret}"],
    };

    public IReplicatedLocks Locks => _client!.Locks;

    /// <summary>Errors of scripts, dialogs, violations of the content policy, and requests to other servers.</summary>
    public List<string> Faults { get; } = [];

    public async Task StartAsync()
    {
        var chromium = Environment.GetEnvironmentVariable("PATH")!.Split(Path.PathSeparator)
            .Select(folder => Path.Combine(folder, "chromium"))
            .FirstOrDefault(File.Exists) ?? throw new InvalidOperationException("this test needs a browser: apt-get install chromium");
        await Replicas.StartAllAsync();
        _client = ClusterConnection.Open(new Access([Address.Parse(Replicas.AddressOf(0))], Config.Empty),
            new ClientTimes(SessionTtl: Patience, Request: Patience));
        _playwright = await Playwright.CreateAsync();
        _browser = await _playwright.Chromium.LaunchAsync(new() { ExecutablePath = chromium });
    }

    public string UrlOf(string route) => Replicas.UriOf(0, $"consensus{route}").AbsoluteUri;

    /// <summary>A browser of a member of the staff.</summary>
    public async Task<IPage> SignInAsync(string user)
    {
        var page = await _browser!.NewPageAsync(new()
        {
            HttpCredentials = new() { Username = user, Password = user },
            IgnoreHTTPSErrors = true, // of the test's own proxy
        });
        page.SetDefaultTimeout((float)Patience.TotalMilliseconds);
        page.PageError += (_, error) => Faults.Add(error);
        page.Dialog += (_, dialog) => Faults.Add(dialog.Message);
        page.Console += (_, said) => Faults.AddRange(said.Text.Contains("Content Security", StringComparison.Ordinal) ? [said.Text] : []);
        page.Request += (_, asked) => Faults.AddRange(asked.Url.StartsWith(UrlOf(""), StringComparison.Ordinal) ? [] : [asked.Url]);
        return page;
    }

    public async ValueTask DisposeAsync()
    {
        await (_browser?.DisposeAsync() ?? default);
        _playwright?.Dispose();
        await (_client?.DisposeAsync() ?? default);
        await Replicas.DisposeAsync();
    }
}

using System.Diagnostics;
using System.Net;
using Deque.AxeCore.Playwright;
using Microsoft.Playwright;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Consensus.MultiNode.Tests.WebConsole;

/// <summary>The console of the sample shop, in a real browser.</summary>
[Trait("Tier", "gate")]
public sealed class BrowserSpec(ITestOutputHelper output)
{
    private const string Markup = "<img src=x onerror=alert(1)>";

    [Fact(DisplayName = "An operator should see the root blocker without reloading, as text, and take away the lock of that holder only")]
    public async Task An_operator_should_find_and_end_the_root_blocker()
    {
        await using var shop = new ShopInBrowser(output);
        await shop.StartAsync();
        Assert.Equal(HttpStatusCode.Unauthorized, (await shop.Replicas.Http.GetAsync(shop.UrlOf("/?format=json"))).StatusCode);
        var page = await shop.SignInAsync("operator");
        await page.GotoAsync(shop.UrlOf(""));
        await page.GetByText("No requests are waiting for a lock.").WaitForAsync();

        // A sale waits for the stocktaking, which waits for the root.
        var stocktaking = new LockOptions { Label = "stocktaking", Owner = new LockOwner() };
        var root = await shop.Locks.Get(Markup, new LockOptions { Label = Markup }).AcquireAsync();
        var article = await shop.Locks.Get("articles/tea", stocktaking).AcquireAsync();
        var next = shop.Locks.Get(Markup, stocktaking).AcquireAsync();
        var sale = shop.Replicas.Http.PostAsync(shop.Replicas.UriOf(1, "articles/tea/sales"), content: null);
        await page.GetByText("and 1 lock behind it").WaitForAsync();
        Assert.Equal([Markup], await page.Locator("[aria-label='Root blockers'] a.name").AllTextContentsAsync());
        Assert.Equal(0, await page.Locator("img").CountAsync());

        var action = shop.UrlOf("/" + await page.GetByText("Force-release").GetAttributeAsync("href"));
        Assert.Equal(403, (await (await shop.SignInAsync("viewer")).GotoAsync(action))!.Status);
        var late = await shop.SignInAsync("operator");
        await late.GotoAsync(action);
        var forged = page.APIRequest.CreateFormData().Set("secret", ShopInBrowser.Secret);
        Assert.Equal(400, (await page.APIRequest.PostAsync(action, new() { Form = forged })).Status);
        await page.GotoAsync(action);
        await ConfirmAsync(page, "a guess", "The operator secret is wrong");
        Assert.False(next.IsCompleted);

        await page.GotoAsync(action);
        await ConfirmAsync(page, ShopInBrowser.Secret, "was force-released");
        var successor = await next.WaitAsync(Patience);
        await UntilAsync(() => root.Lost.IsCancellationRequested);
        await ConfirmAsync(late, ShopInBrowser.Secret, "The holder has changed");

        Assert.Equal(successor.Token, Assert.Single((await shop.Locks.DescribeAsync(Markup)).Holders).Token);
        await article.ReleaseAsync();
        await sale;
        Assert.Empty(shop.Faults);
    }

    [Fact(DisplayName = "Every page should be accessible, light and dark, have JSON, and say so when the quorum is gone")]
    [Trait("Tier", "long")]
    public async Task Every_page_should_be_accessible()
    {
        await using var shop = new ShopInBrowser(output);
        await shop.StartAsync();
        var held = await shop.Locks.Get(Markup, new LockOptions { Label = Markup, Value = Markup }).AcquireAsync();
        _ = shop.Locks.Get(Markup).AcquireAsync();
        await shop.Locks.GetElection(Markup).CampaignAsync(Markup);
        _ = shop.Locks.RunPartitionsAsync(Markup, partitions: 4, (_, ended) => Task.Delay(Timeout.Infinite, ended));
        var (page, name) = (await shop.SignInAsync("operator"), Uri.EscapeDataString(Markup));
        string[] views =
            ["/?", $"/lock?name={name}", $"/locks?prefix={name}", "/graph?", "/prefixes?", "/sessions?", "/elections?", "/transactions?",
                "/state-machines?", "/cluster?", "/partitions?"];

        foreach (var view in views)
            Assert.True((await (await page.APIRequest.GetAsync(shop.UrlOf($"{view}&format=json")))
                .JsonAsync())!.Value.TryGetProperty("value", out _));
        foreach (var scheme in new[] { ColorScheme.Light, ColorScheme.Dark })
        {
            await page.EmulateMediaAsync(new() { ColorScheme = scheme });

            // An update would replace the elements while they are judged.
            await page.RouteAsync("**", route => route.Request.ResourceType == "eventsource" ? route.AbortAsync() : route.ContinueAsync());
            foreach (var route in views.Append($"/take-away?name={name}&token={held.Token}"))
            {
                Assert.Equal(200, (await page.GotoAsync(shop.UrlOf(route)))!.Status);
                Assert.Equal(0, await page.Locator("img").CountAsync());
                Assert.Empty((await page.RunAxe()).Violations.Where(v => v.Impact is "serious" or "critical")
                    .Select(v => $"{route}: {v.Id}"));
            }
        }

        await page.UnrouteAllAsync();
        await page.GotoAsync(shop.UrlOf("/"));
        await Task.WhenAll(shop.Replicas[1].KillAsync(), shop.Replicas[2].KillAsync());
        await page.GetByText("No quorum has confirmed this").WaitForAsync();
        await page.GetByText("holders lose their locks").WaitForAsync();
        Assert.Equal([Markup], await page.Locator("[aria-label='Root blockers'] a.name").AllTextContentsAsync());
        await shop.Replicas[0].KillAsync();
        await page.GetByText("This view is out of date").WaitForAsync();
        Assert.Empty(shop.Faults);
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task An_operator_should_see_the_Akka_cluster_and_remove_only_a_member_that_the_quorum_can_spare()
    {
        await using var shop = new ShopInBrowser(output);
        await shop.StartAsync();
        var page = await shop.SignInAsync("operator");
        await page.GotoAsync(shop.UrlOf("/cluster"));
        var buttons = page.GetByRole(AriaRole.Link, new() { Name = "Leave" });
        await page.GetByText("up", new() { Exact = true }).Nth(2).WaitForAsync();
        await page.GetByLabel("Singletons").GetByText("Coordinator").WaitForAsync();
        Assert.Equal(1, await page.GetByText("oldest").CountAsync());

        await buttons.Last.ClickAsync();
        await ConfirmAsync(page, ShopInBrowser.Secret, "has left the cluster");

        await page.GotoAsync(shop.UrlOf("/cluster"));
        await buttons.Nth(2).WaitForAsync(new() { State = WaitForSelectorState.Detached });
        await buttons.Last.ClickAsync();
        await page.GetByText("only 1 of 3 voters").WaitForAsync();
        Assert.Empty(shop.Faults);
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task Long_names_should_leave_the_buttons_in_view_and_the_lists_should_show_labels()
    {
        await using var shop = new ShopInBrowser(output);
        await shop.StartAsync();
        var (name, label) = (new string('n', 40), new string('w', 40));
        using (new Activity("request").Start())
            await shop.Locks.Get(name, new LockOptions { Label = label, Value = label }).AcquireAsync();
        _ = shop.Locks.Get(name).AcquireAsync();
        var page = await shop.SignInAsync("operator");
        await page.SetViewportSizeAsync(1200, 800);

        foreach (var (route, text) in new[] { ("/", "trace"), ($"/lock?name={name}", "trace"), ("/locks", label), ("/sessions", "End") })
        {
            await page.GotoAsync(shop.UrlOf(route));
            await page.GetByText(text).First.WaitForAsync();
            Assert.Empty(await page.EvaluateAsync<string[]>(
                "[...document.querySelectorAll('.scroll')].filter(t => t.scrollWidth > t.clientWidth).map(t => t.ariaLabel)"));
        }
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task The_first_page_should_open_behind_a_proxy_that_renames_its_folder()
    {
        await using var shop = new ShopInBrowser(output);
        await shop.StartAsync();
        var (config, port) = (Path.GetTempFileName(), FreePorts.Take(1));
        await File.WriteAllTextAsync(config, $$"""
            daemon off; master_process off; pid {{config}}.pid; error_log stderr; events {}
            http { access_log off; server { listen 127.0.0.1:{{port}}; location /ops { proxy_pass {{shop.UrlOf("")}}; } } }
            """);
        await using var nginx = LoggedProcess.Start("nginx", "-c", config);
        await UntilAsync(() => File.Exists($"{config}.pid"), nginx.ToString);
        Array.ForEach([config, $"{config}.pid"], File.Delete);
        var page = await shop.SignInAsync("viewer");

        await page.GotoAsync($"http://127.0.0.1:{port}/ops?a=b", new() { WaitUntil = WaitUntilState.Commit });

        await page.GetByText("Root blockers").WaitForAsync();
        Assert.Equal($"http://127.0.0.1:{port}/ops/?a=b", page.Url);
    }

    private static async Task ConfirmAsync(IPage page, string secret, string outcome)
    {
        await page.GetByLabel("Operator secret").FillAsync(secret);
        await page.GetByRole(AriaRole.Button).ClickAsync();
        await page.GetByText(outcome).WaitForAsync();
    }
}

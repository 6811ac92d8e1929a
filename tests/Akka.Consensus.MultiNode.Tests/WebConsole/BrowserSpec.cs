using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Consensus.MultiNode.Tests.Tls;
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
    private const string FitsWindow = "document.documentElement.scrollWidth <= innerWidth";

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
        await page.GetByLabel("Singletons").GetByText("Coordinator").First.WaitForAsync();
        Assert.Equal(1, await page.GetByText("oldest").CountAsync());

        await buttons.Last.ClickAsync();
        await ConfirmAsync(page, ShopInBrowser.Secret, "has left the cluster");

        await page.GotoAsync(shop.UrlOf("/cluster"));
        await buttons.Nth(2).WaitForAsync(new() { State = WaitForSelectorState.Detached });
        await buttons.Last.ClickAsync();
        await page.GetByText("only 1 of 3 voters").Filter(new() { HasText = "run: akka-consensus cluster leave" }).WaitForAsync();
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
    public async Task A_double_click_should_be_done_once_and_selected_text_should_not_hide_an_outage()
    {
        await using var shop = new ShopInBrowser(output);
        await shop.StartAsync();
        var held = await shop.Locks.Get("orders").AcquireAsync();
        var page = await shop.SignInAsync("operator");
        await page.GotoAsync(shop.UrlOf($"/take-away?name=orders&token={held.Token}"));
        await page.GetByLabel("Operator secret").FillAsync(ShopInBrowser.Secret);

        Assert.True(await page.GetByRole(AriaRole.Button).EvaluateAsync<bool>("button => (button.click(), button.disabled)"));

        await page.GetByText("was force-released").WaitForAsync();
        await page.ReloadAsync();
        await page.GetByText("was force-released").WaitForAsync();

        await page.GotoAsync(shop.UrlOf("/"));
        await page.GetByText("served by 3 of 3 voters").WaitForAsync();
        await page.GetByLabel("Members").Locator("b").First.SelectTextAsync();
        await page.GetByText("paused while text is selected").WaitForAsync();
        await Task.WhenAll(shop.Replicas[1].KillAsync(), shop.Replicas[2].KillAsync());

        await page.GetByText("No quorum has confirmed this").WaitForAsync();
        Assert.Equal(0, await page.Locator(".notice.good").CountAsync());
        Assert.Empty(shop.Faults);
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task A_phone_should_show_each_column_and_an_update_should_not_interrupt_scrolling()
    {
        await using var shop = new ShopInBrowser(output);
        await shop.StartAsync();
        foreach (var name in (string[])[new('語', 60), "a b", "a  b"])
        {
            await shop.Locks.Get(name, new LockOptions { Label = name }).AcquireAsync();
            _ = shop.Locks.Get(name, new LockOptions { Label = name }).AcquireAsync();
        }

        var word = new string('w', 90);
        await shop.Locks.GetElection(word).CampaignAsync(word);
        _ = shop.Locks.RunPartitionsAsync(word, partitions: 4, (_, ended) => Task.Delay(Timeout.Infinite, ended));
        var page = await shop.SignInAsync("operator");
        await page.SetViewportSizeAsync(360, 740);
        await page.GotoAsync(shop.UrlOf($"/locks?prefix={word}"));
        Assert.True(await page.EvaluateAsync<bool>(FitsWindow), "the search");
        string[] routes = ["/", "/sessions", "/cluster", "/lock?name=a b", "/partitions", "/elections", "/prefixes", "/locks"];
        foreach (var route in routes)
        {
            await page.GotoAsync(shop.UrlOf(route));
            await page.Locator("td").First.WaitForAsync();
            Assert.True(await page.EvaluateAsync<bool>(FitsWindow), route);
            Assert.Empty(await page.EvaluateAsync<string[]>(
                "[...document.querySelectorAll('td')].filter(c => c.getBoundingClientRect().right > innerWidth).map(c => c.textContent)"));
        }

        Assert.Equal(["a  b", "a b"], (await page.Locator("a.name").AllInnerTextsAsync()).Take(2));
        await page.GotoAsync(shop.UrlOf("/graph"));
        await page.GetByText("3 of 3 locks").WaitForAsync();
        Assert.Empty(await page.EvaluateAsync<string[]>("""
            [...document.querySelectorAll('.graph text')].filter(text => text.getBoundingClientRect().right
              > text.parentNode.querySelector('rect').getBoundingClientRect().right).map(text => text.textContent)
            """));

        // The browser ends a swipe when its element is replaced.
        var (region, source) = (await page.Locator(".scroll").ElementHandleAsync(), await page.Locator(".source").TextContentAsync());
        await page.WaitForFunctionAsync("before => document.querySelector('.source').textContent !== before", source);
        Assert.True(await region.EvaluateAsync<bool>("region => region.isConnected"));
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task The_console_should_update_and_act_behind_a_proxy_with_TLS_that_renames_its_folder()
    {
        await using var shop = new ShopInBrowser(output);
        await shop.StartAsync();
        var (config, port) = (Path.GetTempFileName(), FreePorts.Take(1));
        using var certificate = TestAuthority.SelfSigned("127.0.0.1");
        using var key = (AsymmetricAlgorithm?)certificate.GetECDsaPrivateKey() ?? certificate.GetRSAPrivateKey()!;
        await File.WriteAllLinesAsync($"{config}.pem", [certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()]);
        await File.WriteAllTextAsync(config, $$"""
            daemon off; master_process off; pid {{config}}.pid; error_log stderr; events {}
            http {
              access_log off; ssl_certificate {{config}}.pem; ssl_certificate_key {{config}}.pem;
              server { listen 127.0.0.1:{{port}} ssl; location /ops { proxy_pass {{shop.UrlOf("")}}; } }
            }
            """);
        await using var nginx = LoggedProcess.Start("nginx", "-c", config);
        await UntilAsync(() => File.Exists($"{config}.pid"), nginx.ToString);
        Array.ForEach([config, $"{config}.pid", $"{config}.pem"], File.Delete);
        var (page, folder) = (await shop.SignInAsync("operator"), $"https://127.0.0.1:{port}/ops");

        await page.GotoAsync($"{folder}?a=b", new() { WaitUntil = WaitUntilState.Commit });

        await page.GetByText("No requests are waiting for a lock.").WaitForAsync();
        Assert.Equal($"{folder}/?a=b", page.Url);
        await shop.Locks.Get("orders").AcquireAsync();
        var next = shop.Locks.Get("orders").AcquireAsync();
        await page.GetByText("Force-release").ClickAsync();
        await ConfirmAsync(page, ShopInBrowser.Secret, "was force-released");
        await next.WaitAsync(Patience);
        Assert.StartsWith($"{folder}/done?", page.Url, StringComparison.Ordinal);
        Assert.All(shop.Faults, request => Assert.StartsWith(folder, request, StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task The_focus_should_stay_on_its_row_while_others_come_and_go()
    {
        await using var shop = new ShopInBrowser(output);
        await shop.StartAsync();
        var page = await shop.SignInAsync("operator");
        (string Route, Func<string, Task<IAsyncDisposable>> Add)[] tables =
        [
            ("/locks", async name => await shop.Locks.Get(name).AcquireAsync()),
            ("/elections", async name => await shop.Locks.GetElection(name).CampaignAsync("value")),
        ];

        foreach (var (route, add) in tables)
        {
            var (second, third) = (await add("second"), await add("third"));
            await page.GotoAsync(shop.UrlOf(route));
            await LinkTo("second").FocusAsync();

            await using (await add("first"))
            {
                await LinkTo("first").WaitForAsync();
                Assert.Equal("second", await page.EvaluateAsync<string>("document.activeElement.textContent"));
            }

            // The next Tab then continues in the table, and Enter cannot reach another row's action.
            await second.DisposeAsync();
            await LinkTo("second").WaitForAsync(new() { State = WaitForSelectorState.Detached });
            Assert.Equal("region", await page.EvaluateAsync<string>("document.activeElement.role"));
            await third.DisposeAsync();
        }

        ILocator LinkTo(string name) => page.GetByRole(AriaRole.Link, new() { Name = name, Exact = true });
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task Without_a_quorum_each_page_should_give_the_age_of_its_state()
    {
        await using var shop = new ShopInBrowser(output);
        await shop.StartAsync();
        var page = await shop.SignInAsync("operator");
        await page.GotoAsync(shop.UrlOf("/cluster"));
        await page.GetByText("up", new() { Exact = true }).Nth(2).WaitForAsync();

        await Task.WhenAll(shop.Replicas[1].KillAsync(), shop.Replicas[2].KillAsync());

        await page.GetByText("No quorum has confirmed this").WaitForAsync();
        await page.GetByLabel("Members of").GetByText("unreachable").Nth(1).WaitForAsync();
        Assert.Equal(0, await page.Locator(".badge.good").CountAsync());
        foreach (var route in (string[])["/cluster", "/", "/locks", "/sessions", "/partitions", "/elections", "/graph"])
        {
            await page.GotoAsync(shop.UrlOf(route));
            await page.Locator("#age").Filter(new() { HasTextRegex = new(@"^unconfirmed, at least \d\S+ old$") }).WaitForAsync();
        }
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task The_regular_end_of_a_stream_should_raise_no_alarm()
    {
        await using var shop = new ShopInBrowser(output);
        await shop.StartAsync();
        var page = await shop.SignInAsync("operator");

        // The server ends a stream once a minute. Here each one ends immediately.
        await page.RouteAsync("**", route => route.Request.ResourceType == "eventsource"
            ? route.FulfillAsync(new() { ContentType = "text/event-stream", Body = "retry: 100\n\n" })
            : route.ContinueAsync());
        await page.GotoAsync(shop.UrlOf("/"));
        await page.GetByLabel("Members").Locator("b").First.SelectTextAsync();

        await page.GetByText("This view is out of date").WaitForAsync();
        Assert.DoesNotContain("does not respond", await page.Locator("#stale").TextContentAsync(), StringComparison.Ordinal);
        await page.UnrouteAllAsync();
        await shop.Replicas[0].KillAsync();
        await page.GetByText("The console's server does not respond").WaitForAsync();
    }

    [Fact]
    [Trait("Tier", "long")]
    public async Task The_result_of_downing_the_own_replica_should_need_no_further_request()
    {
        await using var shop = new ShopInBrowser(output);
        await shop.StartAsync();
        var page = await shop.SignInAsync("operator");
        await page.GotoAsync(shop.UrlOf("/cluster"));
        await page.GetByText("up", new() { Exact = true }).Nth(2).WaitForAsync();
        await page.GetByLabel("Members of").Locator("tr", new() { HasText = "shop-0" }).GetByText("Down").ClickAsync();
        await page.GetByLabel("Operator secret").WaitForAsync();

        // The replica may or may not live long enough to serve them.
        await page.RouteAsync("**/console.*", route => route.AbortAsync());
        await ConfirmAsync(page, ShopInBrowser.Secret, "UTC:");

        Assert.Equal("solid", await page.Locator(".notice.good").EvaluateAsync<string>("p => getComputedStyle(p).borderLeftStyle"));
        Assert.Empty(shop.Faults);
    }

    private static async Task ConfirmAsync(IPage page, string secret, string outcome)
    {
        await page.GetByLabel("Operator secret").FillAsync(secret);
        await page.GetByRole(AriaRole.Button).ClickAsync();
        await page.GetByText(outcome).WaitForAsync();
    }
}

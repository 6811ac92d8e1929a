using System.Net;
using System.Text.RegularExpressions;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Inspection;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.WebConsole;

/// <summary>What the console promises before an action on a lock or a session, and reports after it.</summary>
public sealed class LockActionsSpec : OneVoterConsole
{
    [Fact]
    public async Task A_form_that_is_sent_again_should_act_once_and_report_that_it_is_done()
    {
        var held = await Locks.Get("orders", new LockOptions { Delay = TimeSpan.FromHours(1) }).AcquireAsync(Patience);
        var send = await Site.OpenFormAsync($"take-away?name=orders&token={held.Token}");

        Shown[] results = [.. await Task.WhenAll(send(), send())];
        results = [.. results, await Site.GetAsync(results[0].Address.AbsoluteUri)];

        Assert.All(results, result => Assert.Contains("'orders' was force-released", result.Text, StringComparison.Ordinal));

        // A second force-release with the same token would have ended the delay.
        Assert.Single((await Locks.DescribeAsync("orders")).KeptBack);
        Assert.Equal(HttpStatusCode.NotFound, (await Site.GetAsync("done?result=All+is+well")).Status);
        Assert.Equal(HttpStatusCode.NotFound, (await Site.GetAsync("done")).Status);
    }

    [Fact]
    public async Task A_lock_delay_should_be_announced_found_and_ended()
    {
        var held = await Locks.Get("orders", new LockOptions { Delay = TimeSpan.FromHours(1) }).AcquireAsync(Patience);
        var next = await WaitAsync("orders", "the next");
        var (release, end) = ($"take-away?name=orders&token={held.Token}", $"end-delay?name=orders&token={held.Token}");
        Assert.Equal(HttpStatusCode.Conflict, (await Site.GetAsync(end)).Status);
        await Site.UntilShownAsync(release, "keeps the lock from others for 1h0m", "keeps waiting while a lock delay is in effect");

        await Site.ConfirmAsync(release);

        await Site.UntilShownAsync("locks?prefix=ord", """href="lock?name=orders">""", "a lock delay");
        Assert.Contains("Not held, with 1 waiting, because of a lock delay: orders", await new ConsensusCommands(Locks).RunAsync("locks"));
        await Site.UntilShownAsync("lock?name=orders", end);
        Assert.Equal(HttpStatusCode.Conflict, (await Site.GetAsync(release)).Status);
        Assert.False(next.IsCompleted);
        Assert.Contains("has ended", (await Site.ConfirmAsync(end)).Text, StringComparison.Ordinal);
        Assert.True((await next.WaitAsync(Patience)).Token > held.Token);
    }

    [Fact]
    public async Task The_release_of_one_reader_should_name_the_other_and_promise_the_writer_nothing()
    {
        var first = await Locks.Get("orders", new LockOptions { Mode = LockMode.Shared, Label = "first" }).AcquireAsync(Patience);
        var second = await Locks.Get("orders", new LockOptions { Mode = LockMode.Shared, Label = "second" }).AcquireAsync(Patience);
        _ = await WaitAsync("orders", "writer");
        var release = $"take-away?name=orders&token={first.Token}";

        var page = await Site.GetAsync(release);

        Assert.Matches("still held by 1 other holder: second on .* writer on .* keeps waiting", page.Text);
        await second.ReleaseAsync();
        await Site.UntilShownAsync(release, "is the first of 1 waiter, and is next.");
    }

    [Fact]
    public async Task Ending_a_session_should_name_its_locks_and_the_incident_the_operator()
    {
        const string Holds = "holds 'orders' (the export)";
        var held = await Locks.Get("orders", new LockOptions { Label = "the export" }).AcquireAsync(Patience);
        var holder = Assert.Single(await Locks.ListAsync("orders"));
        var end = $"end-session?session={holder.Session}&client={Uri.EscapeDataString(holder.Holder)}";
        await Site.UntilShownAsync("sessions", Holds);
        await Site.UntilShownAsync(end, Holds);
        Assert.Contains(await new ConsensusCommands(Locks).RunAsync("sessions"), line => line.Contains(Holds, StringComparison.Ordinal));

        await Site.ConfirmAsync(end);

        await UntilAsync(() => held.Lost.IsCancellationRequested);
        await Site.UntilShownAsync("", "force-released by somebody in the console");
    }

    [Fact]
    public async Task A_lock_delay_should_show_the_time_that_is_left()
    {
        var held = await Locks.Get("orders", new LockOptions { Delay = TimeSpan.FromHours(1) }).AcquireAsync(Patience);

        await Locks.ForceReleaseAsync("orders", held.Token, "an operator");

        await UntilAsync(async () => Regex.IsMatch((await Site.GetAsync("lock?name=orders")).Text, @"(?s)1h0m .*ends in 5\dm\d+s"));
        Assert.Matches(@"5\dm\d+s early", (await Site.GetAsync($"end-delay?name=orders&token={held.Token}")).Text);
        var lines = await new ConsensusCommands(Locks).RunAsync("locks", ["orders"]);
        Assert.Matches(@"kept-back .* ends in 5\dm\d+s", lines[1]);
    }

    [Fact]
    public async Task Ending_a_session_should_name_its_lock_delays_before_and_afterwards()
    {
        const string Delay = "A lock delay keeps 'orders' from others for 1h0m";
        foreach (var name in Enumerable.Range(0, 8))
            await Locks.Get($"before/{name}").AcquireAsync(Patience);
        await Locks.Get("orders", new LockOptions { Delay = TimeSpan.FromHours(1) }).AcquireAsync(Patience);
        foreach (var name in Enumerable.Range(0, 8))
            await Locks.Get($"after/{name}").AcquireAsync(Patience);
        var holder = Assert.Single(await Locks.ListAsync("orders"));
        var end = $"end-session?session={holder.Session}&client={Uri.EscapeDataString(holder.Holder)}";

        Shown[] pages = [await Site.GetAsync(end), await Site.ConfirmAsync(end)];

        Assert.All(pages, page => Assert.Contains(Delay, page.Text, StringComparison.Ordinal));
        Assert.All(pages, page => Assert.Contains("""class="button" href="sessions">""", page.Text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_form_the_result_and_the_refusal_of_an_action_should_lead_back_to_its_lock()
    {
        var held = await Locks.Get("a&b").AcquireAsync(Patience);
        var release = $"take-away?name=a%26b&token={held.Token}";

        Shown[] pages = [await Site.GetAsync(release), await Site.ConfirmAsync(release), await Site.GetAsync(release)];

        Assert.All(pages, page => Assert.Contains("""class="button" href="lock?name=a%26b">""", page.Text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_form_should_outlast_the_use_of_another_console_on_the_same_host()
    {
        var browser = new CookieContainer();
        await using var one = await ConsoleSite.StartAsync(Node.System, browser);
        await using var other = await ConsoleSite.StartAsync(Node.System, browser);
        var release = $"take-away?name=orders&token={(await Locks.Get("orders").AcquireAsync(Patience)).Token}";
        var send = await one.OpenFormAsync(release);

        await other.OpenFormAsync(release);

        Assert.Contains("was force-released", (await send()).Text, StringComparison.Ordinal);
    }

    /// <summary>Queues a request, and returns its task.</summary>
    private async Task<Task<LockHandle>> WaitAsync(string name, string label)
    {
        var waiter = Locks.Get(name, new LockOptions { Label = label }).AcquireAsync();
        await UntilAsync(async () => (await Locks.DescribeAsync(name)).Waiting == 1);
        return waiter;
    }
}

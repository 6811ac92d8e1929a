using System.Text.RegularExpressions;
using Akka.Consensus.Inspection;
using Akka.Consensus.Names;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.WebConsole;

/// <summary>Which locks the console lists, and how it shows their names.</summary>
public sealed partial class LocksPageSpec : OneVoterConsole
{
    [Theory]
    [InlineData(1)]
    [InlineData(150)]
    public async Task The_pages_should_list_each_lock_once_and_those_of_the_library_only_on_request(int count)
    {
        // Long names fill several pages.
        List<string> names = ["accounts", "akka.mine", .. Enumerable.Range(0, count).Select(i => $"orders/{i:000}".PadRight(400, 'x'))];
        var elections = names.ConvertAll(name => ElectionName.Prefix + name);
        await Task.WhenAll(names.Select(name => Locks.Get(name).AcquireAsync(Patience)));
        await Task.WhenAll(names.Select(name => Locks.GetElection(name).CampaignAsync("", Patience)));

        var pages = await PagesAsync(prefix: "");

        Assert.Equal(names, pages.SelectMany(page => page));
        Assert.Contains(names[2], pages[0]);
        Assert.Equal(count > 1, pages.Count > 1);
        Assert.Equal([.. elections, "akka.mine"], (await PagesAsync("akka.")).SelectMany(page => page));
        Assert.Equal(["accounts"], (await PagesAsync("accounts")).SelectMany(page => page));
        Assert.Equal(names, await ListAsync());
        Assert.Equal(names[2..], await ListAsync("--prefix", "orders/"));
        Assert.Equal(names.Concat(elections).Order(StringComparer.Ordinal), await ListAsync("--all"));

        async Task<IEnumerable<string>> ListAsync(params string[] options) =>
            (await new ConsensusCommands(Locks).RunAsync("locks", options)).Skip(1).SkipLast(1).Select(line => line.Split(' ')[0]);
    }

    [Theory]
    [InlineData("سفارش\u200Cها/42", "سفارش\u200Cها/42")]
    [InlineData("ශ්\u200Dරී", "ශ්\u200Dරී")]
    [InlineData("👩\u200D🚀", "👩\u200D🚀")]
    [InlineData("ad\u200Dmin\u202E", "ad\uFFFDmin\uFFFD")]
    [InlineData(" ", "\" \"")]
    public async Task A_name_should_be_readable_and_stay_unchanged_in_the_search(string name, string shown)
    {
        await Locks.Get(name).AcquireAsync(Patience);

        var page = await Site.GetAsync($"locks?prefix={Uri.EscapeDataString(name)}");

        Assert.Contains($">{shown}</a>", page.Text, StringComparison.Ordinal);
        Assert.Contains($"value=\"{name}\"", page.Text, StringComparison.Ordinal);
        Assert.StartsWith(shown, (await new ConsensusCommands(Locks).RunAsync("locks"))[1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_queue_that_is_cut_should_say_so()
    {
        await Locks.Get("busy").AcquireAsync(Patience);
        for (var i = 0; i < 200; i++)
            _ = Locks.Get("busy").AcquireAsync();

        var page = await Site.UntilShownAsync("lock?name=busy", "Queue (200)");

        var rows = page.Text.Split("data-column=\"Place\"").Length - 1;
        Assert.Contains($"Only the first {rows} of 200 are shown.", page.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_graph_should_tell_long_names_apart()
    {
        var part = new string('n', 40);
        foreach (var name in (string[])[$"{part}/1", $"{part}/2", $"{part}/a/{part}", $"{part}/b/{part}"])
        {
            await Locks.Get(name).AcquireAsync(Patience);
            _ = Locks.Get(name).AcquireAsync();
        }

        var page = await Site.UntilShownAsync("graph", "4 of 4 locks");

        Assert.Equal(4, GraphName().Matches(page.Text).Select(match => match.Groups[1].Value).Distinct().Count());
    }

    [GeneratedRegex("""<text class="name"[^>]*>([^<]*)""")]
    private static partial Regex GraphName();

    private async Task<List<string[]>> PagesAsync(string prefix)
    {
        var pages = new List<string[]>();
        for (var after = ""; after is not null;)
        {
            var page = await Site.JsonAsync($"locks?prefix={prefix}&after={Uri.EscapeDataString(after)}&");
            pages.Add([.. page["items"]!.AsArray().Select(item => (string)item!["name"]!)]);
            after = (string?)page["next"];
        }

        return pages;
    }
}

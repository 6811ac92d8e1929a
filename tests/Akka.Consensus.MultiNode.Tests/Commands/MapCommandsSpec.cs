using System.Text.Json;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Commands;

/// <summary><c>akka-consensus map get</c>, <c>put</c>, <c>remove</c>, <c>list</c> and <c>watch</c>.</summary>
[Collection(Alone.Name)]
[Trait("Tier", "long")]
public sealed class MapCommandsSpec
{
    [Fact(DisplayName = "The map commands should write, read, list, remove and watch keys, and exit with 1 if a condition fails")]
    public async Task The_commands_should_use_a_map()
    {
        await using var cluster = await RealCluster.StartNodesAsync((_, _) => "", nodes: 1);
        async Task<Ended> RunAsync(int exitCode, string verb, params string[] arguments)
        {
            var ended = await cluster.RunAsync(["map", verb, "settings", .. arguments]);
            Assert.True(ended.ExitCode == exitCode, $"{ended}");
            return ended;
        }

        Assert.Contains("shop/a is absent", (await RunAsync(1, "get", "shop/a")).Error, StringComparison.Ordinal);
        Assert.Matches("Count: 0 keys", (await RunAsync(0, "list")).Output);
        Assert.Equal("1", (await RunAsync(0, "put", "shop/a", "green")).Output.Trim());
        Assert.Equal("""{"key":"shop/a","written":false,"version":1}""",
            (await RunAsync(1, "put", "shop/a", "red", "--if-version", "0", "--json")).Output.Trim());
        await RunAsync(0, "put", "shop/b", "/w==", "--base64");
        await RunAsync(0, "put", "other", "x");
        Assert.Equal("green", (await RunAsync(0, "get", "shop/a")).Output.Trim());
        Assert.Equal("""{"key":"shop/b","version":2,"value":"/w==","text":null}""",
            (await RunAsync(0, "get", "shop/b", "--json")).Output.Trim());
        Assert.Matches(@"shop/a +1 +green\nshop/b +2 .*not text.*\nCount: 2 keys", (await RunAsync(0, "list", "shop/")).Output);
        await RunAsync(1, "remove", "shop/a", "--if-version", "2");
        await RunAsync(0, "remove", "shop/a");
        await RunAsync(1, "remove", "shop/a");
        await RunAsync(64, "put", "", "x");

        using var watch = cluster.Start("map", "watch", "settings", "shop/", "--prefix", "--after", "1", "--json");
        async Task<JsonElement> NextAsync() =>
            JsonElement.Parse((await watch.StandardOutput.ReadLineAsync().WaitAsync(Patience))!);
        Assert.Equal("shop/b", (await NextAsync()).GetProperty("written")[0].GetProperty("key").GetString());
        Assert.Equal("shop/a", (await NextAsync()).GetProperty("removed")[0].GetString());
        Tool.Signal(watch.Id, "TERM");
        Assert.Equal(0, (await Tool.EndAsync(watch)).ExitCode);

        var invalid = await Tool.RunAsync(["map", "get", "a/b", "a"], contacts: cluster.Contacts, timeout: "10s");
        Assert.Equal(64, invalid.ExitCode);
        Assert.Contains("'a/b'", invalid.Error, StringComparison.Ordinal);
    }
}

using System.Net;
using System.Text.Json;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Commands;

/// <summary><c>status</c>, <c>blockers</c>, <c>top</c> and <c>console</c>.</summary>
[Trait("Tier", "gate")]
public sealed class ContentionCommandsSpec(SharedCluster shared) : IClassFixture<SharedCluster>
{
    private readonly RealCluster _cluster = shared.Cluster;

    [Fact(DisplayName = "The commands should name the holder that others wait for, and the console should show it only for its token")]
    public async Task The_blocker_should_be_named()
    {
        var held = await _cluster.Locks.Get("blocking/1", new LockOptions { Label = "the export" }).AcquireAsync();
        var waiter = _cluster.Locks.Get("blocking/1").AcquireAsync();
        await _cluster.Locks.UntilWaitingAsync("blocking/1", 1);
        await using var console = LoggedProcess.Start("env", Tool.LongTimeout, Tool.Executable, "console", "--contact", _cluster.Contacts);

        Assert.Matches($"blocking/1 +{held.Token} .* the export on ", (await _cluster.RunAsync("blockers")).Output);
        Assert.Matches("holds .* the export on ", (await _cluster.RunAsync("locks", "blocking/1")).Output);
        Assert.Matches("blocking/ +1 ", (await _cluster.RunAsync("top")).Output);
        using var status = JsonDocument.Parse((await _cluster.RunAsync("status", "--json")).Output);
        Assert.StartsWith("Locks are served by", status.RootElement.GetProperty("value").GetProperty("health").GetString(),
            StringComparison.Ordinal);
        var address = new Uri((await console.SaidAsync("console: ")).Split(' ')[1]);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        Assert.Equal(HttpStatusCode.Unauthorized, (await http.GetAsync(new Uri(address, "/?token=guess"))).StatusCode);
        Assert.Contains("the export on ", await http.GetStringAsync(address), StringComparison.Ordinal);

        console.Signal("TERM");
        Assert.Equal(0, await console.EndAsync());
        await held.ReleaseAsync();
        await (await waiter).ReleaseAsync();
    }
}

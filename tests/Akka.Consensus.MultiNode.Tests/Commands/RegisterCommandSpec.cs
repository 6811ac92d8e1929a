using System.Text.Json;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Commands;

/// <summary><c>akka-consensus decide</c>, and the durability of a decision.</summary>
[Trait("Tier", "long")]
public sealed class RegisterCommandSpec(HealedCluster healed) : HealedSpec(healed)
{
    [Fact(DisplayName = "decide should keep the first value across node failures, work without a leader, and fail without a majority")]
    public async Task Decide_should_print_what_was_decided_first()
    {
        var cluster = await WholeAsync();
        Assert.Equal(1, (await cluster.RunAsync("decide", "site")).ExitCode);
        Assert.Equal("Bergen", (await cluster.RunAsync("decide", "site", "Bergen")).Output.Trim());
        Assert.Equal("Bergen", (await cluster.RunAsync("decide", "site", "Oslo")).Output.Trim());

        // Kill the leader: a register does not wait for the next one.
        await cluster.KillAsync(await cluster.LeaderAsync());
        var answer = await cluster.RunAsync("decide", "second", "yes", "--json");
        Assert.Equal("yes", JsonElement.Parse(answer.Output).GetProperty("value").GetString());

        await cluster.KillAllAsync();
        await cluster.HealAsync();
        Assert.Equal("Bergen", (await cluster.RunAsync("decide", "site")).Output.Trim());
        Assert.Equal("yes", (await cluster.RunAsync("decide", "second", "no")).Output.Trim());

        await cluster.KillAsync("node-1");
        await cluster.KillAsync("node-2");
        var alone = await Tool.RunAsync(["decide", "third", "yes"], contacts: cluster.Contacts, timeout: "1s");
        Assert.Equal(75, alone.ExitCode);
        Assert.Contains("within 1 s", alone.Error, StringComparison.Ordinal);
        Assert.Equal(64, (await cluster.RunAsync("decide", "", "yes")).ExitCode);
    }
}

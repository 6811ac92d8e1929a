using System.Text.RegularExpressions;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Consensus.MultiNode.Tests.Sample;

/// <summary>The sample shop under load, while its replicas restart one by one.</summary>
[Collection(Alone.Name)]
public sealed partial class ShopSpec(ITestOutputHelper output)
{
    private static readonly int[] All = [.. Enumerable.Range(0, Replicas.Count)];

    [Fact(DisplayName = "A roll under load should fail no sale, lose no lock or lease, and log no warning of ours or error about a CLI")]
    [Trait("Tier", "gate")]
    public async Task A_roll_should_go_unnoticed()
    {
        await using var replicas = new Replicas(output);
        var customers = await OpenAsync(replicas);

        // A voter warns while it waits for the others to start.
        var beforeQuorum = replicas.Warnings.ToList();

        foreach (var replica in All)
            await Task.WhenAll(RestartAsync(replica, replicas, customers), PollAsync(replicas));

        await customers.StopAndJudgeAsync();
        output.WriteLine($"{customers.Sales} sales; longest stall {customers.LongestStall.TotalSeconds:0.00} s");
        output.WriteLine(string.Join('\n', replicas.Warnings));
        Assert.Empty(customers.Failures);
        var ours = replicas.Warnings.Except(beforeQuorum).Where(ConcernsUs).ToList();
        Assert.True(ours.Count == 0, string.Join('\n', ours));
        await replicas.EachVoterVotesAsync();
    }

    /// <summary>
    /// Akka warns of a peer's end and of a coordinator that moves, also without this library, and names the member's roles. ASP.NET Core
    /// logs each probe of a replica that is not ready. Some of our own warnings have only the ActorSystem as their source.
    /// </summary>
    private static bool ConcernsUs(string line) => !line.Contains("HealthCheckService", StringComparison.Ordinal)
        && (Roles().Replace(line, "").Contains("consensus", StringComparison.OrdinalIgnoreCase)
            || line.Contains(nameof(Coordination.LeaseTimeoutException), StringComparison.Ordinal)
            || line.Contains("[ActorSystem(shop)]", StringComparison.Ordinal)
            || IsErrorAboutClientOrLease(line));

    private static bool IsErrorAboutClientOrLease(string line) => line.StartsWith("fail", StringComparison.Ordinal)
        && (line.Contains("%2Fclient-", StringComparison.Ordinal) || line.Contains("Failed to get lease", StringComparison.Ordinal));

    [GeneratedRegex(@"roles?[ =]\[[^\]]*\]", RegexOptions.IgnoreCase)]
    private static partial Regex Roles();

    private static async Task<Customers> OpenAsync(Replicas replicas)
    {
        await replicas.StartAllAsync();
        await Task.WhenAll(All.Select(replicas.UntilActorsAnswerAsync));
        var customers = new Customers(replicas);
        await customers.UntilServedAsync(All);
        return customers;
    }

    /// <summary>One command with an ActorSystem, and one without. What they find depends on the restart's progress.</summary>
    private static async Task PollAsync(Replicas replicas)
    {
        foreach (var command in new[] { "status", "health" })
            await Tool.RunAsync([command], contacts: string.Join(',', All.Select(replicas.AddressOf)));
    }

    /// <summary>Stops a replica, waits until the others serve without it, and starts it again.</summary>
    private static async Task RestartAsync(int replica, Replicas replicas, Customers customers)
    {
        var process = replicas[replica];
        customers.Excuse(replica);
        process.Signal("TERM");
        Assert.True(await process.EndAsync() == 0, $"{process}");
        await customers.UntilServedAsync(All.Except([replica]));
        await replicas.StartAsync(replica);

        await customers.UntilServedAsync(All);
        await Task.WhenAll(All.Select(replicas.UntilActorsAnswerAsync));
        Assert.Empty(replicas.Overlaps);
    }
}

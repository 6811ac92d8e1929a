using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Consensus.MultiNode.Tests.Sample;

/// <summary>The sample shop under load, while its replicas are stopped, killed, paused and cut off, and their writes fail.</summary>
[Collection(Alone.Name)]
public sealed partial class ShopSpec(ITestOutputHelper output)
{
    private static readonly int[] All = [.. Enumerable.Range(0, Replicas.Count)];

    private enum Fault
    {
        Stop,
        Kill,
        Pause,
        Partition,
        FailedWrite,
    }

    [Fact(DisplayName = "A roll of the replicas under load should fail no sale, lose no lock or lease, and log no warning of ours")]
    [Trait("Tier", "gate")]
    public async Task A_roll_should_go_unnoticed()
    {
        await using var replicas = new Replicas(output);
        var customers = await OpenAsync(replicas);

        // A voter warns while it waits for the others to start.
        var beforeQuorum = replicas.Warnings.ToList();

        foreach (var replica in All)
            await InjectAsync(Fault.Stop, replica, replicas, customers);

        await customers.StopAndJudgeAsync();
        output.WriteLine($"{customers.Sales} sales; longest stall {customers.LongestStall.TotalSeconds:0.00} s");
        output.WriteLine(string.Join('\n', replicas.Warnings));
        Assert.Empty(customers.Failures);
        var ours = replicas.Warnings.Except(beforeQuorum).Where(ConcernsUs).ToList();
        Assert.True(ours.Count == 0, string.Join('\n', ours));
        await replicas.EachVoterVotesAsync();
    }

    [Fact(DisplayName = "Under faults drawn from a seed, no sale should be overwritten, and each voter should vote after each fault")]
    [Trait("Tier", "long")]
    public async Task Faults_should_violate_nothing()
    {
        var seed = Setting("SHOP_SEED") ?? Random.Shared.Next();
        var (random, duration) = (new Random(seed), TimeSpan.FromMinutes(Setting("SHOP_MINUTES") ?? 2));
        output.WriteLine($"SHOP_SEED={seed}");
        await using var replicas = new Replicas(output, canBeCut: true);
        var customers = await OpenAsync(replicas);

        var (clock, faults) = (Stopwatch.StartNew(), Enum.GetValues<Fault>());
        do
        {
            random.Shuffle(faults);
            foreach (var fault in faults)
            {
                var replica = random.Next(Replicas.Count);
                await InjectAsync(fault, replica, replicas, customers);
                await replicas.EachVoterVotesAsync();
                output.WriteLine($"{clock.Elapsed:mm\\:ss} {fault} {replica}: longest stall {customers.LongestStall.TotalSeconds:0.00} s");
            }
        }
        while (clock.Elapsed < duration);

        await customers.StopAndJudgeAsync();
        output.WriteLine($"{customers.Sales} sales, {customers.Failures.Count} refused");
    }

    /// <summary>
    /// Akka warns of a peer's end and of a coordinator that moves, also without this library, and names the member's roles. ASP.NET Core
    /// logs each probe of a replica that is not ready. Some of our own warnings have only the ActorSystem as their source.
    /// </summary>
    private static bool ConcernsUs(string line) => !line.Contains("HealthCheckService", StringComparison.Ordinal)
        && (Roles().Replace(line, "").Contains("consensus", StringComparison.OrdinalIgnoreCase)
            || line.Contains(nameof(Coordination.LeaseTimeoutException), StringComparison.Ordinal)
            || line.Contains("[ActorSystem(shop)]", StringComparison.Ordinal));

    [GeneratedRegex(@"roles?[ =]\[[^\]]*\]", RegexOptions.IgnoreCase)]
    private static partial Regex Roles();

    private static int? Setting(string variable) =>
        Environment.GetEnvironmentVariable(variable) is { Length: > 0 } text ? int.Parse(text, CultureInfo.InvariantCulture) : null;

    private static async Task<Customers> OpenAsync(Replicas replicas)
    {
        await replicas.StartAllAsync();
        await Task.WhenAll(All.Select(replicas.UntilActorsAnswerAsync));
        var customers = new Customers(replicas);
        await customers.UntilServedAsync(All);
        return customers;
    }

    /// <summary>Injects a fault, waits until the others serve without the replica, and brings it back.</summary>
    private static async Task InjectAsync(Fault fault, int replica, Replicas replicas, Customers customers)
    {
        var (process, others) = (replicas[replica], All.Except([replica]));
        var decisions = Decisions();
        customers.Excuse(replica);
        switch (fault)
        {
            case Fault.Pause:
                replicas.Pause(replica);
                await UntilReplacedAsync();
                replicas.Resume(replica);
                await RestartDownedAsync();
                break;
            case Fault.Partition:
                replicas.Cut(replica);
                await UntilReplacedAsync();
                replicas.Heal();
                await RestartDownedAsync();
                break;
            case Fault.FailedWrite:
                var earlier = process.Lines.Count;
                await replicas.FailWritesAsync(replica, fails: true);
                await UntilAsync(() => process.Lines.Skip(earlier).Any(l => l.Contains("could not write", StringComparison.Ordinal)));
                await customers.UntilServedAsync(others);
                await replicas.FailWritesAsync(replica, fails: false);
                break;
            default:
                replicas.ClosePort(replica);
                process.Signal(fault == Fault.Stop ? "TERM" : "KILL");
                Assert.True(await process.EndAsync() == 0 || fault != Fault.Stop, $"{process}");
                await customers.UntilServedAsync(others);
                await replicas.StartAsync(replica);
                break;
        }

        await customers.UntilServedAsync(All);
        await Task.WhenAll(All.Select(replicas.UntilActorsAnswerAsync));
        Assert.Empty(replicas.Overlaps);

        async Task UntilReplacedAsync()
        {
            await UntilAsync(() => Decisions() > decisions);
            await customers.UntilServedAsync(others);
        }

        async Task RestartDownedAsync()
        {
            Assert.NotEqual(0, await process.EndAsync());
            replicas.ClosePort(replica);
            await replicas.StartAsync(replica);
        }

        int Decisions() => replicas.Decisions.Count(replicas.NameOf(replica).Equals);
    }
}

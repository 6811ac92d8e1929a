using System.Diagnostics;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Consensus.MultiNode.Tests.Simulated;

/// <summary>An exploration finds the mistakes of applications, and accuses no correct one.</summary>
public sealed class PlantedBugsSpec(ITestOutputHelper output)
{
    public static TheoryData<string> Bugs { get; } = [.. PlantedBugs.Names];

    [Theory(DisplayName = "A planted bug should be found within 200 seeds, shrunk, and replayed by another process with the same timeline")]
    [InlineData("ignores-lost", "'nobody prints after a later holder has begun' does not hold", "has lost 'printer'")]
    [InlineData("writes-without-token", "'no increment is overwritten' does not hold", "s after the call")]
    [InlineData("repeats-payment", "'each payment is booked once' does not hold", "sends payment")]
    [InlineData("both-orders", "'ten more transfers' has not happened", "for 'bob', and holds 'ada'")]
    [InlineData("actor-ignores-lost", "'nobody keeps printing", "has lost 'job'")]
    [InlineData("actor-releases-early", "'no write is refused", "releases 'job'")]
    [InlineData("actor-assumes-after-restart", "'nobody keeps printing", "The lock is lost")]
    public async Task A_bug_should_be_found_and_replayed(string bug, string rule, string clue)
    {
        var found = PlantedBugs.Find(bug);
        output.WriteLine(found.Message);

        Assert.StartsWith(rule, found.Message, StringComparison.Ordinal);
        Assert.Matches(@"with [01] of its \d+ faults", found.Message);
        Assert.Contains(clue, found.Timeline, StringComparison.Ordinal);
        var program = ExecutableOf(typeof(PlantedBugs).Assembly.Location);
        using var other = Process.Start(new ProcessStartInfo(program, [PlantedBugs.Command, bug, found.Replay])
        {
            RedirectStandardOutput = true,
        })!;
        Assert.Equal(found.Timeline, await other.StandardOutput.ReadToEndAsync());
    }

    [Theory]
    [MemberData(nameof(Bugs))]
    public void The_corrected_code_should_pass(string bug) => PlantedBugs.Explore(bug, isCorrected: true, seeds: 20);

    [Theory]
    [MemberData(nameof(Bugs))]
    [Trait("Tier", "long")]
    public void The_corrected_code_should_pass_2000_seeds(string bug) => PlantedBugs.Explore(bug, isCorrected: true, seeds: 2000);
}

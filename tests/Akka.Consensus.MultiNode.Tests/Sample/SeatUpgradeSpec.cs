using Akka.Consensus.Core.Members;
using Xunit;
using Xunit.Abstractions;

namespace Akka.Consensus.MultiNode.Tests.Sample;

/// <summary>A rolling upgrade of the sample shop, whose voters have seats in its database.</summary>
[Collection(Alone.Name)]
[Trait("Tier", "long")]
public sealed class SeatUpgradeSpec(ITestOutputHelper output)
{
    private static readonly int[] All = [.. Enumerable.Range(0, Replicas.Count)];

    [Fact]
    public async Task Seats_should_pass_between_the_last_release_and_this_version_without_failing_a_sale()
    {
        var (release, now) = (await Releases.BuildSampleAsync(), Replicas.Executable);
        await using var replicas = new Replicas(output)
        {
            Program = release,
            Arguments = ["--Consensus:InDatabase=true", "--Consensus:Name=", "--Consensus:BootstrapNodes="],
        };
        await replicas.StartAllAsync();
        await replicas.EachVoterVotesAsync();
        var customers = new Customers(replicas);
        await customers.UntilServedAsync(All);

        // One replica goes back, so that the release takes a seat that this version has written.
        foreach (var (replica, program) in new[] { (0, now), (1, now), (0, release), (2, now), (0, now) })
        {
            customers.Excuse(replica);
            replicas[replica].Signal("TERM");
            Assert.Equal(0, await replicas[replica].EndAsync());
            await customers.UntilServedAsync(All.Except([replica]));
            replicas.Program = program;
            await replicas.StartAsync(replica);
            await replicas.EachVoterVotesAsync();
            await customers.UntilServedAsync(All);
        }

        await UntilAsync(async () => await replicas.StatusAsync() is { Level: Versions.Current, HasSeats: true });
        await customers.UntilServedAsync(All);
        await customers.StopAndJudgeAsync();
        Assert.Empty(customers.Failures);
    }
}

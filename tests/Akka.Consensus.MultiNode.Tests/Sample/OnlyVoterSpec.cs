using Xunit;
using Xunit.Abstractions;

namespace Akka.Consensus.MultiNode.Tests.Sample;

/// <summary>Two replicas with seats have one voter. The other replica survives its crash, and keeps the Akka cluster.</summary>
[Trait("Tier", "gate")]
public sealed class OnlyVoterSpec(ITestOutputHelper output)
{
    private const int Voter = 0;
    private const int Survivor = 1;

    [Fact]
    public async Task The_voter_should_rejoin_the_cluster_of_the_survivor_even_if_that_has_lost_its_session()
    {
        await using var replicas = new Replicas(output)
        {
            Arguments = ["--Consensus:InDatabase=true", "--Consensus:Name=", "--Consensus:BootstrapNodes="],
        };
        await replicas.StartAsync(Voter);
        await replicas.StartAsync(Survivor);
        await replicas.UntilActorsAnswerAsync(Survivor);

        await replicas.KillAsync(Voter);
        await replicas.StartAsync(Voter);
        await AssertRejoinedAsync();

        // The pause keeps the survivor from taking its lock again before the voter has found none.
        await replicas.KillAsync(Voter);
        replicas.Pause(Survivor);
        var restart = replicas.StartAsync(Voter);
        await UntilAsync(() => Said("may have survived the outage") || Said("forms one"), () => $"{replicas[Voter]}");
        replicas.Resume(Survivor);
        await restart;
        await AssertRejoinedAsync();

        Assert.DoesNotContain(replicas.NameOf(Survivor), replicas.Decisions);
        Assert.Empty(replicas.Overlaps);

        bool Said(string words) => replicas[Voter].Lines.Any(line => line.Contains(words, StringComparison.Ordinal));

        async Task AssertRejoinedAsync()
        {
            Assert.False(Said("forms one"), $"{replicas[Voter]}");
            await replicas[Voter].SaidAsync($"Welcome from [{replicas.AddressOf(Survivor)}]");
            await Task.WhenAll(replicas.UntilActorsAnswerAsync(Voter), replicas.UntilActorsAnswerAsync(Survivor));
        }
    }
}

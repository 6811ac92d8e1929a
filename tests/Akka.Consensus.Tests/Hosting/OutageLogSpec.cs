using System.Text.RegularExpressions;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>The logs of an application that is scaled below its quorum.</summary>
[Trait("Tier", "gate")]
public sealed class OutageLogSpec : TestBed
{
    [Fact]
    public async Task The_logs_should_name_the_stop_the_lost_quorum_and_the_lost_lock()
    {
        var survivor = await StartAsync(0);
        var other = await StartAsync(1);
        await Voting.EachVoterVotesAsync(survivor.System());
        _ = await ReplicatedLocks.Get(survivor.System()).Get("orders").AcquireAsync(Patience);
        await survivor.UntilQuorumIsSeenAsync();

        await other.StopAsync();

        await UntilLoggedAsync(other, "loses its quorum when this node stops");
        await UntilLoggedAsync(survivor, "The quorum is lost.* Start node-1");
        await UntilLoggedAsync(survivor, "The lock 'orders' is lost");
    }

    private static Task UntilLoggedAsync(IHost host, string pattern) =>
        UntilAsync(() => host.Problems().Any(line => Regex.IsMatch(line, pattern)), () => string.Join('\n', host.Problems()));

    private Task<IHost> StartAsync(int node) => StartMemberAsync(akka => akka
        .AddHocon("akka.cluster.downing-provider-class = \"\"", HoconAddMode.Prepend).WithConsensus(new ConsensusOptions
        {
            NodeId = $"node-{node}",
            Members = ["node-0", "node-1"],
            DataDirectory = Path.Combine(Folder, $"{node}"),
            SessionTimeToLive = TimeSpan.FromSeconds(4),
        }), place: node);
}

using System.Text.RegularExpressions;
using Akka.Consensus.Hosting;
using Akka.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>The logs of an application that is scaled below its quorum.</summary>
[Trait("Tier", "gate")]
public sealed class OutageLogSpec : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("akka-consensus-").FullName;
    private readonly int _port = FreePorts.Take(2);

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task The_logs_should_name_the_stop_the_lost_quorum_and_the_lost_lock()
    {
        await using var survivor = await StartAsync(0);
        var other = await StartAsync(1);
        await using (other)
        {
            await Voting.EachVoterVotesAsync(survivor.System);
            _ = await ReplicatedLocks.Get(survivor.System).Get("orders").AcquireAsync(Patience);
            await survivor.UntilQuorumIsSeenAsync();
        }

        await UntilLoggedAsync(other, "loses its quorum when this node stops");
        await UntilLoggedAsync(survivor, "The quorum is lost.* Start node-1");
        await UntilLoggedAsync(survivor, "The lock 'orders' is lost");
    }

    private static Task UntilLoggedAsync(LoggedHost host, string pattern) =>
        UntilAsync(() => host.Warnings.Any(line => Regex.IsMatch(line, pattern)), () => string.Join('\n', host.Warnings));

    private Task<LoggedHost> StartAsync(int node) => LoggedHost.StartAsync(_port + node, _port, akka => akka
        .AddHocon("akka.cluster.downing-provider-class = \"\"", HoconAddMode.Prepend).WithConsensus(new ConsensusOptions
        {
            NodeId = $"node-{node}",
            Members = ["node-0", "node-1"],
            DataDirectory = Path.Combine(_folder, $"{node}"),
            SessionTimeToLive = TimeSpan.FromSeconds(4),
        }));
}

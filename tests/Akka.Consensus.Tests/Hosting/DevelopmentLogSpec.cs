using Akka.Consensus.Clustering.Joining;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>What a developer reads at each start.</summary>
public sealed class DevelopmentLogSpec : TestBed
{
    [Fact]
    public async Task A_start_should_lose_no_session_and_mention_no_call_that_the_application_did_not_make()
    {
        var host = await StartMemberAsync(akka => akka.WithConsensusForDevelopment().WithConsensusClustering());
        await LeaseGate.Of(host.System()).WaitForMemberLockAsync(default).WaitAsync(Patience);

        // The first line about the join may precede the recorder.
        var system = (Actor.ExtendedActorSystem)host.System();
        _ = new ApplicationJoin(system, Cluster.Cluster.Get(system), areSeedsDeferred: false).RunAsync();
        await UntilAsync(() => host.Log().Infos.Any(line => line.Contains("joins the Akka cluster", StringComparison.Ordinal)));

        Assert.DoesNotContain(host.Problems(), line => line.StartsWith("Session", StringComparison.Ordinal));
        Assert.DoesNotContain(host.Log().Infos, line => line.Contains("Cluster.Join", StringComparison.Ordinal));
    }
}

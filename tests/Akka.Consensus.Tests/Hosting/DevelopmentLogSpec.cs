using Akka.Consensus.Clustering.Joining;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Hosting;

/// <summary>What a developer reads at each start.</summary>
public sealed class DevelopmentLogSpec
{
    [Fact]
    public async Task A_start_should_lose_no_session_and_mention_no_call_that_the_application_did_not_make()
    {
        await using var host = await LoggedHost.StartAsync(port: 0, seed: 0,
            akka => akka.WithConsensusForDevelopment().WithConsensusClustering());
        await LeaseGate.Of(host.System).WaitForMemberLockAsync(default).WaitAsync(Patience);

        // The first line about the join may precede the recorder.
        var system = (Actor.ExtendedActorSystem)host.System;
        _ = new ApplicationJoin(system, Cluster.Cluster.Get(system), areSeedsDeferred: false).RunAsync();
        await UntilAsync(() => host.Infos.Any(line => line.Contains("joins the Akka cluster", StringComparison.Ordinal)));

        Assert.DoesNotContain(host.Warnings, line => line.StartsWith("Session", StringComparison.Ordinal));
        Assert.DoesNotContain(host.Infos, line => line.Contains("Cluster.Join", StringComparison.Ordinal));
    }
}

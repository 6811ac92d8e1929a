using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Consensus.Internals;
using Akka.Consensus.Tests.Clustering;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Regions and singleton managers stop before their process does. That does not make a caller's arguments wrong.</summary>
[Trait("Tier", "gate")]
public sealed class StoppingCallerSpec : ClusteredHosts
{
    [Fact]
    public async Task Participants_should_be_unavailable_during_a_shutdown_and_disposed_after_it()
    {
        var host = await StartAsync(akka => akka
            .WithShardRegion<Bank>("bank", id => Props.Create<Bank>(id), ByText, InDistributedData)
            .WithSingleton<Gate>("gate", Props.Create<Gate>("single")),
            "akka.coordinated-shutdown.phases.before-actor-system-terminate.timeout = 1h");
        await UntilUpAsync(host);
        var (system, region, proxy) = (host.System(), Find<Bank>(host), Find<Gate>(host));
        var (transactions, shutdown) = (AtomicCommit.Get(system), CoordinatedShutdown.Get(system));
        var noRegion = system.ActorOf<Runner>();
        Action[] calls =
        [
            () => transactions.Begin().EnlistEntity(region, "ada", "work"),
            () => transactions.Begin().EnlistSingleton("gate", "work"),
            () => transactions.Begin().Enlist(proxy, "work"),
            () => transactions.FindOutcomeAsync("id", region, "ada", Patience),
        ];
        var resume = new TaskCompletionSource<Done>(TaskCreationOptions.RunContinuationsAsynchronously);
        shutdown.AddTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate, "pause", () => resume.Task);

        _ = shutdown.Run(CoordinatedShutdown.UnknownReason.Instance);
        await UntilAsync(() => region.HasStopped() && system.FindLocal("user", "gate").IsNobody()
            && system.FindLocal("user", proxy.Path.Name).IsNobody());

        Assert.All(calls, call => Assert.Throws<ConsensusUnavailableException>(call));
        Assert.Throws<ArgumentException>("region", () => transactions.Begin().EnlistEntity(noRegion, "ada", "work"));

        resume.SetResult(Done.Instance);
        await system.WhenTerminated.WaitAsync(Patience);

        Assert.All(calls, call => Assert.Throws<ObjectDisposedException>(call));
    }
}

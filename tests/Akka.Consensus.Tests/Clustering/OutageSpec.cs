using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Internals;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Names;
using Akka.Event;
using Akka.Remote;
using Xunit;

namespace Akka.Consensus.Tests.Clustering;

/// <summary>Akka expects that exactly the unreachable members are downed. Our provider decides differently.</summary>
[Trait("Tier", "gate")]
[StartsEarly]
public sealed class OutageSpec : ClusteredHosts
{
    [Fact]
    public async Task A_watcher_should_get_the_Terminated_of_an_actor_that_stopped_while_connections_failed()
    {
        var (firstProxy, firstSettings) = BehindProxy();
        await using var toFirst = firstProxy;
        var first = await StartAsync(hocon: firstSettings);
        var (secondProxy, secondSettings) = BehindProxy();
        await using var toSecond = secondProxy;
        var second = await StartAsync(hocon: secondSettings);
        await UntilUpAsync(first, second);
        var (actor, earlier) = (first.System().ActorOf<Runner>("watched"), first.System().ActorOf<Runner>("earlier"));
        var (terminated, inEffect) = (await WatchAsync(actor), await WatchAsync(earlier));

        // System messages are ordered, so the second watch proves that the first has arrived.
        earlier.Tell(PoisonPill.Instance);
        await inEffect.WaitAsync(Patience);
        toFirst.IsBlackhole = toSecond.IsBlackhole = true;
        Log.Events.Clear();
        await actor.GracefulStop(Patience);
        await UntilAsync(() => FailuresAt(toFirst) >= 3 && FailuresAt(toSecond) >= 3);
        Assert.False(terminated.IsCompleted);
        toFirst.IsBlackhole = toSecond.IsBlackhole = false;

        await terminated.WaitAsync(Patience);
        await UntilUpAsync(first, second);

        async Task<Task> WatchAsync(IActorRef local) => (await second.System()
            .ActorSelection($"akka.tcp://shop@127.0.0.1:{toFirst.Port}/user/{local.Path.Name}").ResolveOne(Patience)).WatchAsync();

        int FailuresAt(TcpProxy proxy) => Warnings.Count(line => Regex.IsMatch(line, $@":{proxy.Port}\b.* now gated"));
    }

    [Fact]
    public async Task A_quarantined_member_should_be_reachable_again_when_the_other_end_is_removed()
    {
        var (bystander, quarantined, other) = (await StartAsync(), await StartAsync(), await StartAsync());
        await UntilUpAsync(bystander, quarantined, other);
        var (cluster, victim) = (Cluster.Cluster.Get(bystander.System()), Cluster.Cluster.Get(quarantined.System()).SelfUniqueAddress);

        // Only the event, because a real quarantine would make so young a member stop itself.
        other.System().EventStream.Publish(new QuarantinedEvent(victim.Address, victim.Uid));
        await UntilAsync(() => cluster.State.Unreachable.Any(member => member.UniqueAddress == victim));
        cluster.Down(Cluster.Cluster.Get(other.System()).SelfAddress);

        await UntilAsync(() => cluster.State is { Members.Count: 2, Unreachable.Count: 0 });
    }

    [Fact]
    public async Task A_member_whose_exit_is_proven_should_be_removed_without_the_failure_detector()
    {
        const string Settings = """
            akka.cluster.failure-detector { acceptable-heartbeat-pause = 1h, expected-response-after = 1h }
            """;
        var staying = await StartAsync(hocon: $"{Settings}\nakka.consensus.client.session-ttl = 10s");
        var crashing = await StartAsync(hocon: Settings);
        await UntilUpAsync(staying, crashing);
        var proof = new Acquire(ClusterLocks.Downed(ClusterName.OfMember("shop", ClusterOf(crashing).SelfUniqueAddress)), Waits: true);
        await LocalGroup.AbortAsync(crashing.System());

        var client = ((ReplicatedLocks)ReplicatedLocks.Get(staying.System())).Client;
        _ = ReservedLock.HoldAsync(client, proof, ClusterLocks.Exited, granted: _ => { }, CancellationToken.None);

        await UntilAsync(() => ClusterOf(staying).State.Members.Count == 1);
    }

    [Fact]
    public async Task A_leaving_member_whose_connection_closes_unannounced_should_cause_no_error()
    {
        var staying = await StartAsync();
        var leaving = await StartAsync(hocon: "akka.coordinated-shutdown.phases.cluster-exiting.timeout = 1h");
        await UntilUpAsync(staying, leaving);
        var (system, mayExit) = (staying.System(), new TaskCompletionSource<Done>());
        CoordinatedShutdown.Get(leaving.System()).AddTask(CoordinatedShutdown.PhaseClusterExiting, "test", () => mayExit.Task);
        var errors = new Recorder<Error>().Listen(system);
        _ = leaving.StopAsync();
        await UntilAsync(() => ClusterOf(staying).State.Members.Any(member => member.Status == Cluster.MemberStatus.Exiting));

        // That is how Akka's reader reacts to a connection that has closed.
        var endpoint = AkkaEndpoints.Find(system).Single(endpoint => endpoint.Peer == ClusterOf(leaving).SelfAddress);
        system.Stop(endpoint.Reader.Self);

        await UntilAsync(() => Warnings.Any(line => line.Contains("EndpointDisassociatedException", StringComparison.Ordinal)));
        await endpoint.Supervisor.Self.Ask<ActorIdentity>(new Identify(0), Patience);
        Assert.Empty(errors);
        mayExit.SetResult(Done.Instance);
    }

    private (TcpProxy Proxy, string Settings) BehindProxy()
    {
        var own = FreePorts.Take(1);
        return (new TcpProxy(own, NextPort), $$"""
            akka.remote {
              dot-netty.tcp { port = {{own}}, public-port = {{NextPort}}, connection-timeout = 2s }
              transport-failure-detector { heartbeat-interval = 200ms, acceptable-heartbeat-pause = 2s }
              retry-gate-closed-for = 200ms
            }
            """);
    }
}

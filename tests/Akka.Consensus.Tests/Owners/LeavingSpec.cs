using Akka.Actor;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;
using Akka.Remote.Transport;
using Xunit;

namespace Akka.Consensus.Tests.Owners;

/// <summary>What happens to the locks of a process that stops, gracefully or not.</summary>
[Collection(OwnersCluster.Name)]
public sealed class LeavingSpec(OwnersCluster owners)
{
    private const string LongSession = "akka.consensus.client.session-ttl = 10m\n";

    // Long enough for a stall and an election.
    private const string PatientLeave = LongSession + """
        akka.consensus.client.leave-timeout = 1m
        akka.coordinated-shutdown.phases.cluster-exiting-done.timeout = 2m
        """;

    [Fact(DisplayName = "An outside process should release its locks during a graceful shutdown, not when its session expires")]
    public async Task A_process_outside_should_free_its_locks() =>
        await LeaveAsync(owners.Cluster.Outsider(PatientLeave), "leaving/outside");

    [Fact(DisplayName = "A cluster member should release its locks during a graceful shutdown, not when its session expires")]
    public async Task A_member_should_free_its_locks()
    {
        var member = owners.Cluster.Member(PatientLeave);
        var up = new TaskCompletionSource();
        Cluster.Cluster.Get(member).RegisterOnMemberUp(up.SetResult);
        await up.Task.WaitAsync(Patience);

        await LeaveAsync(member, "leaving/member");
    }

    [Fact(DisplayName = "A leaving process should keep its locks through the hand-over phases of the shutdown")]
    public async Task What_has_to_be_handed_over_should_have_its_lock()
    {
        var process = owners.Cluster.Outsider(LongSession);
        var held = await ReplicatedLocks.Get(process).Get("leaving/hand-over").AcquireAsync(Patience);
        var states = new List<LockState>();
        foreach (var phase in new[] { CoordinatedShutdown.PhaseClusterShardingShutdownRegion, CoordinatedShutdown.PhaseClusterExiting,
            CoordinatedShutdown.PhaseClusterShutdown })
        {
            CoordinatedShutdown.Get(process).AddTask(phase, "look", () =>
            {
                states.Add(held.State);
                return Task.FromResult(Done.Instance);
            });
        }

        await CoordinatedShutdown.Get(process).Run(CoordinatedShutdown.ClusterLeavingReason.Instance);

        Assert.Equal([LockState.Held, LockState.Held, LockState.Lost], states);
    }

    [Fact(DisplayName = "A partitioned process should still shut down, after waiting at most leave-timeout")]
    public async Task A_process_that_is_cut_off_should_be_shut_down()
    {
        var process = owners.Cluster.Outsider(LongSession + """
            akka.consensus.client.leave-timeout = 100ms
            akka.coordinated-shutdown.phases.cluster-exiting-done.timeout = 1h
            """);
        var held = await ReplicatedLocks.Get(process).Get("leaving/cut").AcquireAsync(Patience);
        await owners.CutAsync(process);

        await CoordinatedShutdown.Get(process).Run(CoordinatedShutdown.ClusterLeavingReason.Instance).WaitAsync(Patience);

        Assert.Equal(LockState.Lost, held.State);
    }

    [Fact(DisplayName = "The locks of a crashed process should be freed when its session expires")]
    public async Task A_process_that_dies_should_have_its_locks_freed()
    {
        var process = owners.Cluster.Outsider("""
            akka.consensus.client.session-ttl = 1s
            akka.coordinated-shutdown.run-by-actor-system-terminate = off
            """);
        await ReplicatedLocks.Get(process).Get("leaving/dead").AcquireAsync(Patience);

        await process.Terminate();

        await using var next = await owners.First.Get("leaving/dead").AcquireAsync(Patience);
        Assert.Contains(LockEventKind.Lost, await owners.EventsOfAsync("leaving/dead"));
    }

    [Fact(DisplayName = "A process that closes its session should consider its locks lost before another gets them, even with no reply")]
    public async Task A_process_that_closes_should_let_go_first()
    {
        var process = owners.Cluster.Outsider(LongSession + "akka.consensus.client.request-timeout = 1s");
        var locks = ReplicatedLocks.Get(process);
        var held = await locks.Get("leaving/closed").AcquireAsync(Patience);
        var waiting = owners.First.Get("leaving/closed").AcquireAsync(Patience);
        await owners.WaitingAsync("leaving/closed", 1);
        await owners.CutAsync(process, ThrottleTransportAdapter.Direction.Receive);

        var closing = locks.CloseAsync();

        await using var next = await waiting;
        Assert.Equal(LockState.Lost, held.State);
        Assert.Equal(new Loss(LossReason.SessionEnded, null), held.Loss);
        await closing;
    }

    private async Task LeaveAsync(ActorSystem process, string name)
    {
        var held = await ReplicatedLocks.Get(process).Get(name).AcquireAsync(Patience);
        Assert.Null(await owners.First.Get(name).TryAcquireAsync());

        await CoordinatedShutdown.Get(process).Run(CoordinatedShutdown.ClusterLeavingReason.Instance);

        await using var next = await owners.First.Get(name).AcquireAsync(Patience);
        Assert.True(next.Token > held.Token);
        Assert.DoesNotContain(LockEventKind.Lost, await owners.EventsOfAsync(name));
    }
}

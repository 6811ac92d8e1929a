using System.Threading.Channels;
using Akka.Actor;
using Akka.Consensus.Clustering;
using Akka.Consensus.Clustering.Downing;
using Akka.Consensus.Clustering.Joining;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Hosting;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Names;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Clustering;

/// <summary>When a member may take leases. The spec starts the downing actor itself, to see the gate after each of its steps.</summary>
public sealed class LeaseGateSpec : IAsyncLifetime
{
    private readonly IHost _host = TestHost.Create(akka => akka.WithConsensusForDevelopment());
    private readonly Channel<Step> _steps = Channel.CreateUnbounded<Step>();

    private ExtendedActorSystem System => (ExtendedActorSystem)_host.System();

    private ReplicatedLocks Locks => (ReplicatedLocks)ReplicatedLocks.Get(System);

    private string Id => ClusterName.OfMember("shop", Cluster.Cluster.Get(System).SelfUniqueAddress);

    public Task InitializeAsync() => _host.StartAsync();

    public async Task DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }

    [Fact]
    public async Task The_gate_should_close_in_the_step_that_reads_the_members_own_downing()
    {
        StartDowning();
        await NextAsync(step => step.IsOpen);

        _ = ReservedLock.HoldAsync(Locks.Client, new Acquire(ClusterLocks.Downed(Id), Waits: true), "Test.", granted: _ => { }, default);

        Assert.False((await NextAsync(step => step.IsDowned)).IsOpen);
        await System.WhenTerminated.WaitAsync(Patience);
    }

    [Fact]
    public async Task The_gate_should_stay_closed_unless_the_join_check_has_passed()
    {
        // The check fails, because the name of its actor is taken.
        System.SystemActorOf(Props.Empty, AffiliationActor.Name);
        JoinCheck.Of(System).Start();

        StartDowning();

        Assert.False((await NextAsync(step => step.IsAdmitted)).IsOpen);
    }

    [Fact]
    public async Task The_gate_should_close_when_the_downing_stops_and_the_member_lock_should_stay()
    {
        var downing = StartDowning();
        await NextAsync(step => step.IsOpen);

        await downing.GracefulStop(Patience);

        Assert.False(LeaseGate.Of(System).IsOpen);

        // A session's requests are applied in order, so an earlier release would show after this one.
        await using var later = await Locks.Get("later").AcquireAsync(Patience);
        Assert.Single(await Locks.ListAsync(ClusterLocks.Member(Id), timeout: Patience));
    }

    [Fact]
    public async Task The_gate_should_close_with_the_loss_of_its_lock_without_waiting_for_a_step()
    {
        var (gate, held) = (LeaseGate.Of(System), await Locks.Get("member").AcquireAsync(Patience));
        gate.DependOn(held);
        Assert.True(gate.IsOpen);

        await Locks.ForceReleaseAsync(held.Name, held.Token, "test", Patience);
        await UntilAsync(() => held.Lost.IsCancellationRequested);

        Assert.False(gate.IsOpen);
    }

    [Fact]
    public async Task A_lease_should_wait_through_locks_that_are_not_held_until_one_is()
    {
        var (gate, released) = (LeaseGate.Of(System), await Locks.Get("former").AcquireAsync(Patience));
        await released.ReleaseAsync();
        var waiting = gate.WaitForMemberLockAsync(CancellationToken.None);

        gate.DependOn(released);
        await using var held = await Locks.Get("member").AcquireAsync(Patience);
        Assert.False(waiting.IsCompleted);

        gate.DependOn(held);
        await waiting.WaitAsync(Patience);
    }

    // The rule reads the log once in the time to live that it is given. The real session lasts an hour.
    private IActorRef StartDowning() => System.ActorOf(Props.Create<DowningActor>(Cluster.Cluster.Get(System), Locks.Client,
        new DowningSettings(TimeSpan.FromMilliseconds(200), Patience), new StepRecorder(System, _steps),
        ActorRefs.Nobody, ActorRefs.Nobody));

    private async Task<Step> NextAsync(Func<Step, bool> matches)
    {
        using var timeout = new CancellationTokenSource(Patience);
        while (true)
        {
            var step = await _steps.Reader.ReadAsync(timeout.Token);
            if (matches(step))
                return step;
        }
    }

    private sealed record Step(bool IsOpen, bool IsAdmitted, bool IsDowned);

    /// <summary>Receives the view that ends each step, on the sender's thread. Only an admitted member publishes members.</summary>
    private sealed class StepRecorder(ExtendedActorSystem system, ChannelWriter<Step> steps) : MinimalActorRef
    {
        public override ActorPath Path { get; } = system.Provider.TempPath();

        public override IActorRefProvider Provider => system.Provider;

        protected override void TellInternal(object message, IActorRef sender) => steps.TryWrite(new Step(LeaseGate.Of(system).IsOpen,
            message is ViewPublisher.View { Members.Count: > 0 }, MemberState.Of(system).DownReason is not null));
    }
}

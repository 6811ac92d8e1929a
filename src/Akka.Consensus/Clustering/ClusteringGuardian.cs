using Akka.Actor;
using Akka.Cluster;
using Akka.Consensus.Clustering.Downing;
using Akka.Consensus.Clustering.Joining;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Clustering.Workarounds;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Internals;
using Akka.Consensus.Locks.Session;

namespace Akka.Consensus.Clustering;

/// <summary>The actor that Akka.Cluster starts for our provider. It starts the join and the workarounds, and then the downing.</summary>
internal sealed class ClusteringGuardian(Cluster.Cluster cluster, bool areSeedsDeferred) : UntypedActor, IWithTimers
{
    // Akka announces no new singleton or region. This is shorter than any failover in which the former instance can still run.
    private static readonly TimeSpan LeaseCheckInterval = TimeSpan.FromSeconds(2);

    private readonly ExtendedActorSystem _system = cluster.System;
    private readonly ClusterView _view = new(cluster);
    private readonly IActorRef _retention = Start(Workaround.SystemMessages, Props.Create<SystemMessageRetention>(cluster));
    private readonly IActorRef _events = Start(Workaround.ClusterEvents, Props.Create<ReachabilityEvents>(cluster));
    private Task _marginRefresh = Task.CompletedTask;
    private bool _hasJoined;

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        cluster.Subscribe(Self, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent));
        if (AkkaSharding.Assembly is not null)
            Start(Workaround.Shards, Props.Create<DroppedHandOffs>());
        JoinCheck.Of(_system).Start();
        _ = Task.Run(new ApplicationJoin(_system, cluster, areSeedsDeferred).RunAsync);
    }

    protected override void PostStop() => _system.EventStream.Unsubscribe(Self);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ClusterEvent.IMemberEvent happened:
                Observe(happened);
                break;
            case Connected(var client, var rules):
                var publisher = Context.ActorOf(Props.Create<ViewPublisher>(client, cluster.SelfUniqueAddress.Uid)
                    .WithDeploy(Deploy.Local).WithDispatcher(Context.Props.Dispatcher), "view");
                var downing = Props.Create<DowningActor>(cluster, client, rules, publisher, _retention, _events);
                Context.ActorOf(downing.WithDeploy(Deploy.Local).WithDispatcher(Context.Props.Dispatcher), "downing");
                Timers.StartPeriodicTimer(Actors.Tick.Instance, Actors.Tick.Instance, LeaseCheckInterval);
                break;
            case Actors.Tick when LeaseCheck.Of(_system).FindProblem() is { } problem:
                // Not a downing: only a hand-over stops that actor before its successor starts.
                Timers.CancelAll();
                MemberState.Of(_system).DownReason = problem;
                _system.ConsensusLog().Error("This node leaves the cluster. {0}", problem);
                cluster.Leave(cluster.SelfAddress);
                break;
            case Actors.Tick when _marginRefresh.IsCompleted:
                _marginRefresh = CoordinatorMargins.Of(_system).RefreshAsync([.. _view.Members]);
                break;
            case Status.Failure failure:
                var reason = MemberState.Of(_system).DownReason = failure.Cause.GetBaseException().Message;
                _system.ConsensusLog().Error("The downing provider cannot start, so this node leaves the cluster. {0}", reason);
                cluster.Down(cluster.SelfAddress);
                break;
        }
    }

    private static IActorRef Start(Workaround workaround, Props props) =>
        workaround.IsOn(Context.System)
            ? Context.ActorOf(props.WithDeploy(Deploy.Local).WithDispatcher("akka.actor.internal-dispatcher"))
            : ActorRefs.Nobody;

    private void Observe(ClusterEvent.IMemberEvent happened)
    {
        _view.Observe(happened);
        if (happened is ClusterEvent.MemberUp)
            LeaseCheck.Of(_system).Report();
        MemberState.Of(_system).IsLast = !_view.Members.Any(m => m.Status == Cluster.MemberStatus.Up && m.Address != cluster.SelfAddress);
        if (_hasJoined || _view.Self is null)
            return;
        _hasJoined = true;
        LeaseGate.Of(_system).DependOn(null);
        new ShutdownWithoutLeases(_system).Register();

        // The first use of the locks may open a journal, which blocks.
        Task.Run(Connect).PipeTo(Self);
    }

    private Connected Connect()
    {
        LeaseCheck.Require(_system.Settings.Config);
        var rules = DowningSetup.Read(cluster);
        var locks = _system.WithExtension<ReplicatedLocks, ReplicatedLocksProvider>();
        locks.Shutdown.KeepOpenUntil(LeaseOwners.Of(_system).WhenAllStoppedAsync);
        locks.Shutdown.MayLackQuorum = () => MemberState.Of(_system).IsLast && Consensus.Get(_system).Peers.Voters.Length > 1;
        _ = Migration.RefuseSingleRollAsync(_system);
        return new Connected(locks.Client, rules);
    }

    private sealed record Connected(SessionClient Client, DowningSettings Rules) : INoSerializationVerificationNeeded;
}

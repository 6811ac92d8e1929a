using Akka.Actor;
using Akka.Cluster;
using Akka.Consensus.Actors;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Names;
using Akka.Event;

namespace Akka.Consensus.Clustering;

/// <summary>The shell of the <see cref="DowningRule"/>. It starts the rule when this node has joined the cluster.</summary>
internal sealed class DowningActor(Cluster.Cluster cluster, bool areSeedsDeferred) : UntypedActor, IWithTimers
{
    // Each costs every member a lock.
    private const int MaxIdentifiedSeeds = 5;

    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(250);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Admission _admission = Admission.Of(Context.System);
    private readonly JoinCheck _joinCheck = JoinCheck.Of(Context.System);
    private readonly ClusterView _view = new(cluster);
    private readonly Effects _effects = new();
    private readonly Dictionary<long, CancellationTokenSource> _requests = [];
    private readonly ViewPublisher _publisher = new(cluster.SelfUniqueAddress.Uid);
    private bool _hasJoined;
    private IActorRef _retention = ActorRefs.Nobody;
    private Started? _started;
    private LockHandle? _memberLock;

    public ITimerScheduler Timers { get; set; } = null!;

    private string Id => _view.IdOf(cluster.SelfUniqueAddress);

    protected override void PreStart()
    {
        cluster.Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents,
            typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.IReachabilityEvent));
        Context.System.EventStream.Subscribe(Self, typeof(Remote.ThisActorSystemQuarantinedEvent));
        Context.System.EventStream.Subscribe(Self, typeof(Remote.QuarantinedEvent));
        var system = (ExtendedActorSystem)Context.System;
        _joinCheck.Start();
        _ = Task.Run(new ApplicationJoin(system, cluster, areSeedsDeferred).RunAsync);
    }

    protected override void PreRestart(Exception reason, object message)
    {
        DropAll();
        base.PreRestart(reason, message);
    }

    /// <summary>In a shutdown the locks stay until the session closes, which is after the singletons and shards have stopped.</summary>
    protected override void PostStop()
    {
        _admission.DependOn(null);
        _publisher.Withdraw();
        cluster.Unsubscribe(Self);
        Context.System.EventStream.Unsubscribe(Self);
        if (!cluster.Settings.RunCoordinatedShutdownWhenDown)
            DropAll();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ClusterEvent.CurrentClusterState state:
                PublishMissingEvents(state);
                break;
            case ClusterEvent.IClusterDomainEvent happened:
                Observe(happened);
                break;
            case Started started:
                _started = started;
                if (started.Settings.WitnessDirectory.Length > 0)
                    Context.System.EventStream.Subscribe(Self, typeof(Remote.DisassociatedEvent));
                Timers.StartPeriodicTimer(Tick.Instance, Tick.Instance, TickInterval);
                break;
            case Status.Failure { Cause: var failure }:
                _log.Error("The downing provider cannot start, so this node leaves the cluster. {0}", failure.GetBaseException().Message);
                cluster.Down(cluster.SelfAddress);
                break;
            case Answer answer when answer.For != this:
                break;
            case Granted granted when _requests.ContainsKey(granted.Operation):
                _memberLock = granted.Handle.Name == ClusterLocks.Member(Id) ? granted.Handle : _memberLock;
                _started!.Rule.Granted(granted.Operation);
                break;
            case Ended ended when _requests.Remove(ended.Operation, out var request):
                request.Dispose();
                _started!.Rule.Ended(Clock.Now, ended.Operation);
                break;
            case Read read:
                _started?.Rule.Read(read.Registry);
                break;
            case SeedIdentified { Process: { } process }:
                _started?.Rule.Namesakes?.Reached(process);
                break;
            case Remote.ThisActorSystemQuarantinedEvent quarantine when _view.IdAt(quarantine.RemoteAddress) is { } by:
                _started?.Rule.QuarantinedBy(by);
                break;
            case Remote.DisassociatedEvent closed when _view.IdAt(closed.RemoteAddress) is { } id && _view.IsReachable(_view.Find(id)!):
                _started?.Rule.Disconnected(Clock.Now, id);
                break;
            case Remote.QuarantinedEvent quarantine:
                _started?.Rule.Quarantined(_view.IdOf(new UniqueAddress(quarantine.Address, quarantine.Uid)));
                break;
        }

        if (_started is { } running && _view.Self is not null)
            Step(running);
    }

    private void Observe(ClusterEvent.IClusterDomainEvent happened)
    {
        _view.Observe(happened);
        if (happened is ClusterEvent.MemberUp)
            LeaseCheck.Of(Context.System).Report();
        if (happened is ClusterEvent.MemberRemoved removed && !cluster.IsTerminated)
        {
            cluster.SendCurrentClusterState(Self);
            _ = Task.Run(() => OrphanedHandOffs.EndAsync(cluster, removed.Member)).ContinueWith(
                ending => _log.Error(ending.Exception, "The shards of {0} may wait for handoff-timeout.", removed.Member.Address),
                CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
        }

        _admission.IsLastMember = !_view.Members.Any(m => m.Status == Cluster.MemberStatus.Up && m.Address != cluster.SelfAddress);
        if (_hasJoined || _view.Self is not { } self)
            return;
        _hasJoined = true;
        _admission.DependOn(null);
        new ShutdownWithoutLeases(Context.System).Register();
        _retention = Context.ActorOf(
            Props.Create(() => new SystemMessageRetention(cluster)).WithDispatcher("akka.actor.internal-dispatcher"));
        Context.ActorOf(Props.Create<DroppedHandOffs>().WithDispatcher("akka.actor.internal-dispatcher"));

        // The first use of the locks may open a journal, which blocks.
        var system = Context.System;
        Task.Run(() => Start(system, self)).PipeTo(Self);
    }

    /// <summary>A correction can cross one of Akka's own events, so the state is compared again afterwards.</summary>
    private void PublishMissingEvents(ClusterEvent.CurrentClusterState state)
    {
        var missing = _view.MissingEvents(state).ToList();
        missing.ForEach(Context.System.EventStream.Publish);
        if (missing.Count > 0)
            cluster.SendCurrentClusterState(Self);
    }

    private Started Start(ActorSystem system, Member self)
    {
        LeaseCheck.Require(system.Settings.Config);
        var settings = Consensus.Get(system).Settings;
        var client = system.WithExtension<ReplicatedLocks, ReplicatedLocksProvider>().Client;
        var times = new DowningSettings(settings.Client.SessionTimeToLive,
            system.Settings.Config.GetTimeSpan("akka.cluster.split-brain-resolver.stable-after"))
        {
            MayShareName = !settings.ContactPoints.IsEmpty && settings.Environment.Length == 0,
        };
        if (times.MayShareName && !SeedsOf(settings).Any())
        {
            system.ConsensusLog().Warning("This member uses contact points without seed nodes or akka.consensus.environment, so it "
                + "cannot tell a split of its cluster from another deployment, and resolves neither. Set that key while all members are "
                + "stopped.");
        }

        _ = Migration.RefuseSingleRollAsync(system);
        return new Started(new DowningRule(_view.Describe(self, settings), times), client, settings);
    }

    private void Step(Started running)
    {
        var others = _view.Others(running.Settings);
        running.Rule.Step(Clock.Now, others, _memberLock?.State == LockState.Held, _effects);
        _admission.DependOn(running.Rule.IsAdmitted && _joinCheck.Passed.IsCompleted ? _memberLock : null);
        foreach (var effect in _effects.Items)
            Execute(effect.Outcome, running.Client);
        _effects.Clear();
        if (running.Rule.ExpectsWitness(Clock.Now))
            Timers.StartSingleTimer(nameof(DowningSettings.WitnessInterval), Tick.Instance, DowningSettings.WitnessInterval);
        ReportSecondCluster(running.Rule.Stranger, running.Rule.Namesakes?.Unrelated);
        if (running.Rule.IsPublisher(others))
            _publisher.Publish(running.Client, PublishedMember.In(_view, running.Settings));
        else
            _publisher.Withdraw();
    }

    private void ReportSecondCluster(string? stranger, string? unrelated)
    {
        var problem = stranger is null ? null : $"There are two Akka clusters: {ClusterLocks.AddressOf(stranger)} is not in this node's. "
            + "Some singletons and shards are unreachable until the members of one have been downed, and have restarted.";
        problem ??= unrelated is null ? null : $"{ClusterLocks.AddressOf(unrelated)} is in another Akka cluster that competes for the same "
            + "leases. The clusters reach no common seed node, so neither is downed. If they are one deployment, restart the members of "
            + "one. Otherwise give each its own akka.consensus.environment.";
        if (problem is not null && _admission.SecondCluster is null)
            _log.Warning("{0}", problem);
        _admission.SecondCluster = problem;
    }

    private void Execute(IOutcome? outcome, SessionClient client)
    {
        switch (outcome)
        {
            case TakeLock take:
                _ = HoldAsync(client, take, Self, (_requests[take.Operation] = new CancellationTokenSource()).Token);
                break;
            case DropLock drop:
                _requests[drop.Operation].Cancel();
                break;
            case ReadRegistry:
                RegistryReader.TryReadAsync(client, ClusterName.Of(Context.System))
                    .PipeTo(Self, success: r => new Read(this, r), failure: _ => new Read(this, null));
                break;
            case IdentifySeeds:
                foreach (var seed in SeedsOf(_started!.Settings))
                    IdentifyAsync(seed).PipeTo(Self, failure: _ => new SeedIdentified(null));
                break;
            case DownMember down when down.Id == Id:
                _admission.DownReason = down.Reason;
                _log.Warning("Downing this node, {0}. {1}", ClusterLocks.AddressOf(Id), down.Reason);
                cluster.Down(cluster.SelfAddress);
                break;
            case DownMember down when _view.Find(down.Id) is { } member:
                _log.Warning("Downing {0}. {1}", ClusterLocks.AddressOf(down.Id), down.Reason);
                if (member.Status != Cluster.MemberStatus.Down)
                    cluster.Down(member.Address);

                // Akka removes only an unreachable member. Its own Quarantine omits this event if the successor has already connected.
                if (down.Reason == ClusterLocks.Exited && _view.IsReachable(member))
                    Context.System.EventStream.Publish(new Remote.QuarantinedEvent(member.Address, member.UniqueAddress.Uid));
                break;
            case LeaveMember leave when _view.Find(leave.Id) is { } member:
                _admission.DownReason ??= leave.Id == Id ? leave.Reason : null;
                _log.Info("{0} leaves the cluster. {1}", ClusterLocks.AddressOf(leave.Id), leave.Reason);
                cluster.Leave(member.Address);
                break;
            case RetentionChanged changed:
                _retention.Tell(new SystemMessageRetention.Peer(changed.Id, changed.Retains));
                break;
            case LinkUnresolved { Link: var link } when _admission.SecondCluster is null:
                _log.Warning("{0} and {1} cannot exchange messages, and the quorum needs a member that would have to be downed. No member "
                    + "can join or leave meanwhile. Repair the network or the unresponsive process, or start the missing voters.",
                    ClusterLocks.AddressOf(link.One), ClusterLocks.AddressOf(link.Other));
                break;
        }
    }

    private IEnumerable<Address> SeedsOf(ConsensusSettings settings) =>
        cluster.Settings.SeedNodes.Union(settings.SeedNodes).Take(MaxIdentifiedSeeds);

    /// <summary>An actor's uid is random, and a seed node of plain Akka has this actor too.</summary>
    private async Task<SeedIdentified> IdentifyAsync(Address seed)
    {
        var found = await AffiliationActor.IdentifyAsync(cluster.System, new RootActorPath(seed) / "system" / "cluster")
            .ConfigureAwait(false);
        return new SeedIdentified(found?.Subject is { } daemon ? $"{seed.Host}:{seed.Port}#{daemon.Path.Uid}" : null);
    }

    private void DropAll()
    {
        foreach (var request in _requests.Values)
            request.Cancel();
    }

    /// <summary>Acquires a lock, and holds it until it is dropped or lost.</summary>
    private async Task HoldAsync(SessionClient client, TakeLock take, IActorRef self, CancellationToken dropped)
    {
        await ReservedLock.HoldAsync(client, new Acquire(take.Name, take.Waits), take.Value,
            handle => self.Tell(new Granted(this, take.Operation, handle)), dropped).ConfigureAwait(false);
        self.Tell(new Ended(this, take.Operation));
    }

    private interface ILocal : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    private sealed record Started(DowningRule Rule, SessionClient Client, ConsensusSettings Settings) : ILocal;

    /// <summary>After a restart of this actor, a new rule numbers its operations from 1 again. So an answer names its instance.</summary>
    private abstract record Answer(DowningActor For) : ILocal;

    private sealed record Granted(DowningActor For, long Operation, LockHandle Handle) : Answer(For);

    private sealed record Ended(DowningActor For, long Operation) : Answer(For);

    private sealed record SeedIdentified(string? Process) : ILocal;

    private sealed record Read(DowningActor For, Registry? Registry) : Answer(For);
}

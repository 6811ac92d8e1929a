using Akka.Actor;
using Akka.Cluster;
using Akka.Consensus.Actors;
using Akka.Consensus.Clustering.Joining;
using Akka.Consensus.Clustering.Leases;
using Akka.Consensus.Clustering.Workarounds;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Downing;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Names;
using Akka.Event;

namespace Akka.Consensus.Clustering.Downing;

/// <summary>The shell of the <see cref="DowningRule"/>, on a node that has joined the cluster.</summary>
internal sealed class DowningActor(Cluster.Cluster cluster, SessionClient client, DowningSettings rules, IActorRef publisher,
    IActorRef retention, IActorRef events) : UntypedActor, IWithTimers
{
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(250);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ConsensusSettings _settings = Consensus.Get(Context.System).Settings;
    private readonly LeaseGate _gate = LeaseGate.Of(Context.System);
    private readonly MemberState _state = MemberState.Of(Context.System);
    private readonly ClusterView _view = new(cluster);
    private readonly Effects _effects = new();
    private readonly Dictionary<long, CancellationTokenSource> _requests = [];
    private LockHandle? _memberLock;

    public ITimerScheduler Timers { get; set; } = null!;

    private string Id => _view.IdOf(cluster.SelfUniqueAddress);

    private DowningRule Rule => field ??= new(new ClusterMember(Id, _settings.VoterWith(cluster.SelfRoles)), rules);

    protected override void PreStart()
    {
        cluster.Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents,
            typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.IReachabilityEvent));
        Context.System.EventStream.Subscribe(Self, typeof(Remote.ThisActorSystemQuarantinedEvent));
        Context.System.EventStream.Subscribe(Self, typeof(Remote.QuarantinedEvent));
        Context.System.EventStream.Subscribe(Self, typeof(Remote.AssociationErrorEvent));
        if (_settings.WitnessDirectory.Length > 0)
            Context.System.EventStream.Subscribe(Self, typeof(Remote.DisassociatedEvent));
        Timers.StartPeriodicTimer(Tick.Instance, Tick.Instance, TickInterval);
        JoinCheck.Of(Context.System).Passed.PipeTo(Self, success: () => Tick.Instance);
    }

    protected override void PreRestart(Exception reason, object message)
    {
        DropAll();
        base.PreRestart(reason, message);
    }

    /// <summary>In a shutdown the locks stay until the session closes, which is after the singletons and shards have stopped.</summary>
    protected override void PostStop()
    {
        _gate.DependOn(null);
        cluster.Unsubscribe(Self);
        Context.System.EventStream.Unsubscribe(Self);
        if (!cluster.Settings.RunCoordinatedShutdownWhenDown)
            DropAll();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ClusterEvent.IClusterDomainEvent happened:
                _view.Observe(happened);
                break;
            case Answer answer when answer.For != this:
                break;
            case Granted granted when _requests.ContainsKey(granted.Operation):
                _memberLock = granted.Handle.Name == ClusterLocks.Member(Id) ? granted.Handle : _memberLock;
                Rule.Granted(granted.Operation);
                break;
            case Ended ended when _requests.Remove(ended.Operation, out var request):
                request.Dispose();
                Rule.Ended(Clock.Now, ended.Operation);
                break;
            case Read read:
                Rule.Read(read.Registry);
                break;
            case SeedIdentified { Process: { } process }:
                Rule.Namesakes?.Reached(process);
                break;
            case Remote.ThisActorSystemQuarantinedEvent quarantine when _view.IdAt(quarantine.RemoteAddress) is { } by:
                Rule.QuarantinedBy(by);
                break;
            case Remote.DisassociatedEvent closed when _view.IdAt(closed.RemoteAddress) is { } id && _view.IsReachable(_view.Find(id)!):
                Rule.Disconnected(Clock.Now, id);
                break;
            case Remote.QuarantinedEvent quarantine:
                Rule.Quarantined(_view.IdOf(new UniqueAddress(quarantine.Address, quarantine.Uid)));
                break;
            case Remote.AssociationErrorEvent failed when IsRefusedByQuarantine(failed.Cause):
                Rule.Foreign.Answered(Clock.Now, ClusterLocks.AddressOf(_view.IdOf(new UniqueAddress(failed.RemoteAddress, uid: 0))));
                break;
        }

        if (_view.Self is not null)
            Step();
    }

    /// <summary>Akka reports only in this text that the handshake has reached a process which it has quarantined.</summary>
    private static bool IsRefusedByQuarantine(Exception? cause) =>
        cause?.GetBaseException().Message.Contains("UID that has been quarantined", StringComparison.Ordinal) == true;

    private void Step()
    {
        var others = _view.Others(_settings);
        Rule.Step(Clock.Now, others, _memberLock?.State == LockState.Held, _effects);
        var mayTakeLeases = Rule.IsAdmitted && Rule.Foreign.AllowsLeases && JoinCheck.Of(Context.System).Passed.IsCompleted;
        _gate.DependOn(mayTakeLeases ? _memberLock : null);
        foreach (var effect in _effects.Items)
            Execute(effect.Outcome);
        _effects.Clear();
        if (Rule.ExpectsWitness(Clock.Now))
            Timers.StartSingleTimer(nameof(DowningSettings.WitnessInterval), Tick.Instance, DowningSettings.WitnessInterval);
        ReportSecondCluster(Rule.Stranger, Rule.Namesakes?.Unrelated);
        publisher.Tell(new ViewPublisher.View(Rule.IsPublisher(others) ? PublishedMember.In(_view, _settings) : []));
    }

    private void ReportSecondCluster(string? stranger, string? unrelated)
    {
        var problem = stranger is null ? null : $"There are two Akka clusters: {ClusterLocks.AddressOf(stranger)} is not in this node's. "
            + "Some singletons and shards are unreachable until the members of one have been downed, and have restarted.";
        problem ??= unrelated is null ? null : $"{ClusterLocks.AddressOf(unrelated)} is in another Akka cluster that competes for the same "
            + "leases. The clusters reach no common seed node, so neither is downed. If they are one deployment, restart the members of "
            + "one. Otherwise give each its own akka.consensus.environment.";
        if (problem is not null && _state.SecondCluster is null)
            _log.Warning("{0}", problem);
        _state.SecondCluster = problem;
    }

    private void Execute(IOutcome? outcome)
    {
        switch (outcome)
        {
            case TakeLock take:
                _ = HoldAsync(take, Self, (_requests[take.Operation] = new CancellationTokenSource()).Token);
                break;
            case DropLock drop:
                _requests[drop.Operation].Cancel();
                break;
            case ReadRegistry:
                RegistryReader.TryReadAsync(client, ClusterName.Of(Context.System))
                    .PipeTo(Self, success: r => new Read(this, r), failure: _ => new Read(this, null));
                break;
            case IdentifySeeds:
                foreach (var seed in DowningSetup.SeedsOf(cluster))
                    IdentifyAsync(seed).PipeTo(Self, failure: _ => new SeedIdentified(null));
                break;
            case ProbeMember probe:
                _ = IdentifyAsync(Address.Parse($"{cluster.SelfAddress.Protocol}://{cluster.SelfAddress.System}@"
                    + ClusterLocks.AddressOf(probe.Id).Split('@')[^1]));
                break;
            case DownMember down when down.Id == Id:
                _state.DownReason = down.Reason;
                _log.Warning("Downing this node, {0}. {1}", ClusterLocks.AddressOf(Id), down.Reason);
                cluster.Down(cluster.SelfAddress);
                break;
            case DownMember down when _view.Find(down.Id) is { } member:
                _log.Warning("Downing {0}. {1}", ClusterLocks.AddressOf(down.Id), down.Reason);
                if (member.Status != Cluster.MemberStatus.Down)
                    cluster.Down(member.Address);
                if (down.Reason == ClusterLocks.Exited)
                    events.Tell(new ReachabilityEvents.Exited(member));
                break;
            case LeaveMember leave when _view.Find(leave.Id) is { } member:
                _state.DownReason ??= leave.Id == Id ? leave.Reason : null;
                _log.Info("{0} leaves the cluster. {1}", ClusterLocks.AddressOf(leave.Id), leave.Reason);
                cluster.Leave(member.Address);
                break;
            case RetentionChanged changed when _view.Find(changed.Id) is { } member:
                retention.Tell(new SystemMessageRetention.Peer(member.UniqueAddress, changed.Retains));
                break;
            case LinkUnresolved { Link: var link } when _state.SecondCluster is null:
                _log.Warning("{0} and {1} cannot exchange messages, and the quorum needs a member that would have to be downed. No member "
                    + "can join or leave meanwhile. Repair the network or the unresponsive process, or start the missing voters.",
                    ClusterLocks.AddressOf(link.One), ClusterLocks.AddressOf(link.Other));
                break;
        }
    }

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
    private async Task HoldAsync(TakeLock take, IActorRef self, CancellationToken dropped)
    {
        await ReservedLock.HoldAsync(client, new Acquire(take.Name, take.Waits), take.Value,
            handle => self.Tell(new Granted(this, take.Operation, handle)), dropped).ConfigureAwait(false);
        self.Tell(new Ended(this, take.Operation));
    }

    private interface ILocal : INoSerializationVerificationNeeded, IDeadLetterSuppression;

    /// <summary>After a restart of this actor, a new rule numbers its operations from 1 again. So an answer names its instance.</summary>
    private abstract record Answer(DowningActor For) : ILocal;

    private sealed record Granted(DowningActor For, long Operation, LockHandle Handle) : Answer(For);

    private sealed record Ended(DowningActor For, long Operation) : Answer(For);

    private sealed record SeedIdentified(string? Process) : ILocal;

    private sealed record Read(DowningActor For, Registry? Registry) : Answer(For);
}

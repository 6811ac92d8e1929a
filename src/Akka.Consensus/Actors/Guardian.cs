using Akka.Actor;
using Akka.Cluster;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Clustering.Workarounds;
using Akka.Consensus.Core;
using Akka.Consensus.Journal;
using Akka.Consensus.Transactions.Runtime;
using Akka.Event;
using Akka.Remote;

namespace Akka.Consensus.Actors;

/// <summary>
/// The actor <c>/system/consensus</c>. Maintains the voters' addresses from cluster membership, and on a voter runs the <see cref="Group"/>
/// and its <see cref="Inlet"/>s. As a system actor it outlives the node's departure from the cluster.
/// </summary>
internal sealed class Guardian : UntypedActor, IWithTimers
{
    private static readonly TimeSpan SeekInterval = TimeSpan.FromMilliseconds(500);

    private readonly Consensus _consensus;
    private readonly Cluster.Cluster _cluster = Cluster.Cluster.Get(Context.System);
    private readonly VoterAddresses _places;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly DowningCheck _downing;
    private readonly Router? _router;
    private readonly PeerFile? _file;
    private readonly IActorRef _inlets = ActorRefs.Nobody;
    private IActorRef _group = ActorRefs.Nobody;
    private bool _isStopping;
    private TimeSpan _outsidersAt;

    public Guardian(Consensus consensus, bool isVoter)
    {
        _consensus = consensus;
        _places = new VoterAddresses(Voter);
        _downing = new DowningCheck(Context.System.Settings.Config, consensus.Settings.Role, _log);
        if (!isVoter)
            return;
        consensus.Peers.Add(consensus.Settings.NodeId, _cluster.SelfAddress);
        _router = new Router(consensus.Settings.NodeId, consensus.Peers, JournalExtension.Get(Context.System).Store.Hold);
        _file = consensus.Setup.OpenPeerFile(_log);
        var discovery = consensus.Peers.Discovery;
        discovery.Remembered = _file?.Addresses ?? discovery.Remembered;
        discovery.Seeds = [.. _cluster.Settings.SeedNodes, .. consensus.Settings.SeedNodes, .. discovery.Remembered.Values];
        if (consensus.JournalOpened.IsCompleted)
            StartGroup();
        else
            consensus.JournalOpened.PipeTo(Self, success: () => JournalOpened.Instance);
        _inlets = Context.Watch(Context.ActorOf(Inlet.OfGroup(consensus, _router), consensus.Settings.Group));
        if (consensus.Settings.Group != LockClientSettings.UsualGroup)
            Context.Watch(Context.ActorOf(Inlet.OfGateway(consensus, _router), RolePaths.AnyGatewayName));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        _cluster.Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents,
            typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.IReachabilityEvent));
        Context.System.EventStream.Subscribe(Self, typeof(AssociationEvent));
        var peers = _consensus.Peers;
        var monitored = () => peers.Routes.IsSilent ? null : peers.Discovery.Candidates.Concat(peers.Members);
        if (_consensus.Settings.MonitorsConnections && Workaround.Connections.IsOn(Context.System))
        {
            var monitor = Props.Create<ConnectionMonitor>(monitored, DowningCheck.HasOurProvider(Context.System));
            Context.ActorOf(monitor.WithDeploy(Deploy.Local));
        }

        _consensus.Setup.PublishAddress((ExtendedActorSystem)Context.System, _consensus);
        if (_router is not null && !peers.Identity.IsDrill)
            Timers.StartPeriodicTimer(Seek.Instance, Seek.Instance, SeekInterval);
    }

    /// <summary>A restart creates the inlets again, and other nodes would not reach the new ones.</summary>
    protected override void PreRestart(Exception reason, object message)
    {
        if (_router is not null)
            Watchdog.ReportStopped(_inlets, _consensus, isVoter: true);
        base.PreRestart(reason, message);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _cluster.Unsubscribe(Self);
    }

    protected override void OnReceive(object message)
    {
        if (message is ClusterEvent.IClusterDomainEvent happened)
            _places.Observe(happened);
        if (message is ClusterEvent.MemberUp up)
            _downing.Observe(up.Member);
        if (message is ClusterEvent.MemberDowned or ClusterEvent.MemberRemoved { PreviousStatus: not MemberStatus.Exiting })
            ReportDowned(((ClusterEvent.IMemberEvent)message).Member);
        switch (message)
        {
            case ClusterEvent.UnreachableMember { Member: var gone } when _places.SuccessorOf(gone.UniqueAddress) is { } successor:
                _consensus.Peers.Add(Voter(gone)!.Value, successor.Address);
                break;
            case ClusterEvent.UnreachableMember unreachable:
                Suspect(unreachable.Member);
                break;
            case ClusterEvent.MemberRemoved removed:
                SetMembership(removed.Member);
                Remove(removed.Member);
                Suspect(removed.Member);
                if (Voter(removed.Member) is { } voter && _places.Find(voter) is { } remaining)
                    _consensus.Peers.Add(voter, remaining.Address);
                break;
            case ClusterEvent.ReachableMember reachable:
                Add(reachable.Member);
                break;
            case ClusterEvent.IMemberEvent member:
                Add(member.Member);
                TrackDeparture(member.Member);
                break;
            case DisassociatedEvent closed:
                SuspectAt(closed.RemoteAddress);
                break;
            case AssociationErrorEvent { IsInbound: false, RemoteAddress: var address }:
                if (_consensus.Peers.Discovery.Candidates.Contains(address))
                    _consensus.Peers.Routes.Gates.Close(address);
                break;
            case AssociationEvent association:
                if (association is AssociatedEvent)
                    _consensus.Peers.Routes.Gates.Open(association.RemoteAddress);
                break;
            case JournalOpened:
                if (_group.IsNobody() && !_isStopping)
                    StartGroup();
                break;
            case Seek:
                SeekVoters();
                break;
            case HandOverLeadership or TransactionHandOver:
                _group.Forward(message);
                break;
            case StopVoting:
                _isStopping = true;
                if (!_group.IsNobody())
                    Context.Stop(_group);
                break;
            case Terminated ended when ended.ActorRef.Equals(_group):
                Stopped();
                break;
            case Terminated ended:
                Watchdog.ReportStopped(ended.ActorRef, _consensus, isVoter: true);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private void StartGroup()
    {
        var (consensus, router) = (_consensus, _router!);
        var props = Props.Create(() => new Group(consensus, router)).WithDeploy(Deploy.Local);
        router.Group = _group = Context.Watch(Context.ActorOf(props, Group.NameOf(consensus.Settings.Group)));
    }

    /// <summary>The group should stop only together with this actor, or when this node must not vote any more.</summary>
    private void Stopped()
    {
        if (_isStopping || Watchdog.IsShuttingDown(Context.System))
            return;
        _log.Error(
            "The actor {0} was stopped unexpectedly and is being restarted. Check what stopped it.", _group.Path.ToStringWithoutAddress());
        StartGroup();
    }

    private void Add(Member member)
    {
        if (_places.IsReplaced(member.UniqueAddress))
            return; // an event about the former address
        if (Voter(member) is not { } node || (IsStaleAddress(node, member) && _consensus.Peers.Find(node) is not null))
            return;
        if (member.HasRole(ConsensusSettings.RoleOfGroup(_consensus.Settings.Group)))
            _consensus.Peers.AddJoined(node);
        _consensus.Peers.Add(node, member.Address);
        SetMembership(member);
    }

    /// <summary>This node knows best where it is. And a voter's former address is downed only after the voter is back elsewhere.</summary>
    private bool IsStaleAddress(NodeId node, Member member) => _consensus.Peers.Find(node) != member.Address
        && (member.Status is MemberStatus.Down or MemberStatus.Exiting || (node == _consensus.Settings.NodeId && _router is not null));

    private void Remove(Member member)
    {
        if (Voter(member) is { } node)
            _consensus.Peers.Remove(node, member.Address);
    }

    /// <summary>Ignores events about a voter's former address: they do not change its membership at the present one.</summary>
    private void SetMembership(Member member)
    {
        if (Voter(member) is { } node && (_consensus.Peers.Find(node) ?? member.Address) == member.Address)
            _consensus.Peers.SetMembership(node, member.Status == MemberStatus.Up);
    }

    private void TrackDeparture(Member member)
    {
        if (Voter(member) is not { } node)
            return;
        if (member.Status is MemberStatus.Leaving or MemberStatus.Exiting)
            _consensus.Peers.Departures[node] = member.Status;
        else if (member.Status != MemberStatus.Down)
            _consensus.Peers.Departures.TryRemove(node, out _);
    }

    private void ReportDowned(Member member)
    {
        if (DowningCheck.HasOurProvider(Context.System) && Voter(member) is { } node)
            _group.Tell(new Downed(node));
    }

    /// <summary>Suspicion from the cluster's failure detector only speeds up the election; it decides nothing.</summary>
    private void Suspect(Member member)
    {
        if (Voter(member) is { } node && (_consensus.Peers.Find(node) ?? member.Address) == member.Address)
            _group.Tell(new Suspected(node));
    }

    /// <summary>
    /// The connection to a node was closed. When a process ends, the operating system closes its connections at once, long before the
    /// node's silence is noticed.
    /// </summary>
    private void SuspectAt(Akka.Actor.Address address)
    {
        if (_consensus.Peers.Disconnected(address) is { } node)
            _group.Tell(new Suspected(node));
    }

    private NodeId? Voter(Member member) => _consensus.Settings.VoterWith(member.Roles);

    /// <summary>
    /// While a voter's address is unknown, announces this node wherever one may run. Voters must find each other even if the cluster
    /// cannot admit new members, for example because too many are unreachable. A voter that answers becomes known. Otherwise it does so
    /// now and then at the peers that are no members, so that two groups notice each other.
    /// </summary>
    private void SeekVoters()
    {
        var (peers, self) = (_consensus.Peers, _consensus.Settings.NodeId);
        if (peers.Identity.Membership is { IsKnown: true } membership && !_isStopping)
            _file?.Update(membership.Members.Select(m => m.Id).Where(id => id != self), peers.Discovery.LastAddressOf, peers.Find);
        var isDue = Clock.Now >= _outsidersAt;
        if (isDue)
            _outsidersAt = Clock.Now + ForeignMembers.SearchInterval;
        foreach (var address in peers.Discovery.IsSeeking ? peers.Discovery.Candidates : isDue ? peers.Discovery.Outsiders : [])
            _group.Tell(new NodeAnnouncement(address));
    }

    private sealed class Seek
    {
        public static Seek Instance { get; } = new();
    }

    private sealed class JournalOpened : INoSerializationVerificationNeeded
    {
        public static JournalOpened Instance { get; } = new();
    }

    /// <summary>This node must not vote any more, so its roles must stop.</summary>
    public sealed class StopVoting : INoSerializationVerificationNeeded
    {
        public static StopVoting Instance { get; } = new();
    }
}

/// <summary>Asks the group to announce this node to an address where a voter may run.</summary>
internal sealed record NodeAnnouncement(Akka.Actor.Address Seed) : INoSerializationVerificationNeeded;

/// <summary>A node's process was downed in the Akka cluster.</summary>
internal sealed record Downed(NodeId Node) : INoSerializationVerificationNeeded;

/// <summary>A voter may have failed: the cluster considers it unreachable, or its connection was closed.</summary>
internal sealed record Suspected(NodeId Node) : INoSerializationVerificationNeeded;

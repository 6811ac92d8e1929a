using Akka.Actor;
using Akka.Cluster;
using Akka.Consensus.Internals;

namespace Akka.Consensus.Clustering.Workarounds;

/// <summary>Makes Akka.Remote keep the system messages for an unreachable member, so that watchers get their <c>Terminated</c>.</summary>
/// <remarks>
/// When a connection is closed, Akka keeps these messages and their sequence numbers. When it is reset, or the next attempt to connect
/// fails, Akka discards both, and expects the member to be downed. Our provider may keep the member. So for a member, this treats those
/// failures like a closed connection. Akka's own limits still end in a quarantine: <c>system-message-buffer-size</c> and
/// <c>initial-system-message-delivery-timeout</c>.
/// <para>
/// Renewing the watches afterwards would not do. A paused process makes no attempt, so it keeps its sequence numbers, and then
/// quarantines every healthy peer that has discarded them. For the same reason, a peer that discards them is treated as Akka does.
/// </para>
/// <para>Akka has no setting for this, so this class replaces the supervisor strategy of Akka's endpoints. Each member states in the log
/// whether it retains messages.</para>
/// </remarks>
internal sealed class SystemMessageRetention(Cluster.Cluster cluster) : UntypedActor, IWithTimers
{
    private const string Tick = "tick";

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    private readonly Dictionary<UniqueAddress, MemberStatus> _members = [];
    private readonly HashSet<UniqueAddress> _discarding = [];

    // Read by Akka's endpoint actors.
    private volatile HashSet<Address> _staying = [];
    private volatile HashSet<Address> _notLeaving = [];

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        cluster.Subscribe(Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent));
        Timers.StartPeriodicTimer(Tick, Tick, Interval);
    }

    protected override void PostStop()
    {
        _staying = [];
        Context.System.EventStream.Unsubscribe(Self);
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ClusterEvent.IMemberEvent { Member: { Status: MemberStatus.Exiting or MemberStatus.Down or MemberStatus.Removed } gone }:
                _members.Remove(gone.UniqueAddress);
                _discarding.Remove(gone.UniqueAddress);
                break;
            case ClusterEvent.IMemberEvent happened:
                _members[happened.Member.UniqueAddress] = happened.Member.Status;
                break;
            case Peer { Retains: true } peer:
                _discarding.Remove(peer.Member);
                break;
            case Peer peer:
                _discarding.Add(peer.Member);
                break;
        }

        if (message is not Tick)
        {
            _staying = [.. _members.Keys.Except(_discarding).Select(member => member.Address)];
            _notLeaving = [.. _members.Where(member => member.Value != MemberStatus.Leaving).Select(member => member.Key.Address)];
        }

        foreach (var endpoint in AkkaEndpoints.Find(Context.System))
            Cover(endpoint.Supervisor, endpoint.Peer, (akkas, failure) => akkas.Decide(new IOException(failure.Message)));

        // If a former process at that address was quarantined, a reset of the second connection would make Akka abandon the first.
        foreach (var (peer, owner) in AkkaEndpoints.FindInbound(Context.System))
            Cover(owner, peer, (_, _) => Directive.Stop);
    }

    private void Cover(ActorCell supervisor, Address peer, Func<IDecider, Exception, Directive> asClosed)
    {
        if (_staying.Contains(peer))
            AkkaEndpoints.ChangeStrategy(supervisor, old => new Retaining(Retaining.Unwrap(old), IsTransient, IsDeparture, asClosed));

        bool IsTransient(Exception failure) => AkkaEndpoints.MayBeNetworkFailure(failure) && _staying.Contains(peer);

        // A member that shuts down may close its connections before Akka has announced that.
        bool IsDeparture(Exception failure) => AkkaEndpoints.IsClosedConnection(failure) && !_notLeaving.Contains(peer);
    }

    public sealed record Peer(UniqueAddress Member, bool Retains) : INoSerializationVerificationNeeded;

    private sealed class Retaining(SupervisorStrategy akkas, Predicate<Exception> isTransient, Predicate<Exception> isDeparture,
        Func<IDecider, Exception, Directive> asClosed) : OneForOneStrategy
    {
        private readonly SupervisorStrategy _akkas = akkas;

        public static SupervisorStrategy Unwrap(SupervisorStrategy strategy) => (strategy as Retaining)?._akkas ?? strategy;

        protected override Directive Handle(IActorRef child, Exception exception) =>
            isTransient(exception) ? asClosed(_akkas.Decider, exception) : _akkas.Decider.Decide(exception);

        // Akka logs a warning for a closed connection.
        protected override void LogFailure(IActorContext context, IActorRef child, Exception cause, Directive directive)
        {
            if (!isTransient(cause) && !isDeparture(cause))
                base.LogFailure(context, child, cause, directive);
        }
    }
}

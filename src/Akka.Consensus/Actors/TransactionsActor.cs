using Akka.Actor;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Actors;

/// <summary>
/// Answers queries for the active transactions of this process. Forwards each query to the other members of the cluster, and to voters that
/// have not joined it. Is also the relay to this process's participants: see <see cref="ParticipantRoutes"/>.
/// </summary>
internal sealed class TransactionsActor : UntypedActor, IWithTimers
{
    /// <summary>The actor's name below <c>/system</c>.</summary>
    public const string Name = "consensus-transactions";

    // Only operators send these queries, so there are few.
    private const int MaxTunnels = 256;

    private readonly ActiveTransactions _active;
    private readonly Peers _peers;
    private readonly QueryRateLimit _limit = new();
    private IReadOnlyList<TransactionStatus>? _list;
    private readonly Tunnels _tunnels = new(Context, MaxTunnels, (packet, _) => packet.Message is TransactionList);

    public TransactionsActor(ActiveTransactions active, Peers peers)
    {
        _active = active;
        _peers = peers;
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Timers.StartPeriodicTimer(Tick.Instance, Tick.Instance, Tunnels.SweepInterval);

    protected override void OnReceive(object message)
    {
        if (message is Tick)
            _tunnels.Sweep();
        else if (message is Packet { RelayTo: not null } relayed)
            _peers.Participants.Relay(relayed, Sender);
        else if (message is Packet { Message: ListTransactions asked } packet)
            Answer(packet, asked);
    }

    /// <summary>Drops a query that exceeds the rate limit; the asker repeats it.</summary>
    private void Answer(Packet packet, ListTransactions asked)
    {
        if (_limit.TryStartPeriod(Clock.Now))
            _list = null;
        if (!_limit.Admits(Sender))
            return;
        var self = ((ExtendedActorSystem)Context.System).Provider.DefaultAddress;
        _list ??= Pieces.Of(_active.List().OrderByDescending(t => t.Age), t => t.Size, maxItems: ActiveTransactions.MaxItems)
            .FirstOrDefault()
            ?? [];
        Sender.Tell(new Packet(packet.From, new TransactionList(self.ToString(), _list)));
        if (asked.IsForwarded)
            return;
        var back = _tunnels.To(Sender);
        foreach (var other in _peers.Members.Concat(_peers.Places).Where(a => a != self).Distinct())
            Remote(other).Tell(packet with { Message = asked with { IsForwarded = true } }, back);
    }

    private IActorRef Remote(Akka.Actor.Address node) =>
        ((ExtendedActorSystem)Context.System).Provider.ResolveActorRef(ActorPath.Parse(node + Self.Path.ToStringWithoutAddress()));
}

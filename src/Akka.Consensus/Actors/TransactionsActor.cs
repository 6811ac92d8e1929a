using Akka.Actor;
using Akka.Consensus.Actors.Metrics;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit.Backpressure;
using Akka.Consensus.Core.Authorization;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Actors;

/// <summary>
/// Answers queries for the active transactions of this process. Forwards each query to the other members of the cluster, and to voters that
/// have not joined it. Is also the relay to this process's participants: see <see cref="ParticipantRoutes"/>.
/// Reports this process's problems to the nodes: see <see cref="ReportedProblems"/>.
/// </summary>
internal sealed class TransactionsActor : UntypedActor, IWithTimers
{
    /// <summary>The actor's name below <c>/system</c>.</summary>
    public const string Name = "consensus-transactions";

    // Only operators send these queries, so there are few.
    private const int MaxTunnels = 256;

    private const int MaxProblems = 3;

    private static readonly RoleAddress Receiver = new(Role.Participant, Name);

    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)Context.System;
    private readonly ConsensusSettings _settings;
    private readonly ActiveTransactions _active;
    private readonly Peers _peers;
    private readonly QueryRateLimit _limit = new();
    private IReadOnlyList<TransactionStatus>? _list;
    private bool _hadProblems;
    private readonly Tunnels _tunnels = new(Context, MaxTunnels, (packet, _) => packet.Message is TransactionList);

    public TransactionsActor(ActiveTransactions active, Peers peers, ConsensusSettings settings)
    {
        _settings = settings;
        _active = active;
        _peers = peers;
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        Timers.StartPeriodicTimer(Tick.Instance, Tick.Instance, new[] { ReportedProblems.Interval, _settings.TransactionStuckAfter }.Min());
        TransactionInstruments.Started(_active, _settings.Group, _settings.NodeId.Value);

        // No code of a participant runs after its constructor has thrown. Only its supervisor's log entry has the cause.
        _system.EventStream.Subscribe(Self, typeof(Event.Error));
    }

    protected override void PostStop() => TransactionInstruments.Stopped(_active);

    protected override void OnReceive(object message)
    {
        if (message is Tick)
            OnTick();
        else if (message is Event.Error { Cause: ActorInitializationException { Actor: { } actor } failure })
            ParticipantFailures.Of(_system).AddFailedCreation(actor, failure);
        else if (message is Packet { RelayTo: not null } relayed)
            _peers.Participants.Relay(relayed, Sender);
        else if (message is Packet { Message: ListTransactions asked } packet)
            Answer(packet, asked);
        else if (message is Packet { Message: TransactionList list } report && IsFromMember(report))
            _peers.TransactionProblems.Update(list.Process, list.Problems);
    }

    private bool IsFromMember(Packet report) => _peers.Senders.OriginOf(report, Sender, Receiver) == Origin.ItsParticipant;

    private void OnTick()
    {
        _tunnels.Sweep();
        var self = _system.Provider.DefaultAddress;
        string?[] found =
            [_active.DescribeStuck(_settings.TransactionStuckAfter), .. ParticipantProblems.Of(_system).Degrading.Take(MaxProblems)];
        List<string> problems = [.. found.OfType<string>().Select(p => PlainText.Shorten($"On {self}: {p}", ReportedProblems.MaxLength))];
        if (problems.Count == 0 && !_hadProblems)
            return;
        _hadProblems = problems.Count > 0;

        // It is sent as from a participant, which only a member can be. Release 0.5 ignores it.
        var from = new RoleAddress(Role.Participant, Self.Path.ToStringWithAddress(self));
        var report = new Packet(from, new TransactionList($"{self}", []) { Problems = problems }).Local().For(Receiver);
        foreach (var node in _peers.Participants.RelaysAt(_peers.Places.Append(self).Distinct()))
            node.Tell(report, Self);
    }

    /// <summary>Drops a query that exceeds the rate limit; the asker repeats it.</summary>
    private void Answer(Packet packet, ListTransactions asked)
    {
        if (_limit.TryStartPeriod(Clock.Now))
            _list = null;
        if (!_limit.Admits(Sender))
            return;
        var self = _system.Provider.DefaultAddress;
        if (asked.Suspects.Count > 0)
        {
            var found = asked.Suspects.Select(name => EnlistedActors.FindFault(_system, name)).OfType<ParticipantFault>();
            Sender.Tell(new Packet(packet.From, new TransactionList($"{self}", []) { Faults = [.. found] }));
            return;
        }

        _list ??= Pieces.Of(_active.List(), t => t.Size, maxItems: ActiveTransactions.MaxItems).FirstOrDefault() ?? [];
        Sender.Tell(new Packet(packet.From, new TransactionList(self.ToString(), _list)));
        if (asked.IsForwarded)
            return;
        var back = _tunnels.To(Sender);
        foreach (var other in _peers.Members.Concat(_peers.Places).Where(a => a != self).Distinct())
            Remote(other).Tell(packet with { Message = asked with { IsForwarded = true } }, back);
    }

    private IActorRef Remote(Akka.Actor.Address node) =>
        _system.Provider.ResolveActorRef(ActorPath.Parse(node + Self.Path.ToStringWithoutAddress()));
}

using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Backpressure;
using Akka.Consensus.Core.Authorization;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Transactions.Runtime;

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

    // With these limits, the faults and the addresses fit into a frame beside the transactions.
    private const int MaxFaults = 8;
    private const int MaxAsked = 256;
    private const int MaxAskedBytes = 24 * 1024;

    private static readonly RoleAddress Receiver = new(Role.Participant, Name);

    private readonly ExtendedActorSystem _system = (ExtendedActorSystem)Context.System;
    private readonly ConsensusSettings _settings;
    private readonly ActiveTransactions _active;
    private readonly Peers _peers;
    private readonly QueryRateLimit _limit = new();
    private TransactionList? _list;
    private bool _hadProblems;
    private readonly Tunnels _tunnels = new(Context, MaxTunnels, (packet, _) => packet.Message is TransactionList);

    public TransactionsActor(ActiveTransactions active, Peers peers, ConsensusSettings settings)
    {
        _settings = settings;
        _active = active;
        _peers = peers;
        peers.Frames.Start(Self, _system.Provider.DefaultAddress);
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
            ParticipantConditions.Of(_system).ReportFailedCreation(actor, failure);
        else if (message is Packet { Message: Frame frame } framed)
            _peers.Frames.Deliver(framed, frame, Sender);
        else if (message is Packet { RelayTo: { } participant } relayed)
            _peers.Participants.Relay(participant, relayed with { RelayTo = null }, Sender);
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

        // The CLI cannot know how this application writes its settings.
        var names = SettingNames.Of(_system);
        List<string> problems =
            [.. found.OfType<string>().Select(p => PlainText.Shorten($"On {self}: {names.In(p)}", ReportedProblems.MaxLength))];
        var nodes = _system.Settings.HasCluster ? _peers.MembersWithNode : [];
        if (problems.Count > 0 || _hadProblems)
            nodes = nodes.Concat(_peers.Places).Append(self);
        _hadProblems = problems.Count > 0;

        // A voter of release 2.0 stacks votes only if all members report their format.
        var uid = _system.Settings.HasCluster ? Cluster.Cluster.Get(_system).SelfUniqueAddress.Uid : 0;
        var list = new TransactionList($"{self}", []) { Problems = problems, MemberUid = uid, Format = Versions.Current };

        // It is sent as from a participant, which only a member can be.
        var from = new RoleAddress(Role.Participant, Self.Path.ToStringWithAddress(self));
        var report = new Packet(from, list, Receiver);
        foreach (var node in _peers.Participants.RelaysAt(nodes.Distinct()))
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

        _list ??= List($"{self}");
        Sender.Tell(new Packet(packet.From, asked.IsForwarded ? _list : _list with { Asked = ListExpected() }));
        if (asked.IsForwarded)
            return;
        var back = _tunnels.To(Sender);
        foreach (var other in _peers.Members.Concat(_peers.Places).Where(a => a != self).Distinct())
            Remote(other).Tell(packet with { Message = asked with { IsForwarded = true } }, back);
    }

    private TransactionList List(string process)
    {
        var (all, allCalls) = (_active.List(), _active.Calls.List(process));
        var calls = Oldest(allCalls, Pieces.MaxBytes / 2);
        var oldest = Oldest(all, Pieces.MaxBytes - calls.Sum(call => call.Size));
        return new TransactionList(process, oldest)
        {
            Node = _settings.NodeId.Value,
            Calls = calls,
            IsTruncated = oldest.Count < all.Count || oldest.Count == ActiveTransactions.MaxItems || calls.Count < allCalls.Count,
            Faults = ParticipantConditions.Of(_system).ListBlocking(MaxFaults),
        };

        static IReadOnlyList<TransactionStatus> Oldest(IEnumerable<TransactionStatus> reports, int bytes) =>
            Pieces.Of(reports, report => report.Size, bytes, ActiveTransactions.MaxItems).FirstOrDefault() ?? [];
    }

    /// <summary>The last address of a replaced voter stays known, but no response is expected from there.</summary>
    private IReadOnlyList<string> ListExpected()
    {
        var nodes = _peers.Known.Where(_peers.IsPresent).Select(node => _peers.Find(node)).OfType<Akka.Actor.Address>();
        var addresses = _peers.Members.Concat(nodes).Distinct().Select(address => $"{address}");
        return Pieces.Of(addresses, address => WireSize.Of(address), MaxAskedBytes, MaxAsked).FirstOrDefault() ?? [];
    }

    private IActorRef Remote(Akka.Actor.Address node) =>
        _system.Provider.ResolveActorRef(ActorPath.Parse(node + Self.Path.ToStringWithoutAddress()));
}

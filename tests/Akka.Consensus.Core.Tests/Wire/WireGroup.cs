using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Simulation.Kit;
using Acceptor = Akka.Consensus.Core.MultiPaxos.Acceptor;
using Learner = Akka.Consensus.Core.MultiPaxos.Learner;
using Proposer = Akka.Consensus.Core.MultiPaxos.Proposer;

namespace Akka.Consensus.Core.Tests.Wire;

/// <summary>
/// Three voters with all their roles, and a participant. Disk writes are instant. Messages arrive in order and are serialized between
/// nodes. Exceptions from the cores propagate to the caller.
/// </summary>
internal sealed class WireGroup
{
    public static readonly NodeId[] Voters = [new("n1"), new("n2"), new("n3")];

    private const int MostSteps = 20_000;

    private static readonly ClientId Honest = new("honest");
    private static readonly ClientSecret Secret = new(1, 2);
    private static readonly Quorum Quorum = Quorum.Majority(Voters);
    private static readonly GroupSettings Settings = new() { SnapshotInterval = 50, TailEntries = 10, TrimInterval = 20 };

    private readonly Dictionary<RoleAddress, Process> _hosts = [];
    private readonly Queue<(RoleAddress From, RoleAddress To, IMessage Message)> _onTheirWay = [];
    private readonly List<IMessage> _told = [];
    private readonly Effects _effects = new();
    private TimeSpan _now = TimeSpan.FromSeconds(100);
    private long _nonce;

    private sealed class Process(Func<IRole> create)
    {
        public Func<IRole> Create => create;

        public IRole Core { get; set; } = create();

        public List<IEvent> Journal { get; } = [];

        public Snapshot? Snapshot { get; set; }
    }

    public WireGroup()
    {
        var journals = Voters.Select((v, i) => new KnownJournal(v, new JournalMark(i, 2))).ToList();
        for (var i = 0; i < Voters.Length; i++)
        {
            var (id, incarnation) = (Voters[i], (long)i);
            Add(Role.Acceptor, id, () => new Acceptor(id, Settings, new Core.MultiPaxos.AcceptorState(id, Quorum, incarnation)),
                new Genesis(id, Quorum.Members, incarnation), new Admitted());
            Add(Role.Proposer, id, () => NewProposer(id), new Core.MultiPaxos.ProposerCheckpoint(0, journals));
            Add(Role.Learner, id, () =>
            {
                var table = new SessionTable(Chain.Beside(new LockTable(TableLimits.Standard)));
                return new ReplicaRole(id, Settings, new Learner(id, Quorum, Settings, table, new SnapshotTransfer()), table);
            });
            Add(Role.RegisterAcceptor, id,
                () => new RegisterAcceptor(id, new Core.SinglePaxos.Acceptor(id), Settings.OperatorSecret, RegisterLimits.PageSize));
            Add(Role.RegisterProposer, id, () => new Core.SinglePaxos.Proposer(id, Quorum, RegisterLimits.Standard, seed: 1));
            Add(Role.RegisterLearner, id, () => new Core.SinglePaxos.Learner(id, RegisterLimits.Standard));
            Add(Role.CommitAcceptor, id, () => new AcceptorRole(id, new CommitSettings()));
            Add(Role.Coordinator, id,
                () => new CoordinatorRole(id, Voters, new CommitSettings(), new CoordinatorState(id, new CommitSettings()), seed: 1));
        }

        Add(Role.Participant, Voters[0], () => new ParticipantRole(Voters[0].Value, new CommitSettings(), isOneJournal: false));
        foreach (var address in _hosts.Keys.ToList())
            Start(address);
        Stabilize();
    }

    /// <summary>What clients were sent since the last check.</summary>
    public IReadOnlyList<IMessage> Told => _told;

    /// <summary>Delivers messages to every role of every node, all before any message that they cause.</summary>
    public void Receive(RoleAddress from, params IEnumerable<IMessage> messages)
    {
        foreach (var message in messages)
        {
            foreach (var to in _hosts.Keys)
                _onTheirWay.Enqueue((from, to, message));
        }

        Deliver();
    }

    /// <summary>
    /// Checks that the group has a leader, applies entries, takes snapshots, decides registers, commits transactions, and survives a
    /// restart of each node.
    /// </summary>
    public void RequireHealthy()
    {
        RequireLocks();
        Decide();
        foreach (var protocol in Enum.GetValues<CommitProtocol>())
            Commit(protocol);
        Invariant.Require(Host(Role.Learner, Voters[0]).Snapshot is not null, "a snapshot is taken");
    }

    /// <summary>Checks that the group grants locks, also after a restart of each node. The first node need not be a member.</summary>
    public void RequireLocks()
    {
        // Three entries each: enough for a snapshot.
        for (var i = 0; i <= Settings.SnapshotInterval / 3; i++)
            Lock();
        foreach (var node in Voters)
        {
            foreach (var address in _hosts.Keys.Where(a => a.Name == node.Value).ToList())
                Start(address);
            Stabilize();
        }

        Lock();
    }

    /// <summary>Runs heartbeats long enough for one node to lead.</summary>
    public void Stabilize()
    {
        for (var i = 0; i < 60; i++)
        {
            _now += TimeSpan.FromMilliseconds(100);
            foreach (var address in _hosts.Keys.ToList())
                Act(address, core => core.Tick(_now, _effects));
            Deliver();
        }
    }

    /// <summary>A client opens a session and acquires a lock.</summary>
    private void Lock()
    {
        _told.Clear();
        Ask(new OpenSession(Honest, ++_nonce, TimeSpan.FromDays(1)) { Secret = Secret });
        var session = _told.OfType<SessionOpened>().Last().Session;
        Ask(new SessionRequest(session, 1, 0, new Acquire($"lock-{_nonce}", Waits: false)) { Secret = Secret });
        var answer = _told.OfType<SessionAnswers>().SelectMany(a => a.Items).Last(a => a.Session == session).Answer;
        Invariant.Require(answer is Granted, $"a free lock is granted: {answer}");
        Ask(new CloseSession(Honest, session) { Secret = Secret });
    }

    /// <summary>A client decides a register.</summary>
    private void Decide()
    {
        var value = new Value([1, 2, 3]);
        var said = Reply(Role.RegisterLearner, number => new Core.SinglePaxos.Decide(Honest, number, $"register-{number}", value));
        Invariant.Require(said is Decided decided && decided.Value.Equals(value), $"a new register gets the first value: {said}");
    }

    /// <summary>A client runs a transaction in which the participant votes yes.</summary>
    private void Commit(CommitProtocol protocol)
    {
        var serial = ((SerialTaken)Reply(Role.Coordinator, number => new TakeSerial(Honest, number))).Serial;
        var transaction = new Transaction(new TransactionId($"honest-{protocol}-{serial}"), Nonce: 1, protocol, Voters[0],
            [Voters[0].Value],
            protocol == CommitProtocol.PaxosCommit ? [.. Voters] : [], serial);
        var said = Reply(Role.Coordinator, number => new Run(Honest, number, transaction, [Operation.None], TimeSpan.FromHours(1)));
        Invariant.Require(said is Outcome { Decision: Decision.Commit }, $"a transaction that all can do is committed: {said}");
    }

    /// <summary>Asks a role of the first node until it answers.</summary>
    private IReply Reply(Role role, Func<long, NumberedRequest> request)
    {
        const int Attempts = 20;
        var asked = request(++_nonce) with { Secret = Secret };
        for (var i = 0; i < Attempts; i++)
        {
            _told.Clear();
            _onTheirWay.Enqueue((RoleAddress.Client(Honest), new RoleAddress(role, Voters[0].Value), asked));
            Deliver();
            if (i > 0)
                Stabilize();
            if (_told.OfType<IReply>().FirstOrDefault(r => r.Number == asked.Number && r is not Outcome { Decision: null }) is { } reply)
                return reply;
        }

        throw new InvariantException($"{asked} is never answered");
    }

    private void Ask(Command command)
    {
        var leader = Voters.First(v => ((AdministeredLeader)Host(Role.Proposer, v).Core).Leader.IsServing);
        _onTheirWay.Enqueue((RoleAddress.Client(Honest), RoleAddress.Proposer(leader),
            new ClientCommands(Honest, [command]) { Secret = Secret }));
        Deliver();
    }

    private static AdministeredLeader NewProposer(NodeId id)
    {
        var proposer = new Proposer(id, Quorum, Settings);
        var leader = new LeaderRole(id, Quorum, Settings, new BallotLeaderElection(id, Quorum, Settings.ElectionTimeout), proposer,
            new ProposalDeduplicator(proposer),
            [new SessionMonitor(), new DelayMonitor(), new StateMachineInstaller(Chain.Registered)],
            new HandOver(Settings), new ReadIndexQueue(Settings));
        return new AdministeredLeader(id, Settings, leader, new Reconfigurer(id, leader, Settings));
    }

    private Process Host(Role role, NodeId node) => _hosts[new RoleAddress(role, node.Value)];

    private void Add(Role role, NodeId node, Func<IRole> create, params IEvent[] journal)
    {
        var host = new Process(create);
        host.Journal.AddRange(journal);
        _hosts.Add(new RoleAddress(role, node.Value), host);
    }

    private void Start(RoleAddress address)
    {
        var host = _hosts[address];
        host.Core = host.Create();
        if (host.Snapshot is { } snapshot)
            host.Core.Recover(OnTheWire.Restore(snapshot));
        foreach (var stored in host.Journal)
            host.Core.Recover(OnTheWire.Restore(stored));
        Act(address, core => core.Start(_now, _effects));
    }

    private void Deliver()
    {
        for (var steps = 0; _onTheirWay.TryDequeue(out var delivery); steps++)
        {
            Invariant.Require(steps < MostSteps, $"a message brings about no end of others: {delivery}");
            var (from, to, message) = delivery;
            if (to.Role == Role.Client)
                _told.Add(message);
            else if (_hosts.ContainsKey(to)
                && (from.Name == to.Name ? message : OnTheWire.Pass(from, message, ItemLimits.Frame)) is { } read)
                Act(to, core => core.Receive(_now, from, read, _effects));
        }
    }

    private void Act(RoleAddress address, Action<IRole> act)
    {
        var host = _hosts[address];
        act(host.Core);
        for (var i = 0; i < _effects.Items.Count; i++)
            Execute(address, host, _effects.Items[i]);
        _effects.Clear();
    }

    private void Execute(RoleAddress address, Process host, Effect effect)
    {
        switch (effect.Kind)
        {
            case EffectKind.Persist:
                host.Journal.Add(effect.Event!);
                break;
            case EffectKind.Save:
                host.Snapshot = effect.Snapshot;
                _onTheirWay.Enqueue((address, address, new SnapshotSaved(effect.Snapshot!.Index, IsDurable: true)));
                break;
            case EffectKind.Offload:
                _onTheirWay.Enqueue((address, address, ((Job)effect.Message!).Run()));
                break;
            case EffectKind.Remind:
                _onTheirWay.Enqueue((address, address, ((Reminder)effect.Message!).Message));
                break;
            case EffectKind.Send or EffectKind.SendWhenDurable:
                _onTheirWay.Enqueue((address, effect.To, effect.Message!));
                break;
            case EffectKind.Tell or EffectKind.TellWhenDurable when host.Core is ParticipantRole participant:
                if (effect.Outcome is PrepareBranch prepare)
                    participant.Answer(_now, prepare.Transaction.Id, Core.AtomicCommit.Vote.Yes, null, _effects);
                else if (effect.Outcome is FinishBranch finish)
                    participant.Finish(finish.Transaction.Id, _effects);
                break;
        }
    }
}

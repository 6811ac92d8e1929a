using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Locks;
using Akka.Consensus.Simulation.Checks;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Machines;

namespace Akka.Consensus.Simulation.Log;

/// <summary>
/// The facts that the checkers of a log share: the contents of the disks, the chosen entries, and the resulting lock state. Notifies the
/// checkers of client events and of each chosen entry.
/// </summary>
internal sealed class Watch : Observer
{
    private readonly DurableAcceptor[] _acceptors;
    private readonly long[] _reserved;
    private readonly LogIndex[] _snapshots;
    private readonly LogIndex[] _everSnapshotted;
    private readonly List<LogChecker> _checkers = [];
    private LogChecker[] _onSent = [];
    private LogChecker[] _onSentByAttacker = [];
    private LogChecker[] _onReceived = [];
    private LogChecker[] _onForgot = [];
    private LogChecker[] _onChosen = [];
    private LogChecker[] _onOutcome = [];
    private LogChecker[] _onAsked = [];
    private LogChecker[] _onTook = [];
    private LogChecker[] _onTicked = [];

    public Watch(LogCluster cluster)
    {
        Cluster = cluster;
        Majority = cluster.Plan.Nodes / 2 + 1;
        Chosen = new ChosenLog(Majority, cluster.World.Violate);
        Locks = new LockHistory(cluster.Cores.NewTable(cluster.Plan.Limits, LogCores.SoundMachines), cluster.Plan.Limits);
        Machines = cluster.Deployment is { } deployment
            ? new MachineChecker(cluster.Group, deployment, cluster.Plan.Group, cluster.Plan.Limits)
            : null;
        _acceptors = [.. cluster.Voters.Select(_ => new DurableAcceptor())];
        _reserved = new long[_acceptors.Length];
        _snapshots = new LogIndex[_acceptors.Length];
        _everSnapshotted = new LogIndex[_acceptors.Length];
    }

    public LogCluster Cluster { get; }

    /// <summary>More than half of the voters, so any two such sets intersect. Computed independently of the product.</summary>
    public int Majority { get; }

    public ChosenLog Chosen { get; }

    public LockHistory Locks { get; }

    /// <summary>Null if the applications have no state machines.</summary>
    public MachineChecker? Machines { get; }

    /// <summary>The highest log index reported to any client. Every later request must reflect it.</summary>
    public LogIndex Acknowledged { get; private set; }

    /// <summary>The least real time, in microseconds, in which a duration passes on a voter's clock.</summary>
    public long ByFastestClock(TimeSpan time) =>
        (long)time.TotalMicroseconds * 1_000_000 / (1_000_000 + Cluster.Voters.Max(v => v.Node.Clock.Drift)) - 2;

    /// <summary>Whether a client may believe that it holds a lock that it has lost. Counts the excuse.</summary>
    public bool MayBeMistaken(ClientProcess client, Hold hold)
    {
        var world = Cluster.World;
        if (world.IsExcused(Excuse.HolderIsNotYetNotified, hold.IsRevoked))
            return true;

        // The client gives up early by twice the assumed drift: its own clock may be slow while the leader's is fast.
        var fastest = Cluster.Voters.Max(v => v.Node.Clock.Drift);
        var isTooSlow = (1_000_000 - 2 * world.Plan.Drift) * (1_000_000 + fastest) > (1_000_000 + client.Clock.Drift) * 1_000_000;
        if (isTooSlow)
            world.Probes.Hit(LogProbe.BeliefWasFalseWithExcessiveDrift);
        return world.IsExcused(Excuse.DriftExceedsTheBound, isTooSlow);
    }

    /// <summary>Records that an entry was reported to a client.</summary>
    public void Acknowledge(LogIndex index) => Acknowledged = LogIndex.Max(Acknowledged, index);

    /// <summary>Adds checkers before the run starts. Only those whose rules are enabled are used.</summary>
    public void Add(params IEnumerable<LogChecker> checkers)
    {
        var judging = checkers.Where(c => Cluster.World.Oracles.Include(c.Id)).ToList();
        Cluster.Group.Observers.AddRange(judging);
        _checkers.AddRange(judging);
        _onSent = _checkers.Overriding(nameof(LogChecker.Sent), typeof(ClientProcess));
        _onSentByAttacker = _checkers.Overriding(nameof(LogChecker.SentByAttacker), typeof(IMessage));
        _onReceived = _checkers.Overriding(nameof(LogChecker.Received), typeof(ClientProcess));
        _onForgot = _checkers.Overriding(nameof(LogChecker.Forgot), typeof(RoleHost));
        _onChosen = _checkers.Overriding(nameof(LogChecker.Chosen), typeof(LockStep));
        _onOutcome = _checkers.Overriding(nameof(LogChecker.OnOutcome), typeof(ClientProcess));
        _onAsked = _checkers.Overriding(nameof(LogChecker.Asked), typeof(ClientProcess));
        _onTook = _checkers.Overriding(nameof(LogChecker.Took), typeof(ClientProcess));
        _onTicked = _checkers.Overriding(nameof(LogChecker.Ticked), typeof(ClientProcess));
    }

    public DurableAcceptor Durable(Node node) => _acceptors[node.Number];

    public long ReservedRound(Node node) => _reserved[node.Number];

    /// <summary>The index of a node's durable snapshot.</summary>
    public LogIndex SnapshotOf(Node node) => _snapshots[node.Number];

    /// <summary>The highest index of any durable snapshot that a node has had, before or after it lost its disk.</summary>
    public LogIndex EverSnapshotted(Node node) => _everSnapshotted[node.Number];

    public void Sent(ClientProcess from, RoleAddress to, IMessage message)
    {
        Cluster.World.Trace.Sent(RoleAddress.Client(from.Id), to, message);
        foreach (var checker in _onSent)
            checker.Sent(from, message);
    }

    public void SentByAttacker(RoleAddress from, RoleAddress to, IMessage message)
    {
        Cluster.World.Trace.Sent(from, to, message);
        foreach (var checker in _onSentByAttacker)
            checker.SentByAttacker(message);
    }

    public void Received(ClientProcess to, RoleAddress from, IMessage message)
    {
        Cluster.World.Trace.Received(RoleAddress.Client(to.Id), from, message);
        foreach (var checker in _onReceived)
            checker.Received(to, from, message);
        Acknowledge(message);
    }

    public void OnOutcome(ClientProcess client, IOutcome outcome)
    {
        Cluster.World.Trace.Told(client.Id, outcome);
        foreach (var checker in _onOutcome)
            checker.OnOutcome(client, outcome);
    }

    public void Asked(ClientProcess client, long query, Consistency consistency)
    {
        foreach (var checker in _onAsked)
            checker.Asked(client, query, consistency);
    }

    public void Took(ClientProcess client, CausalToken token)
    {
        foreach (var checker in _onTook)
            checker.Took(client, token);
    }

    /// <summary>The run is over.</summary>
    public void Finish() => _checkers.ForEach(c => c.Finish());

    /// <summary>A client's clock has ticked, and its core has done what was due.</summary>
    public void Ticked(ClientProcess client)
    {
        foreach (var checker in _onTicked)
            checker.Ticked(client);
    }

    public override void BecameDurable(RoleHost role, IEvent change)
    {
        var number = role.Node.Number;
        if (change is Snapshot snapshot)
        {
            _snapshots[number] = snapshot.Index;
            _everSnapshotted[number] = LogIndex.Max(snapshot.Index, _everSnapshotted[number]);
        }

        if (change is ProposerCheckpoint reserved)
            _reserved[number] = Math.Max(_reserved[number], reserved.Round);
        var durable = _acceptors[number];
        var before = durable.Accepted;
        var last = durable.Last;
        durable.Apply(change, Chosen);
        if (change is Appended appended)
            Chosen.Vote(number, appended.Ballot, before == appended.Ballot ? appended.Previous : LogIndex.Zero, durable, BecameChosen);
        else if (change is AcceptorCheckpoint trimmed)
            Chosen.Vote(number, trimmed.Accepted, LogIndex.Min(last, durable.Last), durable, BecameChosen);
    }

    public override void Reverted(RoleHost role)
    {
        var number = role.Node.Number;
        if (role.Address.Role == Role.Proposer)
            _reserved[number] = role.Disk.Durable.OfType<ProposerCheckpoint>().Select(r => r.Round).DefaultIfEmpty().Max();
        var former = _acceptors[number];
        if (role.Address.Role == Role.Acceptor)
        {
            _acceptors[number] = new DurableAcceptor(former);
            foreach (var change in role.Disk.Durable)
                _acceptors[number].Apply(change, Chosen);
        }

        foreach (var checker in _onForgot)
            checker.Forgot(role, former);
    }

    /// <summary>A client is about to receive an answer. M4 checked the answer when it was sent.</summary>
    private void Acknowledge(IMessage message)
    {
        if (message is SessionOpened opened)
            Acknowledge(LogIndex.Min(new LogIndex(opened.Session.Value), Chosen.Last));
        if (message is not SessionAnswers answers)
            return;
        foreach (var answer in answers.Items)
            Acknowledge(Locks.AnsweredAt(answer) ?? LogIndex.Zero);
    }

    /// <summary>An operator revokes a lock whatever its holder believes. A request that has no effect revokes nothing.</summary>
    private void RecordRevoked(LockStep step)
    {
        var revoked = step.Command switch
        {
            SessionRequest { Body: ForceRelease } =>
                step.Answers.Where(a => a.Answer is Revoked).Select(a => new RequestId(a.Session, a.Sequence)),
            SessionRequest { Body: EndSession end } when !Locks.Reference.IsOpen(end.Session) =>
                step.Before.Values.SelectMany(s => s.Holders).Select(h => h.Owner).Where(o => o.Session == end.Session),
            _ => null,
        };
        if (revoked is null)
            return;
        foreach (var client in Cluster.Clients)
            client.RecordRevoked(revoked);
    }

    private void BecameChosen(LogIndex index, Command command)
    {
        var step = Locks.Apply(index, command);
        Machines?.Chosen(command);
        RecordRevoked(step);
        foreach (var checker in _onChosen)
            checker.Chosen(step);
    }
}

using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Simulation;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Transactions;

namespace Akka.Consensus.Core.Tests.AtomicCommit;

/// <summary>
/// A scripted run with one client and one transaction, coordinated on node n1. Only scripted faults occur. The AC3 oracle does not know
/// about them, so it is off.
/// </summary>
internal sealed class Scene
{
    private const long ShortestCut = 1;

    private readonly Script _script = new();

    public Scene(CommitProtocol protocol, Func<TransactionsPlan, TransactionsPlan>? change = null, params string[] ignored)
    {
        var plan = TransactionsPlan.None with { Protocol = protocol };
        plan = change?.Invoke(plan) ?? plan;
        var world = new World(seed: 1, plan.Faults, new Trace()) { Oracles = Oracles.AllBut([.. ignored, "AC3"]) };
        Bank = new Bank(world, plan, TransactionCores.Correct);
        Bank.Group.Observers.Add(_script);
        foreach (var node in world.All)
            node.Start();
        Pass(0.3);
    }

    /// <summary>Matches a point in the run: a role sent or received a message, or one of its events became durable.</summary>
    public delegate bool Moment(string does, RoleHost role, object what);

    public Bank Bank { get; }

    public Transaction Transaction { get; private set; } = null!;

    public List<(RoleHost From, RoleAddress To, IMessage Message)> Sent => _script.Letters;

    public List<(RoleHost Role, IEvent Change)> Durable => _script.Durable;

    /// <summary>The decision that the client received; null if there is none yet.</summary>
    public Decision? Answer => Bank.Answers.Find(a => a.Request is Run)?.Decision;

    private TransactionFacts.Fact Fact => Bank.Facts.Of(Transaction);

    /// <summary>The client starts a transaction that involves all participants.</summary>
    public Scene Begin(int refusals = 0, double timeout = 3)
    {
        var names = Bank.Plan.ParticipantNames;
        Transaction = Bank.NewTransaction("t", 1, new NodeId("n1"), names);
        Bank.Run(Bank.Clients[0], Transaction, [.. names.Select((_, i) => Ledger.Move(i == 0 ? names.Count : -1, i == 0 ? refusals : 0))],
            TimeSpan.FromSeconds(timeout));
        return this;
    }

    public Scene Pass(double seconds)
    {
        Bank.World.Pass((long)(seconds * Schedule.Second));
        return this;
    }

    public Node Node(string name) => Bank.World.All.Single(n => n.Name == name);

    public Scene Crash(string node)
    {
        Node(node).Crash();
        return this;
    }

    public Scene Restart(string node)
    {
        Node(node).Start();
        return this;
    }

    /// <summary>Crashes a node the first time that a moment matches. Messages that it sends in that step are lost.</summary>
    public Scene CrashAt(string node, Moment moment) => At(moment, () =>
    {
        foreach (var other in Bank.World.All.Where(n => n.Name != node))
            Bank.World.Conditions.Cut(Node(node).Number, other.Number, ShortestCut);
        Bank.World.Schedule.After(0, () => Node(node).Crash());
    });

    /// <summary>Runs an action the first time that a moment matches.</summary>
    public Scene At(Moment moment, Action action)
    {
        _script.Waiting.Add((moment, action));
        return this;
    }

    /// <summary>Partitions two groups of nodes for the given number of seconds.</summary>
    public void Divide(IEnumerable<string> left, IEnumerable<string> right, double seconds)
    {
        foreach (var (one, other) in left.SelectMany(l => right.Select(r => (Node(l).Number, Node(r).Number))))
        {
            Bank.World.Conditions.Cut(one, other, (long)(seconds * Schedule.Second));
            Bank.World.Conditions.Cut(other, one, (long)(seconds * Schedule.Second));
        }
    }

    /// <summary>The state of a participant: <c>in doubt</c>, <c>Commit</c>, <c>Abort</c>, <c>not asked</c> or <c>down</c>.</summary>
    public string StateOf(string participant)
    {
        if (!Node(participant).IsUp)
            return "down";
        if (Fact.Decided.TryGetValue(participant, out var decision))
            return decision.ToString();
        return Fact.Refused.Contains(participant) ? "Abort" : Fact.Prepared.Contains(participant) ? "in doubt" : "not asked";
    }

    /// <summary>The states of all participants, separated by commas.</summary>
    public string States => string.Join(", ", Transaction.Participants.Select(StateOf));

    private sealed class Script : Observer
    {
        public List<(Moment Moment, Action Action)> Waiting { get; } = [];

        public List<(RoleHost From, RoleAddress To, IMessage Message)> Letters { get; } = [];

        public List<(RoleHost Role, IEvent Change)> Durable { get; } = [];

        public override void Sent(RoleHost from, RoleAddress to, IMessage message)
        {
            Letters.Add((from, to, message));
            Happened("sent", from, message);
        }

        public override void Received(RoleHost to, RoleAddress from, IMessage message) => Happened("received", to, message);

        public override void BecameDurable(RoleHost role, IEvent change)
        {
            Durable.Add((role, change));
            Happened("stored", role, change);
        }

        private void Happened(string does, RoleHost role, object what)
        {
            foreach (var due in Waiting.Where(w => w.Moment(does, role, what)).ToList())
            {
                Waiting.Remove(due);
                due.Action();
            }
        }
    }
}

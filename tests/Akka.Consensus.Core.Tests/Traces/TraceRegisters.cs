using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Registers;
using Acceptor = Akka.Consensus.Core.SinglePaxos.Acceptor;
using Learner = Akka.Consensus.Core.SinglePaxos.Learner;
using Proposer = Akka.Consensus.Core.SinglePaxos.Proposer;

namespace Akka.Consensus.Core.Tests.Traces;

/// <summary>Register nodes, and a client that is not shown in the trace.</summary>
internal sealed class TraceRegisters : Observer
{
    private static readonly ClientId Client = new("client");

    private readonly TraceWorld _world;
    private readonly IReadOnlyList<Node> _nodes;
    private readonly Group _group;
    private readonly Dictionary<long, string> _asked = [];

    /// <param name="world">The world that hosts the nodes.</param>
    /// <param name="nodes">The nodes.</param>
    /// <param name="group">Routes messages between their roles.</param>
    /// <param name="waits">Whether a proposer backs off after a rejection.</param>
    public TraceRegisters(TraceWorld world, IReadOnlyList<Node> nodes, Group group, bool waits)
    {
        (_world, _nodes, _group) = (world, nodes, group);
        var quorum = Quorum.Majority([.. nodes.Select(n => n.Id)]);
        foreach (var node in nodes)
        {
            group.Add(node, RoleAddress.Acceptor(node.Id), () => new LogAcceptorStandIn(() => true), hasJournal: false);
            group.Add(node, new RoleAddress(Role.RegisterAcceptor, node.Name), () => new Acceptor(node.Id));
            group.Add(node, new RoleAddress(Role.RegisterProposer, node.Name), () => waits
                ? new Proposer(node.Id, quorum, RegisterLimits.Standard, seed: (ulong)node.Name[^1]) : new Impatient(node.Id, quorum));
            group.Add(node, new RoleAddress(Role.RegisterLearner, node.Name), () => new Learner(node.Id, RegisterLimits.Standard));
        }

        group.Add(group.World.AddClient(Client.Value), RoleAddress.Client(Client), () => new RegisterClient([], 0));
        group.Observers.AddRange([world.Printer, this]);
    }

    /// <summary>The client proposes a value.</summary>
    public void Decide(Node node, string name, string value) =>
        Ask(node, name, number => new Decide(Client, number, name, Value.Of(value)));

    /// <summary>The client reads the value.</summary>
    public void Read(Node node, string name) => Ask(node, name, number => new Read(Client, number, name));

    /// <summary>Each node's state of a register, one row per node.</summary>
    public IEnumerable<string> Rows(string name) => _nodes.Select(n => $"{n.Name,-4}{(n.IsUp ? Row(n, new InstanceId(name)) : "is down")}");

    public override void Sent(RoleHost from, RoleAddress to, IMessage message)
    {
        if (to.Role != Role.Client)
            return;
        var (number, what) = message switch
        {
            Decided decided => (decided.Number, $"is {decided.Value}"),
            Undecided undecided => (undecided.Number, "is open"),
            _ => throw new TraceException($"a trace has no words for {message.GetType().Name} yet"),
        };
        _world.Report.Note(from.Node.Name, $"answers: {_asked[number]} {what}");
    }

    private static string Row(Node node, InstanceId register)
    {
        var cores = node.Roles.Select(r => r.Core).ToList();
        var memory = cores.OfType<Acceptor>().Single().State;
        return $"promised={TraceText.Of(memory.PromisedIn(register))} accepted={RegisterTraceFormat.Of(memory.AcceptedIn(register))} "
            + $"learned={cores.OfType<Learner>().Single().Find(register)?.ToString() ?? "nothing"}";
    }

    private void Ask(Node node, string name, Func<long, RegisterRequest> request)
    {
        _asked.Add(_asked.Count + 1, name);
        var learner = _group.Role(new RoleAddress(Role.RegisterLearner, node.Name));
        _world.Act(node, () => learner.Receive(RoleAddress.Client(Client), request(_asked.Count)));
    }

    /// <summary>Retries with a higher ballot immediately after a rejection.</summary>
    private sealed class Impatient(NodeId self, Quorum quorum) : Proposer(self, quorum, RegisterLimits.Standard, seed: 1)
    {
        protected override TimeSpan Wait(int refusals) => TimeSpan.Zero;
    }
}

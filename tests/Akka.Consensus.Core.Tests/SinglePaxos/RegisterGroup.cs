using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.SinglePaxos;
using Acceptor = Akka.Consensus.Core.SinglePaxos.Acceptor;
using Learner = Akka.Consensus.Core.SinglePaxos.Learner;
using Prepare = Akka.Consensus.Core.SinglePaxos.Prepare;
using Proposer = Akka.Consensus.Core.SinglePaxos.Proposer;

namespace Akka.Consensus.Core.Tests.SinglePaxos;

/// <summary>
/// The registers of three nodes, with instant disk writes. A message stays in flight until the test delivers it. Only proposals from a
/// learner to the proposer of its node arrive at once.
/// </summary>
internal sealed class RegisterGroup
{
    private readonly Dictionary<RoleAddress, IRole> _roles = [];
    private readonly List<Delivery> _onTheirWay = [];
    private readonly Effects _effects = new();

    public RegisterGroup(Func<NodeId, Quorum, Proposer>? newProposer = null)
    {
        Quorum = Quorum.Majority([new NodeId("n1"), new NodeId("n2"), new NodeId("n3")]);
        newProposer ??= (id, quorum) => new Proposer(id, quorum, RegisterLimits.Standard, seed: 1);
        foreach (var id in Quorum.Members)
        {
            Add(new RoleAddress(Role.RegisterAcceptor, id.Value), new Acceptor(id));
            Add(new RoleAddress(Role.RegisterProposer, id.Value), newProposer(id, Quorum));
            Add(new RoleAddress(Role.RegisterLearner, id.Value), new Learner(id, RegisterLimits.Standard));
            foreach (var asking in new[] { Role.RegisterAcceptor, Role.RegisterProposer })
                Act(new RoleAddress(asking, id.Value), (role, effects) =>
                    role.Receive(Now, RoleAddress.Acceptor(id), new VotingStatus(true), effects));
        }
    }

    public sealed record Delivery(RoleAddress From, RoleAddress To, IMessage Message);

    public Quorum Quorum { get; }

    public TimeSpan Now { get; private set; }

    public IReadOnlyList<Delivery> OnTheirWay => _onTheirWay;

    /// <summary>A client asks the learner of a node to decide a value. The answers are discarded.</summary>
    public void Decide(string node, string name, string value) => Receive(
        new Delivery(RoleAddress.Client(new ClientId("c")), new RoleAddress(Role.RegisterLearner, node),
            new Decide(new ClientId("c"), 1, name, Value.Of(value))));

    /// <summary>The value that the learner of a node has learned.</summary>
    public string? Learned(string node, string name) =>
        ((Learner)_roles[new RoleAddress(Role.RegisterLearner, node)]).Find(new InstanceId(name))?.ToString();

    /// <summary>The value that the acceptor of a node accepted last.</summary>
    public string? Accepted(string node, string name) =>
        ((Acceptor)_roles[new RoleAddress(Role.RegisterAcceptor, node)]).State.AcceptedIn(new InstanceId(name))?.Value.ToString();

    /// <summary>Delivers the matching messages now in flight, in send order, but not the messages that they cause.</summary>
    /// <returns>The number of messages delivered.</returns>
    public int Deliver(Predicate<Delivery> wanted)
    {
        var due = _onTheirWay.FindAll(wanted);
        foreach (var delivery in due)
        {
            _onTheirWay.Remove(delivery);
            Receive(delivery);
        }

        return due.Count;
    }

    /// <summary>Drops the matching messages now in flight.</summary>
    public void Lose(Predicate<Delivery> wanted) => _onTheirWay.RemoveAll(wanted);

    /// <summary>Delivers matching messages, including those that they cause, until none is left.</summary>
    public void Stabilize(Predicate<Delivery> wanted)
    {
        while (Deliver(wanted) > 0)
        {
            // the answers are delivered next
        }
    }

    /// <summary>
    /// Advances time and delivers all messages in flight, prepares first. This order makes proposers preempt each other the most.
    /// </summary>
    public void Round(TimeSpan time)
    {
        Now += time;
        var due = _onTheirWay.OrderBy(l => l.Message is not Prepare).ToList();
        _onTheirWay.Clear();
        foreach (var delivery in due)
            Receive(delivery);
        foreach (var id in Quorum.Members)
            Act(new RoleAddress(Role.RegisterProposer, id.Value), (role, effects) => role.Tick(Now, effects));
    }

    private void Add(RoleAddress address, IRole role) => _roles.Add(address, role);

    private void Receive(Delivery delivery)
    {
        if (delivery.To.Role != Role.Client)
            Act(delivery.To, (role, effects) => role.Receive(Now, delivery.From, delivery.Message, effects));
    }

    private void Act(RoleAddress address, Action<IRole, Effects> act)
    {
        act(_roles[address], _effects);
        var sent = _effects.Items.Where(e => e.Message is not null).Select(e => new Delivery(address, e.To, e.Message!)).ToList();
        _effects.Clear();
        foreach (var delivery in sent)
        {
            if (delivery.From.Name == delivery.To.Name && delivery.Message is Propose)
                Receive(delivery);
            else
                _onTheirWay.Add(delivery);
        }
    }
}

using Akka.Consensus.Core;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.SinglePaxos;
using Akka.Consensus.Simulation.Kit;

namespace Akka.Consensus.Simulation.Registers;

/// <summary>
/// The ground truth, derived from the disks: promises, votes and chosen values. By definition, a value is chosen when a phase-2 quorum has
/// durably accepted it in one ballot. Replays events independently of the product's code. Checks P5.
/// </summary>
/// <param name="world">The world of the run.</param>
/// <param name="quorum">The voters and the sizes of quorums, from the plan. The product's counting is not used.</param>
/// <param name="acceptor">The role whose votes count. Other roles store votes of the same type.</param>
internal sealed class RegisterFacts(World world, Quorum quorum, Role acceptor = Role.RegisterAcceptor) : Observer
{
    private readonly Dictionary<string, DurableVotes> _acceptors = [];
    private readonly Dictionary<(InstanceId Instance, Ballot Ballot), List<Candidate>> _votes = [];
    private readonly Dictionary<InstanceId, int> _mostVotes = [];
    private readonly Dictionary<InstanceId, Choice> _chosen = [];
    private readonly Dictionary<string, long> _reserved = [];

    private sealed class DurableVotes
    {
        public Dictionary<InstanceId, Ballot> Promised { get; } = [];

        public Dictionary<InstanceId, Vote> Accepted { get; } = [];
    }

    private sealed record Candidate(Value Value)
    {
        public HashSet<NodeId> Voters { get; } = [];
    }

    /// <summary>A chosen value.</summary>
    /// <param name="Value">The value.</param>
    /// <param name="Ballot">The ballot in which it was first chosen.</param>
    /// <param name="At">When, in microseconds of the run.</param>
    public sealed record Choice(Value Value, Ballot Ballot, long At);

    /// <summary>Called for each instance when its value is chosen.</summary>
    public Action<InstanceId, Choice>? OnChosen { get; set; }

    public World World => world;

    public Quorum Quorum => quorum;

    /// <summary>
    /// Selects the instances to track. Instances forged by an attacker are excluded, because acceptors must forget them entirely.
    /// </summary>
    public Func<InstanceId, bool> Counts { get; init; } = _ => true;

    /// <summary>How many values are chosen.</summary>
    public int Count => _chosen.Count;

    /// <summary>The registers with a chosen value, in the order in which they were decided.</summary>
    public List<InstanceId> Registers { get; } = [];

    /// <summary>The durable promise of a node's acceptor: the one that would survive a crash now.</summary>
    public Ballot Promised(string node, InstanceId instance) =>
        StateOf(node).Promised.TryGetValue(instance, out var ballot) ? ballot : Ballot.Zero;

    /// <summary>The last durable vote of a node's acceptor: the one that would survive a crash now.</summary>
    public Vote? Accepted(string node, InstanceId instance) =>
        StateOf(node).Accepted.TryGetValue(instance, out var vote) ? vote : null;

    /// <summary>The highest round that a proposer may use without reserving more.</summary>
    public long Reserved(string node) => _reserved.GetValueOrDefault(node);

    public Choice? Chosen(InstanceId instance) => _chosen.GetValueOrDefault(instance);

    /// <summary>Whether a node's disk ever held its vote for something in a ballot.</summary>
    public bool HasVoted(string node, InstanceId instance, Ballot ballot) =>
        _votes.TryGetValue((instance, ballot), out var candidates) && candidates.Exists(c => c.Voters.Contains(new NodeId(node)));

    /// <summary>The highest number of votes for one value in one ballot.</summary>
    public int MostVotes(InstanceId instance) => _mostVotes.GetValueOrDefault(instance);

    public override void BecameDurable(RoleHost role, IEvent change)
    {
        switch (change)
        {
            case Core.SinglePaxos.Promised or Core.SinglePaxos.Voted when role.Address.Role != acceptor:
                break;
            case Promised promised:
                foreach (var instance in promised.Instances.Where(Counts))
                    StateOf(role.Address.Name).Promised[instance] = promised.Ballot;
                break;
            case Voted voted:
                foreach (var proposal in voted.Proposals.Where(p => Counts(p.Instance)))
                    Vote(role.Address.Node, voted.Ballot, proposal);
                break;
            case RoundsReserved reserved:
                _reserved[role.Address.Name] = reserved.Round;
                break;
        }
    }

    /// <summary>Votes that were cast still count. The node's own state is reset to what remains on its disk.</summary>
    public override void Reverted(RoleHost role)
    {
        if (role.Address.Role == acceptor)
            _acceptors.Remove(role.Address.Name);
        else if (role.Address.Role == Role.RegisterProposer)
            _reserved.Remove(role.Address.Name);
        foreach (var change in role.Disk.Durable)
            BecameDurable(role, change);
    }

    private DurableVotes StateOf(string node)
    {
        if (!_acceptors.TryGetValue(node, out var durable))
            _acceptors.Add(node, durable = new DurableVotes());
        return durable;
    }

    private void Vote(NodeId node, Ballot ballot, Proposal proposal)
    {
        var (instance, value) = proposal;
        StateOf(node.Value).Promised[instance] = ballot;
        StateOf(node.Value).Accepted[instance] = new Vote(ballot, value);
        Tally(node, ballot, proposal);
    }

    /// <summary>Counts a durable vote towards a choice.</summary>
    public void Tally(NodeId node, Ballot ballot, Proposal proposal)
    {
        var (instance, value) = proposal;
        if (!_votes.TryGetValue((instance, ballot), out var candidates))
            _votes.Add((instance, ballot), candidates = []);
        var candidate = candidates.Find(c => c.Value.Equals(value));
        if (candidate is null)
            candidates.Add(candidate = new Candidate(value));
        candidate.Voters.Add(node);
        _mostVotes[instance] = Math.Max(MostVotes(instance), candidate.Voters.Count);
        if (quorum.Members.Count(candidate.Voters.Contains) < quorum.Phase2)
            return;
        if (!_chosen.TryGetValue(instance, out var choice))
        {
            _chosen.Add(instance, choice = new Choice(value, ballot, world.Schedule.Now));
            Registers.Add(instance);
            OnChosen?.Invoke(instance, choice);
        }
        else if (!choice.Value.Equals(value))
        {
            world.Violate("P5", $"in {instance} {choice.Value} was chosen in {choice.Ballot}, and now {value} in {ballot}");
        }
    }
}

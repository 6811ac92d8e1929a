using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Registers;

namespace Akka.Consensus.Simulation.Transactions;

/// <summary>
/// The ground truth about batches. By definition, a durable stacked vote is a vote of ballot 0 from the moment at which all its
/// predecessors are chosen to commit, whatever its acceptor knows.
/// </summary>
internal sealed class BatchFacts(RegisterFacts votes) : Observer
{
    private static readonly Value Yes = VoteValue.Of(Vote.Yes, reason: null);

    private readonly Dictionary<string, Transaction> _known = [];
    private readonly Dictionary<string, string[]> _after = [];
    private readonly HashSet<(NodeId, string)> _begun = [];
    private readonly HashSet<(NodeId, string)> _prepared = [];
    private readonly List<(NodeId Node, YesVotes Votes)> _waiting = [];

    /// <summary>Whether an acceptor's disk has all that it reports.</summary>
    public bool Keeps(NodeId node, BatchStored stored) =>
        stored.Begun.All(name => _begun.Contains((node, name))) && stored.Prepared.All(name => _prepared.Contains((node, name)));

    /// <summary>The transactions on which a batch has shown this one's votes to be stacked.</summary>
    public IEnumerable<Transaction> PredecessorsOf(Transaction transaction) =>
        _after.GetValueOrDefault(transaction.GetUniqueName(), []).Select(name => _known[name]);

    public override void BecameDurable(RoleHost role, IEvent change)
    {
        if (role.Address.Role != Role.CommitAcceptor)
            return;
        var node = role.Address.Node;
        foreach (var transaction in (change as VoteBatch)?.Begun ?? [])
            _begun.Add((node, transaction.GetUniqueName()));
        foreach (var each in (change as VoteBatch)?.Prepared ?? [])
        {
            var name = each.Transaction.GetUniqueName();
            _known[name] = each.Transaction;
            _after[name] = [.. _after.GetValueOrDefault(name, []).Union(each.After.Select(predecessor => predecessor.Name))];
            _prepared.Add((node, name));
            _waiting.Add((node, each));
        }

        _waiting.RemoveAll(each => each.Votes.After.Any(predecessor => ChoicesIn(predecessor).Any(value => value?.Equals(Yes) == false)));
        while (_waiting.FindIndex(each => each.Votes.After.SelectMany(ChoicesIn).All(Yes.Equals)) is >= 0 and var index)
        {
            var (acceptor, (transaction, _)) = _waiting[index];
            _waiting.RemoveAt(index);
            foreach (var instance in VoteValue.InstancesOf(transaction))
                votes.Tally(acceptor, Ballot.Zero, new(instance, Yes));
        }
    }

    private IEnumerable<Value?> ChoicesIn(Predecessor predecessor) =>
        VoteValue.InstancesOf(_known[predecessor.Name]).Select(instance => votes.Chosen(instance)?.Value);
}

using Akka.Consensus.Core.Members;

namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>
/// Makes a node's transactions independent of the nodes with which they began. Has them decided, and copies the decisions that participants
/// have not acknowledged to the present voters, which then deliver them too. Not thread-safe.
/// </summary>
/// <remarks>
/// This is safe at any time: it only ends a wait for votes early, and copies decisions, which are final. It misses no transaction of Paxos
/// Commit: a majority of the acceptors has stored it before any participant prepares, and a change of voters waits for the hand-over of a
/// majority of the former ones.
/// <para>That majority may include no acceptor of a transaction whose option <c>Failures</c> was lowered. The wait is also limited (see
/// <c>Autopilot</c>). A transaction that then loses its acceptors is left to its participants, and finally to an operator.</para>
/// </remarks>
internal class DecisionHandOver(NodeId self, CommitSettings settings, CoordinatorState state)
{
    private readonly SortedDictionary<TransactionId, Entry> _entries = [];

    private sealed class Entry(Coordinator coordinator, TimeSpan dueAt)
    {
        public Coordinator Coordinator => coordinator;

        public HashSet<NodeId> Holders { get; } = [];

        public TimeSpan DueAt { get; } = dueAt;

        public TimeSpan SendAt { get; set; } = dueAt;

        public int Repeats { get; set; }
    }

    /// <summary>Hands a transaction over at the given time, unless it has ended by then.</summary>
    public void Require(Coordinator coordinator, TimeSpan at)
    {
        if (_entries.TryGetValue(coordinator.Transaction.Id, out var entry))
            entry.SendAt = at < entry.SendAt ? at : entry.SendAt;
        else if (coordinator is not Resolver)
            _entries.Add(coordinator.Transaction.Id, new Entry(coordinator, at));
    }

    /// <summary>Another node has durably stored the decision.</summary>
    public void AddHolder(Transaction transaction, NodeId holder)
    {
        if (_entries.TryGetValue(transaction.Id, out var entry) && entry.Coordinator.Transaction.Equals(transaction))
            entry.Holders.Add(holder);
    }

    public bool IsRequired(TransactionId id) => _entries.ContainsKey(id);

    public void Remove(TransactionId id) => _entries.Remove(id);

    /// <summary>Whether the present voters have the decision. Tell others only when this node's own copy is durable.</summary>
    public virtual bool IsHandedOver(TransactionId id, Membership membership)
    {
        if (!_entries.TryGetValue(id, out var entry))
            return false;

        // A removed node no longer follows the log, so it does not know the voters. Any of them copies the decision to the others.
        return membership.HasRemoved(self)
            ? entry.Holders.Except(membership.Retired).Any(holder => holder != self)
            : 2 * membership.Voters.Count(entry.Holders.Contains) > membership.Voters.Length;
    }

    /// <summary>Whether every transaction that was due is handed over, except those that cannot be decided.</summary>
    public bool IsComplete(TimeSpan now, Membership membership) => _entries.Values.All(entry => entry.Coordinator.Decision is null
        ? now - entry.DueAt >= settings.Patience || entry.Coordinator.Transaction.IsOrphaned(membership, self)
        : IsHandedOver(entry.Coordinator.Transaction.Id, membership));

    /// <summary>Takes the next step for one transaction.</summary>
    public void Tick(TimeSpan now, Coordinator coordinator, Membership membership, Effects effects)
    {
        var transaction = coordinator.Transaction;
        if (now - coordinator.DecidedAt >= settings.MaxVoteAge && !_entries.ContainsKey(transaction.Id))
            Require(coordinator, now);
        if (!_entries.TryGetValue(transaction.Id, out var entry) || now < entry.SendAt)
            return;
        if (coordinator.Decision is not { } decision)
        {
            coordinator.Hurry();
            return;
        }

        entry.SendAt = now + settings.BackoffAfter(entry.Repeats++);
        state.Decide(transaction, decision, coordinator.Reason, coordinator.Awaited, effects);
        entry.Holders.Add(self);
        var copy = new Decide(transaction, decision) { IsHandOver = true };
        foreach (var voter in membership.Voters.Except(entry.Holders))
            effects.SendWhenDurable(new RoleAddress(Role.Coordinator, voter.Value), copy);
        if (membership.HasRemoved(self) && !IsHandedOver(transaction.Id, membership))
            effects.SendWhenDurable(CoordinatorRole.AnyVoter, copy);
    }
}

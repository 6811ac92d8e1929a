using Akka.Consensus.Core.AtomicCommit;

namespace Akka.Consensus.Transactions.Runtime;

/// <summary>
/// Since when a node has worked on its transactions. It drops one that it cannot decide, and begins again at the next request. That must
/// not reset the age, or such a transaction would never count as stuck. Not thread-safe.
/// </summary>
internal sealed class CoordinatorAges
{
    private static readonly TimeSpan Memory = TimeSpan.FromMinutes(5);

    private readonly Dictionary<Transaction, (Coordinator Last, TimeSpan Since, TimeSpan SeenAt)> _known = [];

    /// <summary>Returns each active coordinator with the time at which its transaction first appeared.</summary>
    public List<(Coordinator Coordinator, TimeSpan Since)> Update(TimeSpan now, IReadOnlyCollection<Coordinator> active)
    {
        List<(Coordinator, TimeSpan)> ages =
            [.. active.Select(c => (c, _known.TryGetValue(c.Transaction, out var known) ? known.Since : c.BegunAt))];
        foreach (var (transaction, (last, _, seenAt)) in _known)
        {
            if (last.Decision is not null || last.IsForgotten || now - seenAt > Memory)
                _known.Remove(transaction);
        }

        foreach (var (coordinator, since) in ages)
            _known[coordinator.Transaction] = (coordinator, since, now);
        return ages;
    }
}

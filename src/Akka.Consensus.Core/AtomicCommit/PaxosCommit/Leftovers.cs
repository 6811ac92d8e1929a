using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit.PaxosCommit;

/// <summary>
/// The transactions whose votes an acceptor keeps, and since when. If one has not ended for too long, asks its coordinator to finish it;
/// the coordinator may still be running it, or may have crashed. While the coordinator is down the votes are kept: participants in doubt
/// ask other nodes themselves. Not thread-safe.
/// </summary>
internal sealed class Leftovers(CommitSettings settings, VoteState votes)
{
    // A participant may be down for days, so retries become rare. And one tick must not start more than the node can finish.
    private const int LongestWait = 256;
    private const int MaxStarts = 16;

    private readonly PriorityQueue<string, (TimeSpan Due, long Order)> _due = new();
    private readonly Dictionary<string, int> _tries = [];
    private long _order;

    /// <summary>Adds a transaction whose votes are kept from now on.</summary>
    public void Add(TimeSpan now, Transaction transaction)
    {
        var name = VoteValue.NameOf(transaction);
        if (_tries.TryAdd(name, 0))
            _due.Enqueue(name, (now + settings.MaxVoteAge, _order++));
    }

    /// <summary>The coordinator is running the transaction, so it is not down: the back-off starts again.</summary>
    public void ResetBackoff(TransactionId id)
    {
        foreach (var transaction in votes.Open.Where(t => t.Id == id))
            _tries[VoteValue.NameOf(transaction)] = 0;
    }

    /// <summary>Whether there are no transactions.</summary>
    public bool IsEmpty => _due.Count == 0;

    /// <summary>Asks for the transactions to be finished that are due.</summary>
    public void Tick(TimeSpan now, Effects effects)
    {
        for (var starts = 0; starts < MaxStarts && _due.TryPeek(out var name, out var due) && due.Due <= now;)
        {
            _due.Dequeue();
            if (votes.Find(name) is not { } transaction)
            {
                _tries.Remove(name);
                continue;
            }

            starts++;
            var tries = _tries[name]++;
            _due.Enqueue(name, (now + ExponentialBackoff.After(tries, settings.MaxVoteAge, LongestWait * settings.MaxVoteAge), _order++));
            if (votes.Ended(name) is { } ended)
                votes.End(transaction, ended, effects);
            else
                effects.SendWhenDurable(new RoleAddress(Role.Coordinator, transaction.Coordinator.Value), new NeedDecision(transaction));
        }
    }
}

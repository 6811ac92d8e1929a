using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit.PaxosCommit;

/// <summary>
/// The transactions that an acceptor has stored, and since when. If one has not ended for too long, asks its coordinator to finish it. Also
/// asks the acceptor's own node, which takes over if that coordinator is silent. Not thread-safe.
/// </summary>
internal sealed class Leftovers(NodeId self, CommitSettings settings, VoteState votes)
{
    // One tick must not start more than the node can finish.
    private const int MaxStarts = 16;

    private readonly Queue<(string Name, TimeSpan Due)> _due = new();

    // Those that were asked about before. Mostly they wait for a participant, and their coordinators need no reminder.
    private readonly Queue<(string Name, TimeSpan Due)> _dueAgain = new();
    private readonly RepeatBudget _repeats = settings.NewRepeatBudget();
    private readonly HashSet<string> _queued = [];
    private readonly SortedSet<string> _toHandOver = new(StringComparer.Ordinal);
    private TimeSpan _handOverAt;
    private TimeSpan _handOverEnd;

    /// <summary>Whether there are no transactions.</summary>
    public bool IsEmpty => _queued.Count == 0;

    /// <summary>Whether all that <see cref="HandOver"/> has found have ended, are with the present voters, or cannot be decided.</summary>
    public bool IsHandedOver => _toHandOver.All(name => votes.Find(name) is null);

    /// <summary>Adds a transaction whose votes are kept from now on.</summary>
    public void Add(TimeSpan now, Transaction transaction)
    {
        var name = VoteValue.NameOf(transaction);
        if (_queued.Add(name))
            _due.Enqueue((name, now + settings.MaxVoteAge));
    }

    /// <summary>Has the present transactions handed over: see <see cref="DecisionHandOver"/>.</summary>
    public void HandOver(TimeSpan now, Membership membership)
    {
        _toHandOver.UnionWith(votes.Open.Where(t => !t.IsOrphaned(membership, self)).Select(VoteValue.NameOf));
        (_handOverAt, _handOverEnd) = (now + settings.HandOverDelay, now + settings.Patience);
    }

    public void MarkHandedOver(Transaction transaction) => _toHandOver.Remove(VoteValue.NameOf(transaction));

    /// <summary>Asks for the transactions to be finished that are due.</summary>
    public void Tick(TimeSpan now, Effects effects)
    {
        if (_toHandOver.Count > 0 && now >= _handOverAt)
        {
            _handOverAt = now + settings.RetryInterval;
            _toHandOver.RemoveWhere(name => now >= _handOverEnd || votes.Find(name) is null);
            foreach (var name in _toHandOver)
                Ask(self, new NeedDecision(votes.Find(name)!) { IsUrgent = true }, effects);
        }

        AskAboutDue(now, _due, budget: null, effects);
        AskAboutDue(now, _dueAgain, _repeats, effects);
    }

    private void AskAboutDue(TimeSpan now, Queue<(string Name, TimeSpan Due)> queue, RepeatBudget? budget, Effects effects)
    {
        for (var starts = 0; starts < MaxStarts && queue.TryPeek(out var next) && next.Due <= now;)
        {
            var name = next.Name;
            if (votes.Find(name) is not { } transaction)
            {
                _queued.Remove(queue.Dequeue().Name);
                continue;
            }

            if (budget?.TryTake(now) == false)
                return;
            starts++;
            _dueAgain.Enqueue((queue.Dequeue().Name, now + settings.MaxVoteAge));
            if (votes.Ended(name) is { } ended)
            {
                votes.End(transaction, ended, effects);
                continue;
            }

            foreach (var node in new[] { transaction.Coordinator, self }.Distinct())
                Ask(node, new NeedDecision(transaction), effects);
        }
    }

    private static void Ask(NodeId node, NeedDecision inquiry, Effects effects) =>
        effects.SendWhenDurable(new RoleAddress(Role.Coordinator, node.Value), inquiry);
}

using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit.PaxosCommit;

/// <summary>
/// Gathers what the attempts of one coordinator have for the acceptors. One batch is under way at a time, so batches grow with the load,
/// and a single attempt waits for nothing. A leader whose batch is lost joins a later one. Not thread-safe.
/// </summary>
internal sealed class VoteBatcher(NodeId self, CommitSettings settings)
{
    // The ends have the rest of a frame.
    private const int MaxBytes = Pieces.MaxBytes / 2;
    private const int MinLoad = 8;
    private const int FullBatch = 24;

    private static readonly TimeSpan GatheringTime = TimeSpan.FromMilliseconds(10);

    private readonly HashSet<BatchingCoordinator> _waiting = [];
    private readonly SortedDictionary<RoleAddress, Draft> _drafts = new(Comparer<RoleAddress>.Create((a, b) => a.Node.CompareTo(b.Node)));
    private readonly FastestQuorum _fastest = new(settings);
    private readonly List<NodeId> _responders = [];
    private (int Needed, TimeSpan Until, bool IsToAll) _underWay;
    private long _number;
    private bool _isDue;
    private TimeSpan? _gatheringUntil;

    private sealed record Draft(List<Transaction> Begun, List<YesVotes> Prepared, List<VotesEnded> Ended);

    public bool IsIdle => _waiting.Count == 0 && _drafts.Count == 0;

    private bool IsUnderWay => _responders.Count < _underWay.Needed;

    public void Add(BatchingCoordinator leader, Effects effects)
    {
        _waiting.Add(leader);
        Schedule(effects);
    }

    /// <summary>An end travels with the acceptor's next batch, or at the next tick.</summary>
    public void End(RoleAddress acceptor, VotesEnded ended) => DraftFor(acceptor).Ended.Add(ended);

    public void OnStored(TimeSpan now, NodeId acceptor, long number, Effects effects)
    {
        if (number != _number || _responders.Contains(acceptor))
            return;
        _responders.Add(acceptor);
        if (_responders.Count != _underWay.Needed)
            return;
        if (_underWay.IsToAll)
            _fastest.Record(now, _responders);
        Schedule(effects);
    }

    public void Tick(TimeSpan now, Predicate<Transaction> hasCommitted, Effects effects)
    {
        if (now >= _underWay.Until)
            _underWay = default;
        Send(now, hasCommitted, effects);
        Flush([.. _drafts.Keys], effects);
    }

    /// <summary>
    /// Under load, a batch briefly waits for most of the other attempts. They then share their frames and rows too, which saves more time
    /// than the wait takes. Attempts that have been blocked for a while do not count.
    /// </summary>
    public bool AwaitsMore(TimeSpan now, IEnumerable<AtomicCommit.Coordinator> active, Effects effects)
    {
        _isDue = false;
        if (_waiting.Count is 0 or >= FullBatch || IsUnderWay || now >= _gatheringUntil)
            return false;
        var since = now - (2 * settings.StallTime);
        var running = active.Count(each => each is BatchingCoordinator { IsAtBallotZero: true } && each.BegunAt > since);
        if (running < MinLoad || 5 * _waiting.Count >= 4 * running)
            return false;
        if (_gatheringUntil is null)
            effects.Remind(GatheringTime, new BatchDue());
        _gatheringUntil ??= now + GatheringTime;
        return true;
    }

    /// <summary>Sends the next batch, unless one is under way. Stacked votes wait until their predecessors can be in it too.</summary>
    public void Send(TimeSpan now, Predicate<Transaction> hasCommitted, Effects effects)
    {
        _isDue = false;
        if (IsUnderWay)
            return;
        _gatheringUntil = null;
        _waiting.RemoveWhere(leader => !leader.IsAtBallotZero);
        var (proposed, bytes) = (new HashSet<string>(), 0);
        (Transaction Transaction, AcceptorSet Reserves)? first = null;
        // A predecessor is older.
        foreach (var leader in _waiting.OrderBy(leader => (leader.Request!.Timestamp, leader.Transaction.Id)).ToList())
        {
            var (transaction, votes) = (leader.Transaction, leader.NeedsRegistration ? null : leader.FindVotes(hasCommitted));
            if (votes?.After.All(each => proposed.Contains(each.Name)) == false)
                continue;
            bytes += transaction.Size + (votes?.After.Sum(each => WireSize.Of(1, each.Name)) ?? 0);
            if (bytes > MaxBytes && first is not null)
                break;
            _waiting.Remove(leader);
            if (votes is null && !leader.NeedsRegistration)
                continue;
            first ??= (transaction, leader.NeedsAllAcceptors ? default : _fastest.Reserves(now, transaction));
            var isAlike = !leader.NeedsAllAcceptors && transaction.Acceptors.SequenceEqual(first.Value.Transaction.Acceptors);
            Add(leader, votes, isAlike ? first.Value.Reserves : default);
            if (votes is not null)
                proposed.Add(VoteValue.NameOf(transaction));
        }

        if (first is not var (leading, reserves))
            return;
        (_number, _underWay) = (_number + 1, ((leading.Acceptors.Length / 2) + 1, now + settings.RetryInterval, reserves == default));
        _responders.Clear();
        Flush([.. _drafts.Where(each => each.Value.Begun.Count + each.Value.Prepared.Count > 0).Select(each => each.Key)], effects);
    }

    private void Schedule(Effects effects)
    {
        if (_isDue || _waiting.Count == 0 || IsUnderWay)
            return;
        _isDue = true;
        effects.Send(new RoleAddress(Role.Coordinator, self.Value), new BatchDue());
    }

    private void Add(BatchingCoordinator leader, YesVotes? votes, AcceptorSet reserves)
    {
        leader.Sent(reserves);
        foreach (var acceptor in reserves.Others(leader.Transaction))
        {
            if (votes is null)
                DraftFor(acceptor).Begun.Add(leader.Transaction);
            else
                DraftFor(acceptor).Prepared.Add(votes);
        }
    }

    private Draft DraftFor(RoleAddress acceptor) => _drafts.GetValueOrDefault(acceptor) ?? (_drafts[acceptor] = new Draft([], [], []));

    private void Flush(List<RoleAddress> acceptors, Effects effects)
    {
        foreach (var acceptor in acceptors)
        {
            _drafts.Remove(acceptor, out var draft);
            var ends = Pieces.Of(draft!.Ended, end => WireSize.Of(4, end.Name, end.Reason, self.Value), MaxBytes).ToList();
            var batch = new VoteBatch(draft.Begun, draft.Prepared, ends.FirstOrDefault() ?? []);
            effects.SendWhenDurable(acceptor, new StoreBatch(_number, batch));
            foreach (var further in ends.Skip(1))
                effects.SendWhenDurable(acceptor, new StoreBatch(_number, new VoteBatch([], [], further)));
        }
    }
}

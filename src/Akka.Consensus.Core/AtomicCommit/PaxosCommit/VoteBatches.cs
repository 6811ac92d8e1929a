using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit.PaxosCommit;

/// <summary>
/// Group commit for one node's attempts. One round of batches is under way until a majority has answered, and the next one collects
/// meanwhile. A busy node also waits briefly for a third of its attempts, unless others wait for the keys of one. Not thread-safe.
/// </summary>
/// <remarks>
/// It is still Paxos Commit: the coordinator only carries the participants' proposals of ballot 0. A batch is never repeated. If it is
/// lost, each of its transactions repeats its own messages, and the participants propose to the acceptors themselves.
/// </remarks>
internal sealed class VoteBatches(CommitSettings settings)
{
    // The next round waits until it has an entry for one in so many attempts. So a node with few attempts never waits.
    private const int AttemptsPerEntry = 3;

    // The acceptors that get batches. One that answers too late is removed, until it reports direct votes or answers after all.
    private readonly SortedDictionary<NodeId, Outbox> _outboxes = [];
    private TimeSpan _suspendedUntil = TimeSpan.MinValue;

    // The registrations and votes since the last round.
    private int _collected;

    // The answers that the present round still needs, and those that the next one will.
    private int _missing;
    private int _majority;

    /// <summary>Whether no tick is needed.</summary>
    public bool IsIdle => _outboxes.Values.All(outbox => outbox.SentAt is null && outbox.Entries.Count == 0);

    /// <summary>Whether nothing waits to be sent.</summary>
    public bool IsEmpty => _outboxes.Values.All(outbox => outbox.Entries.Count == 0);

    /// <summary>The number of the node's transactions that are making progress.</summary>
    public int Load { private get; set; }

    /// <summary>Whether a new attempt with these acceptors should use batches.</summary>
    public bool CanCarry(TimeSpan now, IEnumerable<RoleAddress> acceptors) =>
        now >= _suspendedUntil && acceptors.All(acceptor => _outboxes.ContainsKey(acceptor.Node));

    /// <summary>
    /// Learns from votes that have gone directly to an acceptor. One of 0.6 cannot read a batch, and a participant of 0.6 sends its vote
    /// to the acceptors, while the others would send theirs here. So no attempt uses batches while either is seen.
    /// </summary>
    public void Observe(TimeSpan now, NodeId acceptor, Collected collected)
    {
        if (collected.Details.Any(detail => !detail.KnowsBatches))
            _suspendedUntil = now + settings.MaxVoteAge;
        else if (collected.Details.Count > 0)
            _outboxes.TryAdd(acceptor, new Outbox());
    }

    public void Register(TimeSpan now, IEnumerable<RoleAddress> acceptors, Transaction transaction, Effects effects) =>
        Add(now, acceptors, new Entry(transaction, IsPrepared: false, End: null), isUrgent: false, effects);

    /// <summary>Proposes a yes for every participant. It is urgent if another transaction waits at one of them.</summary>
    public void Propose(TimeSpan now, IEnumerable<RoleAddress> acceptors, Transaction transaction, bool isUrgent, Effects effects) =>
        Add(now, acceptors, new Entry(transaction, IsPrepared: true, End: null), isUrgent, effects);

    /// <summary>Nobody waits for an end, so it leaves with the next batch, or at the next tick.</summary>
    /// <returns>False if the acceptor gets no batches now.</returns>
    public bool TryEnd(NodeId acceptor, ForgetVotes end)
    {
        if (!_outboxes.TryGetValue(acceptor, out var outbox))
            return false;
        outbox.Entries.Enqueue(new Entry(end.Transaction, IsPrepared: false, end));
        return true;
    }

    /// <summary>An acceptor has answered a batch. If it was not the latest one, the next round only begins early.</summary>
    public void OnStored(TimeSpan now, NodeId acceptor, Effects effects)
    {
        if (!_outboxes.TryGetValue(acceptor, out var outbox))
            _outboxes.Add(acceptor, outbox = new Outbox());
        if (outbox.IsInRound)
            _missing--;
        (outbox.SentAt, outbox.IsInRound) = (null, false);
        BeginRound(now, effects);
    }

    /// <summary>Ends the wait for further entries.</summary>
    public void OnDue(TimeSpan now, Effects effects)
    {
        foreach (var outbox in _outboxes.Values)
            outbox.IsDue |= outbox.Entries.Any(entry => entry.End is null);
        BeginRound(now, effects);
    }

    public void Tick(TimeSpan now, Effects effects)
    {
        foreach (var (acceptor, outbox) in _outboxes.ToList())
        {
            outbox.IsDue = outbox.Entries.Count > 0;
            if (outbox.SentAt is not { } sentAt || now - sentAt < settings.RetryInterval)
                continue;
            while (outbox.IsDue)
                Send(now, acceptor, outbox, effects);
            _outboxes.Remove(acceptor);
            if (outbox.IsInRound)
                _missing--;
        }

        BeginRound(now, effects);
    }

    private static void Send(TimeSpan now, NodeId acceptor, Outbox outbox, Effects effects)
    {
        var (registrations, prepared, ends) = (new List<Transaction>(), new List<Transaction>(), new List<ForgetVotes>());
        for (var (count, bytes) = (0, 0); count < VoteBatch.MaxEntries && outbox.Entries.TryPeek(out var next); count++)
        {
            bytes += next.Transaction.Size + WireSize.Of(2, next.End?.Reason ?? "");
            if (bytes > VoteBatch.MaxBytes && count > 0)
                break;
            if (outbox.Entries.Dequeue().End is { } end)
                ends.Add(end);
            else
                (next.IsPrepared ? prepared : registrations).Add(next.Transaction);
        }

        (outbox.SentAt, outbox.IsDue) = (now, outbox.Entries.Count > 0);
        effects.SendWhenDurable(new RoleAddress(Role.CommitAcceptor, acceptor.Value), new VoteBatch(registrations, prepared, ends));
    }

    /// <summary>The entry is lost for an acceptor that gets no batches now.</summary>
    private void Add(TimeSpan now, IEnumerable<RoleAddress> acceptors, Entry entry, bool isUrgent, Effects effects)
    {
        _majority = Math.Max(_majority, (entry.Transaction.Acceptors.Length / 2) + 1);
        foreach (var acceptor in acceptors)
            _outboxes.GetValueOrDefault(acceptor.Node)?.Entries.Enqueue(entry);
        if (isUrgent || ++_collected >= Load / AttemptsPerEntry)
            OnDue(now, effects);
        else if (_collected == 1)
            effects.Remind(settings.MaxBatchDelay, new BatchDue());
    }

    /// <summary>The node's own acceptor answers first. If it did not wait for the others, its batches would stay small.</summary>
    private void BeginRound(TimeSpan now, Effects effects)
    {
        if (_missing > 0)
            return;
        var sent = 0;
        foreach (var (acceptor, outbox) in _outboxes)
        {
            outbox.IsInRound = outbox is { SentAt: null, IsDue: true };
            if (!outbox.IsInRound)
                continue;
            Send(now, acceptor, outbox, effects);
            sent++;
        }

        _missing = Math.Min(sent, _majority);
        if (sent > 0)
            (_majority, _collected) = (0, 0);
    }

    /// <summary>A registration, unless it is the votes or the end.</summary>
    private readonly record struct Entry(Transaction Transaction, bool IsPrepared, ForgetVotes? End);

    private sealed class Outbox
    {
        public Queue<Entry> Entries { get; } = new();

        /// <summary>Whether its entries leave with the next round.</summary>
        public bool IsDue { get; set; }

        /// <summary>When the unanswered batch was sent; null if there is none.</summary>
        public TimeSpan? SentAt { get; set; }

        /// <summary>Whether that batch belongs to the present round.</summary>
        public bool IsInRound { get; set; }
    }
}

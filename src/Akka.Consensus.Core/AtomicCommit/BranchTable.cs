namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>What one participant remembers of transactions: its open branches, and recent outcomes. Not thread-safe.</summary>
internal sealed class BranchTable
{
    private readonly SortedList<TransactionId, Branch> _open = [];
    private readonly ForgottenSerials _forgotten = new();
    private readonly RecentOutcomes _ended;
    private readonly RecentOutcomes _left;

    public BranchTable(int maxOutcomes)
    {
        _ended = new RecentOutcomes(maxOutcomes, _forgotten);
        _left = new RecentOutcomes(maxOutcomes, _forgotten);
    }

    public IReadOnlyCollection<Branch> Open => field ??= _open.Values.AsReadOnly();

    public int OutcomeCount => _ended.Count + _left.Count;

    public long Footprint => _ended.Footprint + _left.Footprint;

    public Branch? Find(TransactionId id) => _open.GetValueOrDefault(id);

    /// <summary>The branch of this transaction, and not of another one with its id.</summary>
    public Branch? BranchOf(Transaction transaction) =>
        Find(transaction.Id) is { } branch && branch.Transaction.Nonce == transaction.Nonce ? branch : null;

    public TransactionResult? OutcomeOf(Transaction transaction) => _ended.Find(transaction.Id, transaction.Nonce);

    public bool HasLeft(Transaction transaction) => _left.Find(transaction.Id, transaction.Nonce) is not null;

    public bool MayHaveForgotten(Transaction transaction) => _forgotten.MayInclude(transaction.SerialNumber);

    /// <summary>
    /// Whether a message's transaction differs from the stored one with the same id and nonce. A message itself lists the transaction's
    /// participants and acceptors, so a forger could add himself or other acceptors.
    /// </summary>
    public bool IsForged(IMessage message) =>
        message is ITransactionMessage { Transaction: var transaction } && BranchOf(transaction) is { } branch
        && !branch.Transaction.Equals(transaction);

    /// <summary>Whether a transaction with this id is known here. A new one with the same id is refused.</summary>
    public bool IsIdInUse(TransactionId id) => Find(id) is not null || _ended.Find(id) is not null || _left.Find(id) is not null;

    /// <summary>Whether the participant has not voted. Then nothing is stored that would survive a crash.</summary>
    public bool IsVoting(TransactionId id) => Find(id) is { State: BranchState.Voting };

    public void Add(Branch branch) => _open.Add(branch.Transaction.Id, branch);

    public void Add(TransactionResult outcome) => _ended.Add(outcome);

    public void Add(LeftReadOnly left) => _left.Add(new TransactionResult(left.Id, left.Nonce, left.Serial, Decision.Commit));

    public void Remove(TransactionId id) => _open.Remove(id);

    /// <inheritdoc cref="RecentOutcomes.Expire"/>
    public void Expire(int least, TimeSpan wallClock, TimeSpan retention) => _ended.Expire(least, wallClock, retention);

    /// <summary>Drops the reasons of refusals, and the results of decided transactions.</summary>
    public void EraseResults()
    {
        var outcomes = _ended.Items.ToList();
        _ended.Clear();
        outcomes.ForEach(outcome => _ended.Add(outcome with { Reason = null }));
        foreach (var branch in Open.Where(b => b.State == BranchState.Done))
            branch.Detail = null;
    }

    /// <summary>Transactions without a vote are not part of it. A stacked vote follows its predecessor.</summary>
    public ParticipantCheckpoint CreateCheckpoint() => new(
        [.. Open.Where(b => b.State != BranchState.Voting).OrderBy(b => b.Chain?.IndexOf(b) ?? 0)
            .Select(b => new BranchSnapshot(b.Transaction, b.Operation, b.State, b.Decision, b.IsReadOnly, b.Request, b.Detail?.Result)
            {
                After = b.Below?.Transaction.Id,
            })],
        [.. _ended.Items], [.. _left.Items.Select(left => new LeftReadOnly(left.Id, left.Nonce, left.Serial))], _forgotten.Items);

    /// <summary>Replaces the outcomes by those of a checkpoint, and removes all branches.</summary>
    public void RestoreOutcomes(ParticipantCheckpoint kept)
    {
        _open.Clear();
        _ended.Clear();
        _left.Clear();
        _forgotten.Restore(kept.Forgotten);

        // Releases up to 0.6 store only the times of receipts. The newest of those tells whether the participant was busy just now.
        var latest = kept.Receipts.Select(receipt => receipt.At).DefaultIfEmpty().Max();
        foreach (var outcome in kept.Ended)
            _ended.Add(outcome.At == default ? outcome with { At = latest } : outcome);
        foreach (var left in kept.Left)
            Add(left);
    }
}

namespace Akka.Consensus.Core.AtomicCommit;

// What a participant restores from its journal after a restart, and what it does about a vote that it has not found there.
internal partial class ParticipantRole
{
    /// <summary>Whether the journal is not durable, or was replaced. Then a missing vote does not prove that there was none.</summary>
    public bool MayHaveLostVotes { get; set; }

    /// <summary>Whether the participant has no record of a transaction, and cannot have dropped one for its age.</summary>
    public bool IsNew(Transaction transaction) => BranchOf(transaction) is null && !MayHaveForgotten(transaction)
        && _ended.Find(transaction.Id, transaction.Nonce) is null && _left.Find(transaction.Id, transaction.Nonce) is null;

    /// <inheritdoc/>
    public void Recover(IEvent stored)
    {
        switch (stored)
        {
            case Prepared prepared:
                foreach (var id in prepared.Forgotten)
                    _branches.Remove(id);
                var yes = Add(prepared.Transaction, prepared.Operation);
                (yes.State, yes.IsReadOnly) = (BranchState.Prepared, prepared.IsReadOnly);
                RestoreRequest(yes, prepared.Request, prepared.Result);
                break;
            case PreCommitted preCommitted when _branches.TryGetValue(preCommitted.Id, out var branch):
                branch.State = BranchState.PreCommitted;
                break;
            case LeftReadOnly left:
                _left.Add(left);
                break;
            case Refused refused:
                Apply(refused);
                break;
            case BranchDecided decided when _branches.TryGetValue(decided.Id, out var branch):
                Apply(branch, decided);
                break;
            case BranchFinished finished when _branches.TryGetValue(finished.Id, out var branch):
                Apply(branch);
                break;
            case BranchForgotten forgotten:
                _branches.Remove(forgotten.Id);
                break;
            case ParticipantCheckpoint kept:
                Recover(kept);
                break;
        }
    }

    /// <summary>The state that must survive a crash. Transactions without a vote are not part of it.</summary>
    public virtual ParticipantCheckpoint CreateCheckpoint() => new(
        [.. _branches.Values.Where(b => b.State != BranchState.Voting)
            .Select(b => new BranchSnapshot(b.Transaction, b.Operation, b.State, b.Decision, b.IsReadOnly, b.Request, b.Detail?.Result))],
        [.. _ended.Items], [.. _left.Items], _forgotten.Items)
    {
        Receipts = Receipts.Items.ToArray(),
    };

    /// <inheritdoc/>
    public void Start(TimeSpan now, Effects effects)
    {
        foreach (var branch in _branches.Values)
        {
            (branch.Since, branch.HeardAt, branch.HasRecovered) = (now, now, branch.IsInDoubt);
            if (branch.State == BranchState.Finishing)
                effects.Tell(new FinishBranch(branch.Transaction, branch.Operation, branch.Decision!.Value, branch.IsReadOnly));
        }
    }

    /// <summary>
    /// A commit proves that this participant has voted. If another instance has cast that vote, an acknowledgement would let the
    /// coordinator forget a commit that is not yet applied. So a write precedes it, which then fails because the other instance has taken
    /// its position in the journal. If the write succeeds, the journal has lost the vote.
    /// </summary>
    private void OnDecisionWithoutVote(Decide decide, Effects effects)
    {
        if (decide.Decision == Decision.Abort)
        {
            Refuse(decide.Transaction, NeverVoted, effects);
            return;
        }

        Store(new ParticipantStarted(), effects);
        effects.TellWhenDurable(new VoteLost(decide.Transaction.Id));
    }

    /// <summary>Restores a checkpoint, which replaces everything recovered before.</summary>
    private void Recover(ParticipantCheckpoint kept)
    {
        _branches.Clear();
        _ended.Clear();
        _left.Clear();
        _attempts.Clear();
        Receipts.Restore(kept.Receipts);
        _forgotten.Restore(kept.Forgotten);
        foreach (var each in kept.Branches.Where(b => b is not { State: BranchState.Done, Decision: Decision.Abort })) // never acknowledged
        {
            var branch = Add(each.Transaction, each.Operation);
            if (each.Decision is { } decision)
                branch.Learn(decision);
            (branch.State, branch.IsReadOnly) = (each.State, each.IsReadOnly);
            RestoreRequest(branch, each.Request, each.Result);
        }

        foreach (var outcome in kept.Ended)
            _ended.Add(outcome);
        foreach (var left in kept.Left)
            _left.Add(left);
    }
}

using Akka.Consensus.Core.AtomicCommit.Requests;

namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>What a participant's events amount to. Applies them in recovery, and as they are stored. Not thread-safe.</summary>
internal sealed class ParticipantState(ParticipantRole role, RequestHistory history, bool isOneJournal,
    Func<Transaction, Operation, Branch> newBranch)
{
    public BranchTable Table { get; } = new(role.Settings.MaxOutcomes);

    /// <inheritdoc cref="VoteDetail.Timestamp"/>
    public long LatestTimestamp { get; set; }

    public void Recover(IEvent stored)
    {
        switch (stored)
        {
            case Prepared prepared:
                foreach (var id in prepared.Forgotten)
                    Table.Remove(id);
                var yes = Add(prepared.Transaction, prepared.Operation);
                (yes.State, yes.IsReadOnly) = (BranchState.Prepared, prepared.IsReadOnly);
                RestoreRequest(yes, prepared.Request, prepared.Result, prepared.After);
                break;
            case PreCommitted preCommitted when Table.Find(preCommitted.Id) is { } branch:
                branch.State = BranchState.PreCommitted;
                break;
            case LeftReadOnly left:
                Table.Add(left);
                break;
            case Refused refused:
                Apply(refused);
                break;
            case BranchDecided decided when Table.Find(decided.Id) is { } branch:
                Apply(branch, decided);
                break;
            case BranchFinished finished when Table.Find(finished.Id) is { } branch:
                Apply(branch, at: default);
                break;
            case BranchForgotten forgotten:
                Table.Remove(forgotten.Id);
                break;
            case ParticipantStarted fence:
                history.Apply(fence);
                break;
            case ParticipantCheckpoint kept:
                Recover(kept);
                break;
        }
    }

    public void Apply(Refused refused)
    {
        Table.Add(new TransactionResult(refused.Id, refused.Nonce, refused.Serial, Decision.Abort, refused.Reason) { At = refused.At });
        if (refused.Receipt is { } receipt)
            role.Receipts.Add(receipt);
    }

    public VoteDetail DetailOf(Branch branch, AbortCause cause, Operation? result) =>
        new(Math.Max(0, branch.Transaction.Participants.IndexOf(branch.Name)), cause, result, LatestTimestamp);

    public void Apply(Branch branch, BranchDecided decided)
    {
        branch.Learn(decided.Decision);
        branch.State = BranchState.Finishing;
        role.Chains.Remove(branch);
        if (decided.Decision == Decision.Commit && branch.Request is not null)
        {
            role.Receipts.Add(RequestHistory.ReceiptOf(branch, decided.At, refusal: null));
            role.Attempts.Remove(branch);
        }

        if (isOneJournal)
            Apply(branch, decided.At);
    }

    /// <summary>
    /// The decision is carried out. After an abort the branch is dropped: anyone who asks can only learn that the transaction was aborted.
    /// </summary>
    public void Apply(Branch branch, TimeSpan at)
    {
        branch.State = BranchState.Done;
        role.Attempts.Remove(branch);
        Table.Add(TransactionResult.Of(branch.Transaction, branch.Decision!.Value) with { At = at });
        if (branch.Decision == Decision.Abort)
            Table.Remove(branch.Transaction.Id);
    }

    private void RestoreRequest(Branch branch, RequestTag? request, Operation? result, TransactionId? after)
    {
        if (request is null)
            return;
        VoteChains.Stack(branch, after is { } below ? Table.Find(below) : null);
        (branch.Request, branch.Detail) = (request, DetailOf(branch, AbortCause.None, result));

        // In events of release 0.6, the next attempt may be prepared before an aborted one is undone.
        if (branch.IsInDoubt || (branch.Decision == Decision.Abort && role.Attempts.Of(request.Key) is null))
            role.Attempts.Add(branch);
    }

    /// <summary>Restores a checkpoint, which replaces everything recovered before.</summary>
    private void Recover(ParticipantCheckpoint kept)
    {
        Table.RestoreOutcomes(kept);
        history.Restore(kept);
        role.Attempts.Clear();
        foreach (var each in kept.Branches.Where(b => b is not { State: BranchState.Done, Decision: Decision.Abort })) // never acknowledged
        {
            var branch = Add(each.Transaction, each.Operation);
            if (each.Decision is { } decision)
                branch.Learn(decision);
            (branch.State, branch.IsReadOnly) = (each.State, each.IsReadOnly);
            RestoreRequest(branch, each.Request, each.Result, each.After);
        }
    }

    private Branch Add(Transaction transaction, Operation operation)
    {
        var branch = newBranch(transaction, operation);
        Table.Add(branch);
        return branch;
    }
}

using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.AtomicCommit;

// How a vote is stored and sent.
internal partial class ParticipantRole
{
    /// <summary>The application has prepared its operation, or refuses it.</summary>
    /// <remarks>
    /// With <c>holdsReads</c>, and in an attempt, a read-only participant stays until the decision, even if the protocol would let it
    /// leave. Only an attempt returns a <c>result</c>.
    /// </remarks>
    public void Answer(TimeSpan now, TransactionId id, Vote vote, string? reason, Effects effects, bool holdsReads = false,
        Operation? result = null)
    {
        if (Find(id) is not { State: BranchState.Voting } branch)
        {
            // The transaction was decided in the meantime. That can only be an abort.
            return;
        }

        (branch.HeardAt, branch.AskedAt) = (now, now);
        if (vote == Vote.No)
            VoteNo(now, branch, AbortCause.Refused, reason, effects);
        else if (vote == Vote.ReadOnly && !holdsReads && branch is { MayVoteReadOnly: true, Request: null })
            Leave(branch, effects);
        else
            VoteYes(branch, isReadOnly: vote == Vote.ReadOnly, result, effects);
        Admit(now, effects);
    }

    /// <summary>The application votes no, for the given cause.</summary>
    public void Reject(TimeSpan now, TransactionId id, AbortCause cause, string? reason, Effects effects)
    {
        if (Find(id) is { State: BranchState.Voting } branch)
            VoteNo(now, branch, cause, reason, effects);
        Admit(now, effects);
    }

    private void VoteYes(Participant branch, bool isReadOnly, Operation? result, Effects effects)
    {
        (branch.State, branch.IsReadOnly) = (BranchState.Prepared, isReadOnly);
        if (branch.Request is not null)
            (branch.Detail, _mayAdmit) = (DetailOf(branch, AbortCause.None, result), true);
        Queue.Remove(branch);
        var prepared = new Prepared(branch.Transaction, branch.Operation, isReadOnly, branch.Request, branch.Detail?.Result);
        Store(prepared with { Forgotten = TakeForgotten() }, effects);
        branch.SendVote(Vote.Yes, reason: null, effects);
    }

    private void VoteNo(TimeSpan now, Participant branch, AbortCause cause, string? reason, Effects effects)
    {
        reason = reason is null ? null : PlainText.Shorten(reason, Transaction.MaxReasonLength);
        var isFinal = cause == AbortCause.Refused && branch.Request is { IsRepeatable: true };
        Drop(branch);
        Refuse(branch.Transaction, reason ?? "", effects, isFinal ? ReceiptOf(branch, now + WallClockOffset, reason ?? "") : null);
        branch.Detail = DetailOf(branch, cause, result: null);
        branch.SendVote(Vote.No, reason, effects);
    }

    private void Leave(Participant branch, Effects effects)
    {
        Drop(branch);
        var left = new LeftReadOnly(branch.Transaction.Id, branch.Transaction.Nonce, branch.Transaction.SerialNumber);
        Store(left, effects);
        _left.Add(left);
        branch.SendVote(Vote.ReadOnly, reason: null, effects);
    }

    private void Refuse(Transaction transaction, string reason, Effects effects, Receipt? receipt = null)
    {
        var refused = new Refused(transaction.Id, transaction.Nonce, transaction.SerialNumber, reason, receipt);
        Store(refused, effects);
        Apply(refused);
    }

    private void Apply(Refused refused)
    {
        _ended.Add(new TransactionResult(refused.Id, refused.Nonce, refused.Serial, Decision.Abort, refused.Reason));
        if (refused.Receipt is { } receipt)
            Receipts.Add(receipt);
    }

    private void Drop(Participant branch)
    {
        _branches.Remove(branch.Transaction.Id);
        Unblock(branch);
    }
}

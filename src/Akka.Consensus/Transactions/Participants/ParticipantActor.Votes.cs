using Akka.Consensus.Actors;
using Akka.Consensus.Core.AtomicCommit;

namespace Akka.Consensus.Transactions;

// How the application votes.
public abstract partial class ParticipantActor
{
    /// <summary>Answers <see cref="Prepare"/>. Call it only while this actor processes a message.</summary>
    protected void CastVote(TransactionId id, Vote vote, string? reason = null) => Answer(id, vote, reason, result: null);

    /// <summary>Like <see cref="CastVote"/>, and returns a value to <see cref="IAtomicTransaction.ExecuteAsync"/> if it commits.</summary>
    /// <param name="id">The transaction.</param>
    /// <param name="vote">Yes or read-only.</param>
    /// <param name="result">The value, which is stored with the vote; null for none.</param>
    /// <exception cref="ArgumentException">The result is too large, or changes in serialization. No vote was cast.</exception>
    protected void CastVoteWithResult(TransactionId id, Vote vote, object? result) =>
        Answer(id, vote, reason: null, Role.Find(id) is { Request: not null } branch ? WriteResult(branch.Transaction, result) : null);

    private protected void Answer(TransactionId id, Vote vote, string? reason, Operation? result)
    {
        Role.Answer(Clock.Now, id, vote, reason, _effects, HoldsReads, result);
        Execute();
    }

    private protected void Reject(TransactionId id, AbortCause cause, string? reason)
    {
        Role.Reject(Clock.Now, id, cause, reason, _effects);
        Execute();
    }

    /// <inheritdoc cref="ParticipantRole.TryAcquire"/>
    private protected bool TryAcquire(TransactionId id, string[] keys, bool isWrite) =>
        Role.TryAcquire(Clock.Now, id, keys, isWrite, _effects);

    /// <inheritdoc cref="ParticipantRole.AwaitOthers"/>
    private protected void AwaitOthers(TransactionId id, string reason) => Role.AwaitOthers(Clock.Now, id, reason, _effects);

    private protected Operation? WriteResult(Transaction transaction, object? result)
    {
        if (result is null)
            return null;
        var (written, limit) = (Write(result), VoteDetail.MaxResultBytes / transaction.Participants.Length);
        if (!written.IsSound || written.Size > limit)
        {
            throw new ArgumentException($"The result takes {written.Size} bytes, and each participant of this transaction may return "
                + $"{limit}. Return less data.");
        }

        return Operations.FindLoss(result, Read(written), ObjectComparison.Scope.Operation) is { } loss
            ? throw new ArgumentException(loss)
            : written;
    }
}

using Akka.Consensus.Core.AtomicCommit;

namespace Akka.Consensus.Transactions;

/// <summary>The outcome of a transaction.</summary>
public abstract record TransactionOutcome
{
    private protected TransactionOutcome()
    {
    }
}

/// <summary>The transaction is committed: every participant has applied its operation, or is slow or down and will.</summary>
public sealed record Committed : TransactionOutcome;

/// <summary>The transaction is aborted: no participant applies its operation.</summary>
/// <param name="Reason">Why: the reason that a participant gave, or which participant did not answer.</param>
public sealed record Aborted(string Reason) : TransactionOutcome;

/// <summary>
/// The outcome is no longer known, because the transaction completed too long ago. It may have been committed or aborted. Never treat this
/// as an abort: a retry may apply it twice. Check the data itself.
/// </summary>
/// <remarks>Each voter and each participant remembers the last 10,000 completed transactions.</remarks>
/// <param name="Id">The transaction.</param>
public sealed record Forgotten(TransactionId Id) : TransactionOutcome;

/// <summary>
/// The transaction is decided, or will be, but no answer arrived in time. Ask again with <see cref="IAtomicCommit.ResolveAsync"/>.
/// </summary>
public sealed record InDoubt : TransactionOutcome
{
    internal InDoubt(Transaction transaction) => Transaction = transaction;

    /// <summary>The transaction.</summary>
    public TransactionId Id => Transaction.Id;

    internal Transaction Transaction { get; }
}

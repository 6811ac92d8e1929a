using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;

namespace Akka.Consensus.Transactions;

/// <summary>An operation that a <see cref="TransactionalActor{TState}"/> has applied, by a commit or by <c>TryChange</c>.</summary>
/// <param name="Operation">The operation.</param>
public sealed record CommittedOperation(object Operation)
{
    /// <summary>The <see cref="IAtomicTransaction.Id"/> of its transaction; null after <c>TryChange</c>.</summary>
    public TransactionId? TransactionId { get; init; }

    internal static CommittedOperation Of(object operation, Transaction transaction, RequestTag? request) =>
        new(operation) { TransactionId = AttemptIds.RequestOf(transaction.Id, request) };
}

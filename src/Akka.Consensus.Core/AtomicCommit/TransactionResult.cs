namespace Akka.Consensus.Core.AtomicCommit;

/// <summary>How a transaction ended.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="Nonce">Tells it from another transaction with the same id.</param>
/// <param name="Serial">Its serial number.</param>
/// <param name="Decision">The decision.</param>
/// <param name="Reason">Why it was aborted.</param>
internal sealed record TransactionResult(TransactionId Id, long Nonce, SerialNumber Serial, Decision Decision, string? Reason = null)
{
    /// <summary>When a participant learned the outcome, on its wall clock; zero at a voter.</summary>
    public TimeSpan At { get; init; }

    /// <summary>The result of a transaction.</summary>
    public static TransactionResult Of(Transaction transaction, Decision decision, string? reason = null) =>
        new(transaction.Id, transaction.Nonce, transaction.SerialNumber, decision, reason);
}

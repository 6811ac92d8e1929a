namespace Akka.Consensus.Transactions;

/// <summary>A participant remembers the transaction's id with other participants or operations. Nothing was done.</summary>
/// <param name="message">Names the id.</param>
public sealed class TransactionIdReusedException(string message) : InvalidOperationException(message);

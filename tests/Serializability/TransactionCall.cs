namespace Akka.Consensus.Checkers.Transactions;

/// <summary>One call, as its caller saw it. Calls with the same id repeat one transaction.</summary>
/// <param name="Id">The transaction.</param>
/// <param name="Start">When the call began.</param>
/// <param name="End">When it returned or was cancelled; infinity if it may still run.</param>
/// <param name="IsCommitted">Null if the caller has learned no outcome.</param>
/// <param name="Writes">The keys that the transaction writes if it commits.</param>
/// <param name="Reads">The versions that a commit has returned: for each key, the number of writes before this transaction.</param>
internal sealed record TransactionCall(string Id, double Start, double End, bool? IsCommitted, IReadOnlyList<string> Writes,
    IReadOnlyDictionary<string, int> Reads);

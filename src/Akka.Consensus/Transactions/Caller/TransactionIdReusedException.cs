using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions.Runtime;

namespace Akka.Consensus.Transactions;

/// <summary>
/// A participant remembers the transaction's id with other participants or operations. This call had no effect, but the first call with
/// the id may have been committed: see <see cref="FirstOutcome"/>.
/// </summary>
/// <param name="message">Names the id and the first outcome.</param>
public sealed class TransactionIdReusedException(string message) : InvalidOperationException(message)
{
    /// <summary>The commit or the refusal of the first call. Results are at the participants' positions in this call.</summary>
    public TransactionOutcome? FirstOutcome { get; init; }

    internal static TransactionIdReusedException Of(TransactionId id, TransactionOutcome first, IEnumerable<string> participants)
    {
        var (outcome, advice) = first is Aborted refusal
            ? ($"refused ({refusal.Reason})", "To try again, use a new id.")
            : ("committed", "If this is the same request, it is complete: do not send it with a new id.");
        var text = $"A transaction with the id {id} was already {outcome}, with other participants or operations. This call changed "
            + $"nothing. {advice} Set TransactionOptions.Fingerprint if the operations of one request can differ between calls.";
        if (participants.FirstOrDefault(name => !MovableParticipants.IsName(name)) is { } plain)
        {
            text += $" {plain} is enlisted by its address, so a repeat that enlists the actor of another node has other participants. "
                + "If each node runs such an actor, replace them with one cluster singleton, for example with WithPostgresParticipant.";
        }

        return new TransactionIdReusedException(text) { FirstOutcome = first };
    }
}

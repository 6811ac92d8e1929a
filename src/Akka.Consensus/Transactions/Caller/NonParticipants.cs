using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Transactions;

/// <summary>
/// Finds out whether a missing vote is that of an actor that cannot vote. Only the actor's own process can tell. It is asked after the
/// abort, so the check costs a working transaction nothing, and cannot change an outcome.
/// </summary>
internal static class NonParticipants
{
    /// <summary>Returns the enlisted actors that cannot vote, as far as their processes report them within two retry intervals.</summary>
    public static async Task<string[]> FindAsync(Consensus consensus, Transaction transaction, CancellationToken stop)
    {
        var suspects = transaction.Participants;
        var query = new Packet(new RoleAddress(Role.Client, "transactions"),
            new ListTransactions { IsForwarded = true, Suspects = suspects });
        var answers = await Task.WhenAll(consensus.Peers.Participants.RelaysFor(suspects).Select(AskAsync)).ConfigureAwait(false);
        return [.. suspects.Intersect(answers.SelectMany(names => names))];

        async Task<IReadOnlyList<string>> AskAsync(IActorRef relay)
        {
            try
            {
                var answer = await relay.Ask(query, consensus.Settings.Commit.ResponseTimeout, stop).ConfigureAwait(false);
                return answer is Packet { Message: TransactionList list } ? list.NonParticipants : [];
            }
            catch (Exception unanswered) when (unanswered is AskTimeoutException or OperationCanceledException)
            {
                return [];
            }
        }
    }
}

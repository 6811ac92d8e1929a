using System.Collections.Immutable;
using Akka.Consensus.Client;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Core.Client;

namespace Akka.Consensus.Transactions;

/// <summary>Asks participants for their receipts, through any voter. Null stands for one that has not responded. Thread-safe.</summary>
/// <param name="requests">Sends the questions.</param>
/// <param name="voters">The voters, in the order in which they are asked.</param>
/// <param name="settings">Timeouts and limits.</param>
internal sealed class ReceiptLookups(Requests requests, Func<IReadOnlyList<NodeId>> voters, CommitSettings settings)
{
    public async Task<ReceiptReport?[]> AskAsync(ImmutableArray<string> participants, Step.Lookup lookup, CancellationToken stop)
    {
        // Such a call ends in doubt, which its caller may repeat without a pause.
        if (lookup.Skipped.Count == participants.Length)
            await Task.Delay(settings.RetryInterval, stop).ConfigureAwait(false);
        return await Task.WhenAll(participants.Select((name, index) =>
            lookup.Skipped.Contains(index) ? Task.FromResult<ReceiptReport?>(null) : AskAsync(name, lookup, stop))).ConfigureAwait(false);
    }

    public async Task<ReceiptReport?> AskAsync(string participant, Step.Lookup lookup, CancellationToken stop)
    {
        try
        {
            var candidates = voters();
            return await requests.AskAsync((client, number) => [.. candidates.Select(voter =>
                    new RequestTarget(new RoleAddress(Role.Coordinator, voter.Value), lookup.ToQuestion(client, number, participant)))],
                lookup.Timeout, stop).ConfigureAwait(false) as ReceiptReport;
        }
        catch (Exception unanswered) when (AtomicCommit.IsUnanswered(unanswered))
        {
            await Task.Delay(settings.RetryInterval, stop).ConfigureAwait(false);
            return null;
        }
    }
}

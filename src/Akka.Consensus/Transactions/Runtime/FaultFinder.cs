using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Backpressure;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Transactions.Runtime;

/// <summary>
/// Finds out whether a missing response is that of an actor that cannot vote. Only the actor's own process can tell. It is asked after a
/// timeout, so the check costs a working transaction nothing. Thread-safe.
/// </summary>
internal sealed class FaultFinder(Consensus consensus)
{
    // In an outage, many timeouts share one query.
    private static readonly TimeSpan BatchTime = TimeSpan.FromMilliseconds(200);

    private readonly Lock _lock = new();
    private (HashSet<string> Suspects, Task<ParticipantFault[]> Faults)? _open;

    /// <summary>Returns the faults that the participants' processes report within two retry intervals, in the order of the names.</summary>
    public async Task<ParticipantFault[]> FindAsync(IReadOnlyList<string> suspects)
    {
        Task<ParticipantFault[]> query;
        lock (_lock)
        {
            if (_open is not { } open || !FitIntoMessage([.. open.Suspects.Union(suspects)]))
            {
                HashSet<string> batch = [];
                _open = open = (batch, AskSoonAsync(batch));
            }

            open.Suspects.UnionWith(suspects);
            query = open.Faults;
        }

        var faults = await query.ConfigureAwait(false);
        return [.. suspects.Select(name => Array.Find(faults, fault => fault.Name == name)).OfType<ParticipantFault>()];
    }

    private static bool FitIntoMessage(string[] names) =>
        names.Length <= Transaction.MaxParticipants && names.Sum(name => WireSize.Of(name)) <= Transaction.MaxBytes;

    private async Task<ParticipantFault[]> AskSoonAsync(HashSet<string> batch)
    {
        await Task.Delay(BatchTime).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        lock (_lock)
        {
            if (_open?.Suspects == batch)
                _open = null;
        }

        string[] suspects = [.. batch];
        var query = new Packet(new RoleAddress(Role.Client, "transactions"),
            new ListTransactions { IsForwarded = true, Suspects = suspects });
        var answers = await Task.WhenAll(consensus.Peers.Participants.RelaysFor(suspects).Select(AskAsync)).ConfigureAwait(false);
        return [.. answers.SelectMany(faults => faults)];

        async Task<IReadOnlyList<ParticipantFault>> AskAsync(IActorRef relay)
        {
            try
            {
                var answer = await relay.Ask(query, consensus.Settings.Commit.ResponseTimeout).ConfigureAwait(false);
                return answer is Packet { Message: TransactionList list } ? list.Faults : [];
            }
            catch (Exception unanswered) when (unanswered is AskTimeoutException or OperationCanceledException)
            {
                return [];
            }
        }
    }
}

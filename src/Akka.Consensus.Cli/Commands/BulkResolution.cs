using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Actors;
using Akka.Consensus.Administration;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Serialization;

namespace Akka.Consensus.Cli;

/// <summary>One run of <c>transactions resolve --all</c>. Each transaction passes the same checks as a single one.</summary>
internal sealed class BulkResolution(ActorSystem system, Resolution action, bool isForced)
{
    private const int MaxParallel = 16;

    private readonly TransactionAdmin _admin = new(system, ClusterQuery.Patience);
    private readonly ConcurrentDictionary<TransactionId, TransactionReport> _reports = [];
    private readonly ConcurrentDictionary<TransactionId, string> _refusals = [];
    private readonly ConcurrentBag<TransactionId> _decidedInRound = [];

    /// <summary>The transactions that were shown or ended, with their decisions.</summary>
    public IReadOnlyDictionary<TransactionId, TransactionReport> Reports => _reports;

    /// <summary>Why the others are still undecided.</summary>
    public IReadOnlyDictionary<TransactionId, string> Refusals => _refusals;

    public async Task RunAsync(CancellationToken stop)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = MaxParallel, CancellationToken = stop };
        var listed = await ListAsync(stop);

        // A process lists only its oldest transactions, so each round can reveal more. And a stacked vote is refused until its
        // predecessor is decided.
        do
        {
            _decidedInRound.Clear();
            _refusals.Clear();
            await Parallel.ForEachAsync(UndecidedIn(listed).Except(_reports.Keys), options, ResolveAsync);
            listed = await ListAsync(stop);
        }
        while (!_decidedInRound.IsEmpty);

        // These were only in progress, and have ended by themselves.
        foreach (var id in _refusals.Keys.Except(UndecidedIn(listed)))
            _refusals.TryRemove(id, out _);
    }

    private static IEnumerable<TransactionId> UndecidedIn(List<TransactionStatus> listed) =>
        listed.Where(transaction => transaction.IsUndecided).Select(transaction => transaction.Id);

    /// <summary>Waits a limited time for this round's decisions to be delivered.</summary>
    private async Task<List<TransactionStatus>> ListAsync(CancellationToken stop)
    {
        var end = Clock.Now + ClusterQuery.Patience;
        while (true)
        {
            var listed = (await TransactionsCommand.AskAsync(system).WaitAsync(stop)).SelectMany(list => list.Items).ToList();
            if (Clock.Now >= end || !listed.IntersectBy(_decidedInRound, transaction => transaction.Id).Any())
                return listed;
        }
    }

    private async ValueTask ResolveAsync(TransactionId id, CancellationToken stop)
    {
        try
        {
            var found = await _admin.InspectAsync(id, stop);
            if (found.Holders.Count > 0)
                _reports[id] = action == Resolution.Show ? found.Report : await EndAsync(found, stop);
        }
        catch (OperationRefusedException refused)
        {
            _refusals[id] = refused.Message;
        }
    }

    private async Task<TransactionReport> EndAsync(TransactionFindings found, CancellationToken stop)
    {
        var decision = found.Report.Decision ?? (action == Resolution.Commit ? Decision.Commit : Decision.Abort);
        await _admin.ResolveAsync(found, decision == Decision.Commit ? Resolution.Commit : Resolution.Abort, isForced, stop);
        if (found.Report.Decision is null)
            _decidedInRound.Add(found.Id);
        return found.Report with { Decision = decision };
    }
}

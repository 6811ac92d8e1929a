using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;

namespace Akka.Consensus.Cli.Lab.Demo.Transfer;

/// <summary>Polls for transactions in doubt, and records how long each has been so.</summary>
internal sealed class DoubtWatch(ActorSystem system, int processes)
{
    private static readonly TimeSpan Wait = TimeSpan.FromMilliseconds(150);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly Dictionary<(TransactionId Id, string Place), TimeSpan> _inDoubt = [];

    /// <summary>The longest time for which a participant was in doubt.</summary>
    public TimeSpan Longest => _inDoubt.Values.DefaultIfEmpty(TimeSpan.Zero).Max();

    /// <summary>How many times a participant was in doubt for longer than this.</summary>
    public int CountLongerThan(TimeSpan time) => _inDoubt.Values.Count(age => age > time);

    /// <summary>Polls until it is stopped.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            var lists = await TransactionLists.AskAsync(system, Wait, Patience);
            foreach (var open in lists.SelectMany(l => l.Items).Where(t => t.State is "in doubt" or "pre-committed"))
                _inDoubt[(open.Id, open.Place)] = open.Age;
        }
    }

    /// <summary>Waits until every process answers and reports no undecided transaction.</summary>
    /// <returns>The number of transactions that remain when the time is up.</returns>
    public async Task<int> WaitUntilDecidedAsync(CancellationToken patience)
    {
        while (true)
        {
            var lists = await TransactionLists.AskAsync(system, Wait, Patience);
            var open = lists.SelectMany(l => l.Items).Count();
            if ((open == 0 && lists.Count == processes) || patience.IsCancellationRequested)
                return open;
        }
    }
}

using Akka.Actor;
using Akka.Consensus.Cli.Wire;

namespace Akka.Consensus.Cli.Lab.Demo.Transfer;

/// <summary>A client of the banks and tellers of a cluster, from outside the cluster.</summary>
internal sealed class BankClient(ActorSystem system)
{
    // How much longer than the timeout for the votes a teller may wait for its coordinator's answer.
    private static readonly TimeSpan Further = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan StatementPatience = TimeSpan.FromSeconds(2);

    /// <summary>The path of a node's bank.</summary>
    public static string BankOf(LocalNode node, int number = 1) => $"{node.Address}/user/{BankNodeCommand.BankName(number)}";

    /// <summary>Orders a transfer from a node's teller.</summary>
    /// <returns>The teller's answer. Unknown if there is none before the node is killed or the time is up.</returns>
    public async Task<TransferResult> OrderAsync(LocalNode coordinator, TransferOrder order, CancellationToken gone)
    {
        try
        {
            return await Find($"{coordinator.Address}/user/teller")
                .Ask<TransferResult>(order, TimeSpan.FromMilliseconds(order.Milliseconds) + Further, gone);
        }
        catch (Exception silence) when (silence is AskTimeoutException or OperationCanceledException)
        {
            return new TransferResult { Outcome = TransferOutcomes.Unknown };
        }
    }

    /// <summary>Reads all the books of a bank.</summary>
    /// <exception cref="OperationCanceledException">The bank did not answer in time.</exception>
    public async Task<(long Total, IReadOnlyList<Posting> Postings)> ReadBooksAsync(LocalNode node, CancellationToken stop)
    {
        var postings = new List<Posting>();
        while (true)
        {
            var page = await AskAsync(node, postings.Count, stop);
            postings.AddRange(page.Postings);
            if (postings.Count >= page.Count)
                return (page.Total, postings);
        }
    }

    /// <summary>Waits until a bank answers.</summary>
    public async Task WaitForAsync(LocalNode node, CancellationToken stop) => await AskAsync(node, from: int.MaxValue, stop);

    /// <summary>Resolves the path. A node in untrusted mode drops messages to an actor selection.</summary>
    private IActorRef Find(string path) => ((ExtendedActorSystem)system).Provider.ResolveActorRef(path);

    private async Task<Statement> AskAsync(LocalNode node, int from, CancellationToken stop)
    {
        while (true)
        {
            try
            {
                return await Find(BankOf(node)).Ask<Statement>(new StatementRequest { From = from }, StatementPatience, stop);
            }
            catch (AskTimeoutException)
            {
                stop.ThrowIfCancellationRequested();
            }
        }
    }
}

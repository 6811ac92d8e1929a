using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Cli;
using Akka.Consensus.Cli.Lab.Demo.Transfer;
using Akka.Consensus.Cli.Wire;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Serialization;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Transactions;

/// <summary>Keeps each bank node depositing into all banks, by two-phase commit and Paxos Commit. Each caller has one account.</summary>
internal sealed class TransferLoad : IAsyncDisposable
{
    private readonly ConcurrentQueue<(string Account, string Id, string Outcome)> _results = [];
    private readonly ActorSystem _member;
    private readonly BankClient _banks;
    private readonly List<LocalNode> _nodes;
    private readonly List<Task> _callers;
    private volatile bool _isStopped;

    public TransferLoad(ActorSystem member, RealCluster cluster)
    {
        (_member, _banks) = (member, new BankClient(member));
        _nodes = [.. cluster.Nodes.Select(id => new LocalNode(id, cluster.PortOf(id), cluster.FolderOf(id)))];
        var callers = _nodes.SelectMany(_ => new[] { CommitProtocol.TwoPhase, CommitProtocol.PaxosCommit }, (node, by) => (node, by));
        _callers = [.. callers.Select((caller, i) => CallAsync(caller.node, caller.by, $"account-{i + 1}"))];
    }

    /// <summary>Waits until each caller has another commit.</summary>
    public Task GoesOnAsync()
    {
        var later = _results.Skip(_results.Count).Where(result => result.Outcome == TransferOutcomes.Committed);
        return UntilAsync(() => Task.FromResult(later.DistinctBy(result => result.Account).Count() == _callers.Count),
            () => string.Join('\n', _results.TakeLast(20)));
    }

    /// <summary>Stops the load. All transactions must end, and all banks must have the same ones, as the callers were told.</summary>
    public async Task JudgeAsync()
    {
        await DisposeAsync();
        IReadOnlyList<TransactionList> lists = [];
        await UntilAsync(async () =>
            (lists = await TransactionLists.AskAsync(_member, TimeSpan.FromSeconds(1), Patience)).Count > _nodes.Count
            && lists.All(list => list.Items.Count == 0), () => string.Join('\n', lists.SelectMany(list => list.Items)));

        using var patience = new CancellationTokenSource(Patience);
        var books = await Task.WhenAll(_nodes.Select(node => _banks.ReadBooksAsync(node, patience.Token)));
        var applied = books[0].Postings.Select(posting => posting.Transfer).ToHashSet();
        Assert.All(books, book => Assert.Equal(applied.Order(), book.Postings.Select(posting => posting.Transfer).Order()));
        Assert.All(_results.Where(result => result.Outcome != TransferOutcomes.Unknown),
            result => Assert.Equal(result.Outcome == TransferOutcomes.Committed, applied.Contains(result.Id)));
    }

    public async ValueTask DisposeAsync()
    {
        _isStopped = true;
        await Task.WhenAll(_callers);
    }

    private async Task CallAsync(LocalNode teller, CommitProtocol protocol, string account)
    {
        var parts = _nodes.Select(node => new TransferPart { Bank = BankClient.BankOf(node), Account = account, Amount = 1 });
        for (; !_isStopped; await Task.Delay(50))
        {
            var order = new TransferOrder { Id = $"{Guid.NewGuid()}", Protocol = (int)protocol, Milliseconds = 3000, Parts = { parts } };
            _results.Enqueue((account, order.Id, (await _banks.OrderAsync(teller, order, default)).Outcome));
        }
    }
}

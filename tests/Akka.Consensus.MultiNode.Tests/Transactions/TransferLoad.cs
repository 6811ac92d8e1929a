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

/// <summary>
/// Keeps depositing into all banks, by two-phase commit and Paxos Commit. Each bank node calls <c>CommitAsync</c>, and this process calls
/// <c>ExecuteAsync</c> with repeated ids. Each caller has one account.
/// </summary>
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
        _callers.AddRange(RepeatAsync(CommitProtocol.TwoPhase, "account-49"), RepeatAsync(CommitProtocol.PaxosCommit, "account-50"));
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

    /// <summary>Calls each id twice at the same time until it commits, and once more later, when other versions may run.</summary>
    private async Task RepeatAsync(CommitProtocol protocol, string account)
    {
        for (var committed = 0; !_isStopped; await Task.Delay(50))
        {
            if ((await Task.WhenAll(ExecuteAsync(committed), ExecuteAsync(committed))).Any(outcome => outcome is Committed))
                _results.Enqueue((account, IdOf(committed++), TransferOutcomes.Committed));

            // An overload says nothing about earlier calls. It occurs when the nodes stall for the whole timeout.
            var repeat = committed > 0 ? await ExecuteAsync(committed / 2) : null;
            if (repeat is Aborted { Kind: not AbortKind.Overloaded } or Forgotten)
                _results.Enqueue((account, IdOf(committed / 2), $"{repeat}"));
        }

        string IdOf(int number) => $"{account}/{number}";

        async Task<TransactionOutcome?> ExecuteAsync(int number)
        {
            var transaction = AtomicCommit.Get(_member).Begin(new() { Id = IdOf(number), Protocol = protocol });
            foreach (var bank in _nodes.Select(node => ((ExtendedActorSystem)_member).Provider.ResolveActorRef(BankClient.BankOf(node))))
                transaction.Enlist(bank, new Posting { Transfer = IdOf(number), Account = account, Amount = 1 });
            try
            {
                return await transaction.ExecuteAsync(TimeSpan.FromSeconds(3));
            }
            catch (ConsensusUnavailableException)
            {
                return null;
            }
        }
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

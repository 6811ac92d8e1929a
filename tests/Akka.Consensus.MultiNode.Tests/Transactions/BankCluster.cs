using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Cli;
using Akka.Consensus.Cli.Lab.Demo.Transfer;
using Akka.Consensus.Cli.Wire;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Serialization;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Transactions;

/// <summary>
/// Three bank nodes in separate processes, with this process as a fourth cluster member. Its participant controls when it votes, so a test
/// can kill a node at exactly that point.
/// </summary>
public sealed class BankCluster : IAsyncLifetime
{
    // How long to wait for more answers after the first. All processes run on one machine.
    private static readonly TimeSpan CollectTime = TimeSpan.FromMilliseconds(200);

    private RealCluster _cluster = null!;
    private ActorSystem _member = null!;

    /// <summary>The member in this process.</summary>
    public ExtendedActorSystem Member => (ExtendedActorSystem)_member;

    private BankClient Banks => new(_member);

    public async Task InitializeAsync()
    {
        // Otherwise a node that has just started may find its own coordinator too slow, and let another one coordinate.
        _cluster = await RealCluster.StartNodesAsync((_, _) => "akka.consensus.client.retry-interval = 2s", command: BankNodeCommand.Name);
        _member = await _cluster.JoinAsync(Config.Empty);
        await WaitForAllAsync();
        await UntilNothingIsOpenAsync();
    }

    public async Task DisposeAsync()
    {
        await _member.Terminate();
        await _cluster.DisposeAsync();
    }

    /// <summary>Restarts a node.</summary>
    public void Start(string node) => _cluster.Restart(node);

    /// <summary>Runs a command of the CLI.</summary>
    internal Task<Ended> RunAsync(string command) => _cluster.RunAsync(command.Split(' '));

    /// <summary>Kills a node with SIGKILL and waits until it has exited.</summary>
    public Task KillAsync(string node) => _cluster.KillAsync(node);

    /// <summary>Waits until the banks of every node answer.</summary>
    public async Task WaitForAllAsync()
    {
        using var patience = new CancellationTokenSource(Patience);
        foreach (var node in _cluster.Nodes)
            await Banks.WaitForAsync(Node(node), patience.Token);
    }

    /// <inheritdoc cref="RealCluster.EachVoterVotesAsync"/>
    public Task EachVoterVotesAsync() => _cluster.EachVoterVotesAsync();

    /// <summary>A participant in this process.</summary>
    public IActorRef Participant(string name, Func<Task> beforeVote, Action<Decision> decided) =>
        _member.ActorOf(Props.Create(() => new TimedParticipant(name, beforeVote, decided)), name);

    /// <summary>Asks a node to coordinate a transaction between the bank on node-2 and a local participant.</summary>
    /// <returns>The coordinator's result; unknown if it was killed.</returns>
    internal Task<TransferResult> OrderAsync(string id, CommitProtocol protocol, string coordinator, IActorRef participant,
        TimeSpan timeout)
    {
        var here = participant.Path.ToStringWithAddress(((ExtendedActorSystem)_member).Provider.DefaultAddress);
        return Banks.OrderAsync(Node(coordinator), new TransferOrder
        {
            Id = id,
            Protocol = (int)protocol,
            Milliseconds = (long)timeout.TotalMilliseconds,
            Parts =
            {
                new TransferPart { Bank = BankClient.BankOf(Node("node-2")), Account = "account-1", Amount = 1 },
                new TransferPart { Bank = here, Account = "account-2", Amount = -1 },
            },
        }, CancellationToken.None);
    }

    /// <summary>Whether the bank on node-2 has posted its part of a transaction.</summary>
    public async Task<bool> IsPostedAsync(string id)
    {
        using var patience = new CancellationTokenSource(Patience);
        var (_, postings) = await Banks.ReadBooksAsync(Node("node-2"), patience.Token);
        return postings.Any(p => p.Transfer == id);
    }

    /// <summary>Waits until the bank on node-2 is in doubt: it has voted yes and does not know the decision.</summary>
    public Task UntilInDoubtAsync(string id) => UntilAsync(async () => await DoubtOfBankAsync(id) is not null);

    /// <summary>Waits until the bank on node-2 is no longer in doubt.</summary>
    public Task UntilCertainAsync(string id) => UntilAsync(async () => await DoubtOfBankAsync(id) is null);

    /// <summary>
    /// Asserts that the bank on node-2 stays in doubt for the given time, by its own clock, and reports that it waits for the coordinator.
    /// </summary>
    public async Task AssertBlockedAsync(string id, string coordinator, TimeSpan longEnough)
    {
        await UntilInDoubtAsync(id);
        await UntilAsync(async () =>
        {
            var doubt = await DoubtOfBankAsync(id);
            Assert.Equal($"coordinator {coordinator}", doubt?.Awaited);
            return doubt!.Age >= longEnough;
        });
    }

    /// <summary>Waits until the coordinator of a transaction has the vote of the bank on node-2, and waits for another.</summary>
    public Task UntilBankHasVotedAsync(string id)
    {
        var bank = BankClient.BankOf(Node("node-2"));
        return UntilAsync(async () => (await TransactionsAsync()).Any(t => t.Id.Value == id && t.State == "undecided"
            && t.Awaited is { Length: > 0 } awaited && !awaited.Contains(bank, StringComparison.Ordinal)));
    }

    /// <summary>Waits until every process answers and has no open transaction.</summary>
    public Task UntilNothingIsOpenAsync()
    {
        IReadOnlyList<TransactionList> lists = [];
        return UntilAsync(async () => (lists = await ListsAsync()).Count == _cluster.Nodes.Count + 1 && lists.All(l => l.Items.Count == 0),
            () => string.Join('\n', lists.Select(l => $"{l.Process} has [{string.Join(", ", l.Items)}]")
                .Concat(Akka.Cluster.Cluster.Get(_member).State.Members.Select(member => $"{member}"))
                .Concat(_cluster.Nodes.SelectMany(node => _cluster.LogOf(node).Split('\n').TakeLast(40).Prepend($"{node}:")))));
    }

    /// <summary>The status of a transaction at the bank on node-2; null if the bank is not in doubt about it.</summary>
    private async Task<TransactionStatus?> DoubtOfBankAsync(string id)
    {
        var node = Node("node-2");
        TransactionList? said = null;
        await UntilAsync(async () => (said = (await ListsAsync()).FirstOrDefault(l => l.Process == $"{node.Address}")) is not null);
        return said!.Items.FirstOrDefault(t => t.Id.Value == id && t.Place == BankClient.BankOf(node) && t.State == "in doubt");
    }

    internal async Task<List<TransactionStatus>> TransactionsAsync() => [.. (await ListsAsync()).SelectMany(l => l.Items)];

    private Task<IReadOnlyList<TransactionList>> ListsAsync() => TransactionLists.AskAsync(_member, CollectTime, Patience);

    private LocalNode Node(string id) => new(id, _cluster.PortOf(id), _cluster.FolderOf(id));
}

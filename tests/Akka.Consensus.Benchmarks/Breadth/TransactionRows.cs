using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Benchmarks.Bank.Members;
using Akka.Consensus.TestKit;
using Akka.Consensus.Transactions;
using Akka.Hosting;

namespace Akka.Consensus.Benchmarks.Breadth;

/// <summary>The rows of transactions over sharded accounts. Each has an id, which its accounts remember.</summary>
internal sealed class TransactionRows(Lazy<Task<ConsensusTestCluster>> cluster)
{
    private const int Transfers = 1000;

    private int _accounts;

    public IEnumerable<Row> All =>
    [
        new("a transfer, with n callers", 1, 64, (meter, n) => TransfersAsync(meter, accounts: 200, callers: n)),
        new("one of n participants of a transaction", 3, 30, (meter, n) => WithAccountsAsync(n, (first, change) =>
            meter.MeasureAsync(100 * n, () => Meter.RepeatAsync(100, callers: 1, _ => change(Enumerable.Range(first, n)))))),
        new("a transfer, with n callers that pay one account", 10, 100, (meter, n) => WithAccountsAsync(n + 1, (first, change) =>
            meter.MeasureAsync(Transfers, () => Meter.RepeatAsync(Transfers, n, i => change([first + n, first + i % n]))))),
        new("one of n transfers between the same two accounts", 500, 5000, (meter, n) => WithAccountsAsync(2, (first, change) =>
            meter.MeasureAsync(n, () => Meter.RepeatAsync(n, callers: 1, _ => change([first, first + 1]))))),
        new("a transfer, among n accounts", 200, 10_000, (meter, n) => TransfersAsync(meter, accounts: n, callers: 64)),
    ];

    public static void Configure(AkkaConfigurationBuilder akka) => akka
        .WithCustomSerializer("deposit", [typeof(Deposit)], system => new DepositSerializer(system))
        .AddHocon("akka.cluster.sharding.distributed-data.durable.keys = []", HoconAddMode.Prepend)
        .WithShardRegion<AccountActor>(AkkaBank.Region, number => Props.Create<AccountActor>(number),
            HashCodeMessageExtractor.Create(maxNumberOfShards: 30, _ => null), new ShardOptions { StateStoreMode = StateStoreMode.DData });

    private Task TransfersAsync(Meter meter, int accounts, int callers) => WithAccountsAsync(accounts, (first, change) =>
        meter.MeasureAsync(Transfers, () =>
            Meter.RepeatAsync(Transfers, callers, i => change([first + 2 * i % accounts, first + 2 * i % accounts + 1]))));

    /// <summary>Starts new accounts for a measurement, which gets the first number and a way to run a transaction.</summary>
    private async Task WithAccountsAsync(int count, Func<int, Func<IEnumerable<int>, Task>, Task> measure)
    {
        var nodes = await cluster.Value;
        var (system, first) = (nodes[nodes.Roles[0]].System, _accounts);
        var region = ClusterSharding.Get(system).ShardRegion(AkkaBank.Region);
        _accounts += count;
        await Meter.RepeatAsync(count, callers: 64,
            i => region.Ask<long>(new ShardingEnvelope($"{first + i}", "balance"), Member.Patience));
        await measure(first, ChangeAsync);
        foreach (var role in nodes.Roles)
            nodes[role].System.ActorSelection($"/system/sharding/{AkkaBank.Region}/*/*").Tell(PoisonPill.Instance);

        async Task ChangeAsync(IEnumerable<int> accounts)
        {
            var transaction = AtomicCommit.Get(system).Begin(new() { Id = $"{Guid.NewGuid():n}" });
            foreach (var account in accounts)
                transaction.EnlistEntity(region, $"{account}", new Deposit(1));
            if (await transaction.ExecuteAsync(AkkaBank.CommitTimeout) is not Committed and var outcome)
                throw new InvalidOperationException($"A transaction has ended with {outcome}.");
        }
    }
}

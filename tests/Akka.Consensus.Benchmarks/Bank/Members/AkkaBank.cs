using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Hosting;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Akka.Persistence.Sql;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Benchmarks.Bank.Members;

/// <summary>Sharded accounts on the production setup. Like Orleans, it runs without TLS.</summary>
internal sealed class AkkaBank(MemberSetup setup, CommitProtocol protocol) : IBank
{
    /// <summary>The shard region of <see cref="AccountActor"/>.</summary>
    public const string Region = "account";

    /// <summary>The shard region of <see cref="PlainAccountActor"/>.</summary>
    public const string PlainRegion = "plain";

    private const string Loopback = "127.0.0.1";

    public static readonly TimeSpan CommitTimeout = TimeSpan.FromSeconds(30);

    private static readonly IMessageExtractor Extractor = HashCodeMessageExtractor.Create(maxNumberOfShards: 30, _ => null);
    private static readonly ShardOptions Sharding = new() { StateStoreMode = StateStoreMode.DData, ShouldPassivateIdleEntities = false };

    private ActorSystem _system = null!;
    private IActorRef _accounts = null!;

    public string RowsQuery => "SELECT coalesce(max(ordering), 0) FROM journal";

    public IReplicatedLocks Locks => field ??= ReplicatedLocks.Get(_system);

    /// <summary>Whether the voters store their journals in the database.</summary>
    public bool HasSeats { get; init; }

    public bool HasTags { get; init; }

    // The plugin cannot create its tables on MariaDB.
    private string Database => $"connection-string = \"{setup.Connection}\", provider-name = "
        + (setup.System == Member.MariaDb ? "MySqlConnector, auto-initialize = off" : "PostgreSQL");

    private ConsensusOptions Options => HasSeats ? new() { InDatabase = true, AllowPlaintext = true, GroupKey = setup.GroupKey } : new()
    {
        Name = $"bank-{setup.Index}",
        DataDirectory = $"bank-{setup.Index}",
        GroupKey = setup.GroupKey,
        BootstrapNodes = [.. Enumerable.Range(0, MemberSetup.Count).Select(index => $"bank-{index}")],
        Peers = [.. Enumerable.Range(setup.FirstPort, MemberSetup.Count).Select(port => $"{Loopback}:{port}")],
    };

    private string Hocon => $$"""
        # The shards are spread evenly from the start.
        akka.cluster.min-nr-of-members = {{MemberSetup.Count}}
        akka.cluster.sharding.distributed-data.durable.keys = []
        akka.persistence.journal {
          plugin = akka.persistence.journal.sql
          sql { {{Database}} }
        }
        akka.persistence.snapshot-store {
          plugin = akka.persistence.snapshot-store.sql
          sql { {{Database}} }
        }
        """;

    public async Task StartAsync(HostApplicationBuilder builder)
    {
        builder.Services.AddAkka("bank", Configure);
        var host = builder.Build();
        await host.StartAsync();
        _system = host.Services.GetRequiredService<ActorSystem>();
        _accounts = await ActorRegistry.For(_system).GetAsync<AccountActor>();
    }

    // The plugins create their tables for the first actor that recovers.
    public Task CreateTablesAsync() => _system.ActorOf(Props.Create<AccountActor>("unused")).Ask<long>("balance", Member.Patience);

    public Task<int> CountMembersAsync() =>
        Task.FromResult(Cluster.Cluster.Get(_system).State.Members.Count(member => member.Status == MemberStatus.Up));

    public Task<bool> TransferAsync(int from, int to) => IsCommittedAsync(ExecuteAsync(from, to, $"{Guid.NewGuid():n}", CommitTimeout));

    /// <summary>One transaction of any deposits. A deposit of 0 only reads. It ends like <see cref="TransferAsync"/>.</summary>
    public Task<bool> ChangeAsync(params IEnumerable<(int Account, long Amount)> deposits)
    {
        var transaction = AtomicCommit.Get(_system).Begin(new() { Protocol = protocol, Id = $"{Guid.NewGuid():n}" });
        foreach (var (account, amount) in deposits)
            transaction.EnlistEntity(_accounts, $"{account}", new Deposit(amount));
        return IsCommittedAsync(transaction.ExecuteAsync(CommitTimeout));
    }

    public Task<TransactionOutcome> ExecuteAsync(int from, int to, string? id, TimeSpan timeout)
    {
        var transfer = AtomicCommit.Get(_system).Begin(new() { Protocol = protocol, Id = id });
        transfer.EnlistEntity(_accounts, $"{from}", new Deposit(-1));
        transfer.EnlistEntity(_accounts, $"{to}", to == Load.RevenueAccount ? new Fee((uint)Random.Shared.Next()) : new Deposit(1));
        return transfer.ExecuteAsync(timeout);
    }

    /// <summary>Directs all later calls to the accounts of this region.</summary>
    public void UseRegion(string name) => _accounts = ClusterSharding.Get(_system).ShardRegion(name);

    public async Task<bool> DepositAsync(int account) =>
        await _accounts.Ask<object>(new ShardingEnvelope($"{account}", new Deposit(1)), CommitTimeout) is long;

    public Task<long> BalanceAsync(int account) => _accounts.Ask<long>(new ShardingEnvelope($"{account}", "balance"), Member.Patience);

    private static async Task<bool> IsCommittedAsync(Task<TransactionOutcome> call) => await call switch
    {
        Committed => true,
        Aborted => false,
        var unknown => throw new InvalidOperationException($"A transaction has ended with {unknown}."),
    };

    private Props AccountOf(string number) => HasTags ? Props.Create<TaggedAccountActor>(number) : Props.Create<AccountActor>(number);

    private void Configure(AkkaConfigurationBuilder akka) => akka
        .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
        .AddHocon(Hocon, HoconAddMode.Prepend)
        .AddHocon(SqlPersistence.DefaultConfiguration, HoconAddMode.Append)
        .WithCustomSerializer("deposit", [typeof(Deposit), typeof(Fee)], system => new DepositSerializer(system))
        .WithRemoting(Loopback, setup.FirstPort + setup.Index)
        .WithClustering()
        .WithConsensus(Options)
        .WithConsensusClustering()
        .WithConsensusThreads() // TLS would select them.
        .WithHardenedSerialization()
        .WithShardRegion<AccountActor>(Region, AccountOf, Extractor, Sharding)
        .WithShardRegion<PlainAccountActor>(PlainRegion, number => Props.Create<PlainAccountActor>(number), Extractor, Sharding)
        .AddHocon(setup.Hocon, HoconAddMode.Prepend);
}

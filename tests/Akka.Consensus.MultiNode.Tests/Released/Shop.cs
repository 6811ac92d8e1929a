using System.Data.Common;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Hosting;
using Akka.Consensus.MultiNode.Tests.Docs;
using Akka.Consensus.Replication;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Akka.Persistence.Sql.Hosting;
using Akka.Remote.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Akka.Consensus.MultiNode.Tests.Released;

/// <summary>Where a <see cref="Shop"/> keeps its voter.</summary>
public enum ShopSetup
{
    /// <summary><c>WithConsensus</c> with a data directory, which is also that of a standalone voter.</summary>
    Disk,

    /// <summary><c>WithConsensus</c> with <c>InDatabase</c>.</summary>
    Seat,

    /// <summary><c>AddConsensus</c> on SQLite.</summary>
    Sqlite,

    /// <summary><c>AddConsensus</c> on PostgreSQL.</summary>
    PostgreSql,
}

/// <summary>An application that stores each kind of data. Its names and types are in released data, so they must not change.</summary>
internal sealed class Shop(WebApplication app)
{
    public const string Job = "inventory";

    public interface IData;

    public WebApplication App => app;

    public ActorSystem System => app.Services.GetRequiredService<ActorSystem>();

    public IReplicatedLocks Locks => app.Services.GetRequiredService<IReplicatedLocks>();

    public StateMachineClient<int, long> Count => ReplicatedStateMachines.Get(System).Get<int, long>("counter");

    public IActorRef Accounts => ActorRegistry.For(System).Get<Account>();

    public static DbConnection Connect(ShopSetup setup, string database) =>
        setup == ShopSetup.PostgreSql ? new NpgsqlConnection(database) : new SqliteConnection(database);

    public static async Task<Shop> StartAsync(Replicas replicas, ShopSetup setup, string database, params string[] settings)
    {
        // The section of the replicas has keys that only AddConsensus takes.
        var isAkka = setup is ShopSetup.Disk or ShopSetup.Seat;
        string[] own = setup switch
        {
            ShopSetup.Disk => ["Name=shop-0", "Voters=1", "BootstrapNodes:0=shop-0", $"DataDirectory={replicas.Folder}/voter"],
            ShopSetup.Seat => ["InDatabase=true", $"DataDirectory={replicas.Folder}/node"],
            _ => [],
        };
        string[] all = [.. own, $"StateMachines:counter={typeof(Counter).AssemblyQualifiedName}", "Client:RequestTimeout=1m", .. settings];
        var app = replicas.Build((services, section) =>
        {
            if (isAkka)
            {
                services.AddAkka("shop", akka => AddAccounts(akka.WithRemoting("127.0.0.1", 0).WithClustering()
                    .WithSqlPersistence(database, "SQLite.MS").WithConsensus(section.GetSection("Akka")).WithConsensusClustering()));
                services.AddReplicatedLocks();
            }
            else
            {
                services.AddConsensus(Enum.Parse<ConsensusDatabase>($"{setup}"), database, section)
                    .AddConsensusActors((akka, _) => AddAccounts(akka));
            }

            services.AddScheduledWorker<Worker>(Job, "0 0 1 1 *", "Europe/Berlin", MissedOccurrences.None)
                .AddPartitionedWorker<Worker>("outbox", partitions: 4);
        }, [.. all.Select(setting => $"{Replicas.Section}:{(isAkka ? "Akka:" : "")}{setting}")]);
        await app.StartAsync();
        var shop = new Shop(app);
        if (setup == ShopSetup.Disk)
            Cluster.Cluster.Get(shop.System).Join(Cluster.Cluster.Get(shop.System).SelfAddress);
        return shop;
    }

    public TypedMap<T> Map<T>(string name) => new(ReplicatedMaps.Get(System).Get(name));

    public Task UntilUpAsync() => UntilAsync(() => Cluster.Cluster.Get(System).SelfMember.Status == Cluster.MemberStatus.Up);

    /// <summary>Deposits an amount into each of the accounts, in one transaction.</summary>
    public Task<TransactionOutcome> PayAsync(string? id, long amount, params string[] accounts)
    {
        var request = AtomicCommit.Get(System).Begin(new TransactionOptions { Id = id });
        foreach (var account in accounts)
            request.EnlistEntity(Accounts, account, new Deposit(amount));
        return request.ExecuteAsync(Patience);
    }

    public Task<Balance> AskAsync(string account, object message) =>
        Accounts.Ask<Balance>(new ShardingEnvelope(account, message), Patience);

    private static void AddAccounts(AkkaConfigurationBuilder akka) => akka.WithJsonSerializer<IData>(7001)
        .AddHocon("akka.cluster.sharding.distributed-data.durable.keys = []", HoconAddMode.Prepend)
        .WithShardRegion<Account>("account", id => Props.Create(() => new Account(id)), HashCodeMessageExtractor.Create(2, _ => null),
            new ShardOptions { StateStoreMode = StateStoreMode.DData });

    [JsonManifest("deposit")]
    public sealed record Deposit(long Amount) : IData;

    [JsonManifest("credited")]
    public sealed record Credited(long Amount, int? Fee = null) : IData;

    [JsonManifest("closed")]
    public sealed record Closed : IData;

    [JsonManifest("balance")]
    public sealed record Balance(long Amount) : IData;

    /// <summary>It has each form of JSON that System.Text.Json does not write by itself.</summary>
    public sealed record Offer(Dictionary<ProductId, double> Prices, Dictionary<string, int> Sizes, Payment Payment, int? Limit);

    public readonly record struct ProductId(int Value);

    public sealed record Cash(int Amount);

    public sealed record Voucher(string Code);

    public union Payment(Cash, Voucher);

    public sealed class Counter() : ReplicatedStateMachine<long, int, long>(initial: 0)
    {
        protected override (long State, long Answer) Apply(long state, int command) => (state + command, state + command);
    }

    private sealed class Account(string id) : TransactionalActor<Balance>(new Balance(0))
    {
        public override string PersistenceId => $"account-{id}";

        protected override IEnumerable<string> KeysOf(object operation) => ["balance"];

        protected override Vote Check(Balance state, object operation, out string? reason)
        {
            reason = state.Amount + ((Deposit)operation).Amount < 0 ? $"only {state.Amount}" : null;
            return reason is null ? Vote.Yes : Vote.No;
        }

        protected override Balance Apply(Balance state, object operation) => new(state.Amount + ((Deposit)operation).Amount);

        protected override Balance ApplyFormerEvent(Balance state, object formerEvent) =>
            new(formerEvent is Credited credited ? state.Amount + credited.Amount : 0);

        protected override object ResultOf(Balance state, object operation) => state;

        protected override void OnMessage(object message)
        {
            if (message is Credited)
                RunCommand(turn => turn.Persist(message, _ => Sender.Tell(State)));
            else if (message is Closed)
                RunCommand(turn => turn.EraseAsync(message).PipeTo(Sender, success: () => new Balance(0)));
            else
                Sender.Tell(State);
        }
    }

    private sealed class Worker : IScheduledWorker, IPartitionedWorker
    {
        public Task RunAsync(ScheduledRun run, CancellationToken cancellationToken) => Task.CompletedTask;

        public Task RunAsync(WorkPartition partition, CancellationToken cancellationToken) =>
            Task.Delay(Timeout.Infinite, cancellationToken);
    }
}

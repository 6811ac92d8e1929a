using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Hosting;

namespace Akka.Consensus.Chaos.Application;

internal sealed record Deposit(Guid Transfer, long Amount);

/// <param name="Balance">The account's balance.</param>
/// <param name="Applied">The transfers that have changed it.</param>
/// <param name="IsHeld">Whether a transfer is in doubt.</param>
internal sealed record Statement(long Balance, Guid[] Applied, bool IsHeld = false);

/// <summary>Sharded accounts with their journal in PostgreSQL, and the callers that move money between them.</summary>
internal sealed class Bank(ActorSystem system)
{
    public const int Accounts = 100;
    public const long Initial = 1000;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private readonly IActorRef _region = ActorRegistry.For(system).Get<Account>();
    private Task _background = Task.CompletedTask;
    private volatile bool _isClosed;

    public static void AddTo(AkkaConfigurationBuilder akka)
    {
        var database = $"provider-name = PostgreSQL, connection-string = \"Host={Environment.CurrentDirectory};Username=postgres\"";
        akka.AddHocon($$"""
            akka.consensus.transactions.snapshot-interval = 100
            akka.persistence {
              journal { plugin = "akka.persistence.journal.sql", sql { {{database}}, replay-filter.mode = off } }
              snapshot-store { plugin = "akka.persistence.snapshot-store.sql", sql { {{database}} } }
            }
            """, HoconAddMode.Prepend)
            .AddHocon(Persistence.Sql.SqlPersistence.DefaultConfiguration, HoconAddMode.Append)
            .WithShardRegion<Account>("account", id => Props.Create<Account>(id), HashCodeMessageExtractor.Create(20, _ => null),
                new ShardOptions { StateStoreMode = StateStoreMode.DData });
    }

    /// <summary>Transfers by both protocols, and passivates some accounts in the middle of it.</summary>
    public void Open() => _background = Task.WhenAll(new[] { CommitProtocol.TwoPhase, CommitProtocol.PaxosCommit }.Select(async protocol =>
    {
        for (; !_isClosed; await Task.Delay(500))
        {
            if (Cluster.Cluster.Get(system).SelfMember.Status == Cluster.MemberStatus.Up)
                await TransferAsync(protocol, Accounts, Random.Shared.Next(10) == 0 ? Account.PassivatingAmount : 1);
        }
    }));

    /// <summary>Stops the transfers, waits for their outcomes, and then reads all accounts.</summary>
    public async Task AuditAsync()
    {
        _isClosed = true;
        await _background;
        var asked = Enumerable.Range(0, Accounts).Select(id => _region.Ask<Statement>(new ShardingEnvelope($"{id}", "audit"), Patience));
        new Audited(await Task.WhenAll(asked)).Write();
    }

    public Task LoadAsync(CommitProtocol protocol, int callers, int accounts, double until) =>
        Task.WhenAll(Enumerable.Range(0, callers).Select(async _ =>
        {
            while (Record.Now < until)
                await TransferAsync(protocol, accounts, amount: 1);
        }));

    private async Task TransferAsync(CommitProtocol protocol, int accounts, long amount)
    {
        var (id, from, begunAt) = (Guid.NewGuid(), Random.Shared.Next(accounts), Record.Now);
        var transactions = AtomicCommit.Get(system);
        var transfer = transactions.Begin(new TransactionOptions { Protocol = protocol, Id = $"{id}" });
        transfer.EnlistEntity(_region, $"{from}", new Deposit(id, -amount));
        transfer.EnlistEntity(_region, $"{(from + Random.Shared.Next(1, accounts)) % accounts}", new Deposit(id, amount));
        try
        {
            var outcome = await transfer.CommitAsync(Patience);
            while (outcome is InDoubt inDoubt)
                outcome = await transactions.ResolveAsync(inDoubt, Patience);
            new Transferred(id, outcome.GetType().Name, begunAt).Write();
        }
        catch (ConsensusUnavailableException)
        {
            new Transferred(id, nameof(Aborted), begunAt).Write();
        }
    }

    private sealed class Account(string number) : TransactionalActor<Statement>(new Statement(Initial, []))
    {
        /// <summary>Its recipient stops between its vote and the decision.</summary>
        public const long PassivatingAmount = 7;

        public override string PersistenceId => $"account-{number}";

        protected override IEnumerable<string> KeysOf(object operation) => [number];

        protected override Vote Check(Statement state, object operation, out string? reason)
        {
            var amount = ((Deposit)operation).Amount;
            if (amount == PassivatingAmount)
                Context.Parent.Tell(new Passivate(PoisonPill.Instance));
            reason = state.Balance + amount < 0 ? "The balance is too low." : null;
            return reason is null ? Vote.Yes : Vote.No;
        }

        protected override Statement Apply(Statement state, object operation) =>
            new(state.Balance + ((Deposit)operation).Amount, [.. state.Applied, ((Deposit)operation).Transfer]);

        protected override void OnMessage(object message) => Sender.Tell(State with { IsHeld = HolderOf(number) is not null });
    }
}

using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.TestKit;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Akka.Persistence;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Shop;
using Xunit;
using AtomicCommit = Akka.Consensus.Transactions.AtomicCommit;

namespace Akka.Consensus.MultiNode.Tests.Sample;

/// <summary>The shop's answers to faults, on its own set-up with one voter in this process.</summary>
[Trait("Tier", "gate")]
public sealed class FailingOrdersSpec : IAsyncLifetime
{
    private readonly string _file = Path.GetTempFileName();
    private ConsensusTestCluster _cluster = null!;

    private ActorSystem System => _cluster[_cluster.Roles[0]].System;

    private IRequiredActor<Ledger> Ledgers => _cluster[_cluster.Roles[0]].Services.GetRequiredService<IRequiredActor<Ledger>>();

    public async Task InitializeAsync()
    {
        var database = $"Data Source={_file};Pooling=false";
        var stock = await Stock.OpenAsync(database);
        _cluster = await ConsensusTestCluster.StartAsync(new()
        {
            Voters = 1,
            ConfigureAkka = (_, akka) => akka.WithSqliteJournal(database).WithShop()
                .AddHocon("akka.consensus.transactions.max-id-memory = 1KiB", HoconAddMode.Prepend),
            ConfigureServices = (_, services) => services.AddShop(stock),
        });
        await Ledgers.GetAsync();
    }

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        File.Delete(_file);
    }

    [Fact(DisplayName = "The shop should answer 500 for a broken wallet, 504 behind a stuck order, and 503 at a limit, and lose nothing")]
    public async Task Faults_should_get_their_status()
    {
        await System.ActorOf(Props.Create<ForeignSnapshot>("ledger-wallet-eve")).Ask<SaveSnapshotSuccess>("save", Patience);
        Assert.Equal(200, (await CallAsync("a", Patience, (orders, http) => orders.DeliverAsync(new Goods("apple", 1), http))).Status);
        var broken = await CallAsync("a", Patience, (orders, http) => orders.PlaceAsync("eve", new Goods("apple", 1), http));
        Assert.Equal(500, broken.Status);
        Assert.Contains("RestoreFormerSnapshot", broken.Body, StringComparison.Ordinal);

        var slow = new TaskCompletionSource<Vote>();
        var stuck = AtomicCommit.Get(System).Begin();
        stuck.EnlistEntity(Ledgers.ActorRef, "wallet-ada", new Change("coins", 100));
        stuck.Enlist(System.ActorOf(Props.Create(() => new Undecided(slow.Task))), "any");
        var outcome = stuck.ExecuteAsync(Patience);
        await UntilAsync(async () => await VotesOfAsync("ledger-wallet-ada") > 0);
        Assert.Equal(504, (await DepositAsync("ada", "b", TimeSpan.FromMilliseconds(200))).Status);
        slow.SetResult(Vote.Yes);
        Assert.IsType<Committed>(await outcome);
        Assert.Equal((200, "{ coins = 101 }"), await DepositAsync("ada", "b", Patience));

        var statuses = new List<int?>();
        for (var i = 0; i < 20; i++)
            statuses.Add((await DepositAsync("ada", $"c{i}", Patience)).Status);
        Assert.Equal([200, 503], statuses.Distinct());
        Assert.Equal((200, "{ coins = 101 }"), await DepositAsync("ada", "b", Patience));
    }

    private async Task<long> VotesOfAsync(string persistenceId)
    {
        await using var database = new Microsoft.Data.Sqlite.SqliteConnection($"Data Source={_file};Pooling=false");
        await database.OpenAsync();
        await using var count = database.CreateCommand();
        count.CommandText = "SELECT count(*) FROM journal WHERE persistence_id = $id";
        count.Parameters.AddWithValue("$id", persistenceId);
        return (long)(await count.ExecuteScalarAsync())!;
    }

    private Task<(int? Status, string? Body)> DepositAsync(string customer, string key, TimeSpan timeout) =>
        CallAsync(key, timeout, (orders, http) => orders.DepositAsync(customer, new Deposit(1), http));

    private async Task<(int? Status, string? Body)> CallAsync(string key, TimeSpan timeout, Func<Orders, HttpContext, Task<IResult>> call)
    {
        var settings = new ConfigurationBuilder().AddInMemoryCollection([new("OrderTimeout", $"{timeout}")]).Build();
        var http = new DefaultHttpContext { Request = { Headers = { ["Idempotency-Key"] = key } } };
        return await call(new Orders(System, Ledgers, settings), http) switch
        {
            ProblemHttpResult problem => (problem.StatusCode, problem.ProblemDetails.Detail),
            var done => (((IStatusCodeHttpResult)done).StatusCode, ((IValueHttpResult)done).Value?.ToString()),
        };
    }

    /// <summary>Stores a snapshot with which a ledger refuses to start.</summary>
    private sealed class ForeignSnapshot(string id) : UntypedPersistentActor
    {
        private IActorRef? _asker;

        public override string PersistenceId => id;

        protected override void OnRecover(object message)
        {
        }

        protected override void OnCommand(object message)
        {
            if (message is SaveSnapshotSuccess)
            {
                _asker!.Tell(message);
                return;
            }

            _asker = Sender;
            Persist(message, SaveSnapshot);
        }
    }

    private sealed class Undecided(Task<Vote> vote) : ParticipantActor
    {
        public override string PersistenceId => "undecided";

        protected override void Prepare(TransactionId id, object operation) => InBackground(() => vote, given => CastVote(id, given));

        protected override void Finish(TransactionId id, object operation, Decision decision) => Finished(id);

        protected override void OnMessage(object message) => Unhandled(message);
    }
}

using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Consensus.Fencing;
using Akka.Consensus.Tests.Telemetry;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Runtime;
using Akka.Hosting;
using Manual;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using Xunit;

namespace Akka.Consensus.Tests.Docs;

/// <summary>The manual's guides to transactions, on its production setup.</summary>
[Trait("Tier", "gate")]
[Collection(Postgres.PostgresSpecs.Name)]
public sealed class BankSamplesSpec(ManualCluster cluster) : IClassFixture<ManualCluster>
{
    [Fact]
    public async Task The_bank_should_transfer_once_and_read_consistently()
    {
        var first = cluster.Hosts[0].System();
        await ExecuteAsync(first, salary => salary.EnlistEntity(AccountsOf(first), "ada", new Samples.Deposit(50)));

        foreach (var system in cluster.Hosts.Select(host => host.System()))
        {
            Assert.Equal("ada has 10 left", await Samples.TransferAsync(system, "first", default));
            Assert.Equal("refused: account ada has only 10", await Samples.TransferAsync(system, "second", default));
            Assert.Equal(50, await Samples.AuditAsync(system, AccountsOf(system), default));
            Assert.Empty(ParticipantProblems.Of(system).Degrading);
        }

        var found = await AtomicCommit.Get(first).FindOutcomeAsync("first", AccountsOf(first), "bob", Patience);
        Assert.Equal(40, Assert.IsType<Committed>(found).ResultOf<Samples.Balance>("bob").Amount);
        Assert.Null(await AtomicCommit.Get(first).FindOutcomeAsync("third", AccountsOf(first), "bob", Patience));
        await UntilAsync(() => cluster.Execute("SELECT count(*) FROM snapshot") is > 0L);
        await CollectFeesAsync(first);
    }

    [Fact(DisplayName = "Customers who want the best seat at the same time should get one each, pay once, and see it in a repeat")]
    public async Task Reservations_should_not_collide()
    {
        string[] customers = ["cy", "di", "ed"];
        await Task.WhenAll(customers.Select(FundAsync));

        var seats = await Task.WhenAll(customers.Select((customer, node) => ReserveAsync(node, "opera", customer, TimeSpan.FromHours(1))));
        var repeats = await Task.WhenAll(customers.Select(customer => ReserveAsync(0, "opera", customer, TimeSpan.FromHours(1))));

        Assert.Equal([1, 2, 3], seats.Order());
        Assert.Equal(seats, repeats);
        await Task.WhenAll(customers.Select(customer => UntilBalanceAsync(customer, 80)));
    }

    [Fact(DisplayName = "A reservation that is not confirmed should be refunded, also by a show that has restarted")]
    public async Task A_reservation_should_expire()
    {
        await Task.WhenAll(FundAsync("flo"), FundAsync("gus"));
        await ReserveAsync(0, "ballet", "flo", TimeSpan.Zero);
        await UntilBalanceAsync("flo", 100);
        var shows = ActorRegistry.For(cluster.Hosts[0].System()).Get<Samples.Show>();

        await ReserveAsync(1, "ballet", "gus", TimeSpan.FromSeconds(3));
        var show = (await shows.Ask<ActorIdentity>(new ShardingEnvelope("ballet", new Identify(1)), Patience)).Subject!;
        cluster.Hosts.Select(host => (ExtendedActorSystem)host.System()).Single(system => !show.Path.Address.HasGlobalScope
                ? system == cluster.Hosts[0].System()
                : system.Provider.DefaultAddress == show.Path.Address)
            .Provider.ResolveActorRef(show.Path.ToStringWithoutAddress()).Tell(Kill.Instance);

        await UntilBalanceAsync("gus", 100);
    }

    [Fact(DisplayName = "EF Core should return one invoice's number to each replica, and should not write under a stale token")]
    public async Task EF_Core_should_take_part_and_be_fenced()
    {
        await FundAsync("hal");
        var numbers = new List<int?>();
        foreach (var services in cluster.Hosts.Select(host => host.Services))
            numbers.Add(await Samples.BillAsync(Get<IAtomicCommit>(services), Get<ActorRegistry>(services), "bill", "hal"));
        var number = Assert.NotNull(Assert.Single(numbers.Distinct()));
        await UntilAsync(() => number.Equals(cluster.Execute("""SELECT "Id" FROM "Invoices" WHERE "Customer" = 'hal'""")));
        await UntilBalanceAsync("hal", 90);

        var (guard, closing) = (new SqlFencingGuard(), ReplicatedLocks.Get(cluster.Hosts[0].System()).Get("closing"));
        await using (var connection = await cluster.ConnectAsync())
            await guard.CreateTableAsync(connection);
        await using var scope = cluster.Hosts[0].Services.CreateAsyncScope();
        await using var held = await closing.AcquireAsync(Patience);
        await Samples.CloseInvoicesAsync(Get<Samples.ShopDb>(scope.ServiceProvider), guard, held);
        cluster.Execute("UPDATE fencing_tokens SET token = token + 1");

        Assert.Equal(0L, cluster.Execute("""SELECT count(*) FROM "Invoices" WHERE NOT "IsClosed" """));
        await Assert.ThrowsAsync<StaleTokenException>(
            () => Samples.CloseInvoicesAsync(Get<Samples.ShopDb>(scope.ServiceProvider), guard, held));
    }

    [Fact(DisplayName = "An actor should apply an operation's former type and its new one")]
    public async Task Both_types_of_an_operation_should_be_applied()
    {
        var system = cluster.Hosts[0].System();
        var jar = system.ActorOf(Props.Create<Samples.TipJar>());

        await ExecuteAsync(system, tip => tip.Enlist(jar, new Samples.Tip(2)));
        var latest = await ExecuteAsync(system, tip => tip.Enlist(jar, new Samples.TipInCents(5)));

        Assert.Equal(205, latest.ResultOf<long>(0));
    }

    [Fact(DisplayName = "The trace of a blocked request should name its blocker, whose trace should have the slow SQL of another node")]
    public async Task A_trace_should_explain_a_wait()
    {
        await FundAsync("ivy");
        using var traces = new Traces();
        await using var connection = await cluster.ConnectAsync();
        await using var obstruction = await connection.BeginTransactionAsync();
        await using (var command = new NpgsqlCommand("""LOCK TABLE "Invoices" """, connection))
            await command.ExecuteNonQueryAsync();

        // The participant runs on one node, so at least one of these callers is on another.
        var (slow, first) = traces.Run(() => BillAsync(node: 1, "order-17"));
        await UntilAsync(() => traces.Ended(slow, "prepare").Any(span => Equals(span.GetTagItem("transaction.vote"), "yes")));
        var (blocked, second) = traces.Run(() => BillAsync(node: 2, "order-18"));
        await UntilAsync(() => traces.HasStarted(blocked, "wait"));
        await obstruction.CommitAsync();
        Assert.All(await Task.WhenAll(first, second), number => Assert.NotNull(number));

        var wait = traces.Ended(blocked, "wait").First();
        Assert.Equal(["entity:account/ivy", "order-17", "ivy"], Traces.Tags(wait, "participant", "blocker", "key"));
        Assert.Equal(slow, Assert.Single(wait.Links).Context.TraceId);
        foreach (var (trace, id) in new[] { (slow, "order-17"), (blocked, "order-18") })
        {
            await UntilAsync(() => traces.Ended(trace, "finish").Count(span => Traces.Tags(span, "decision") is ["commit"]) == 2);
            var call = Assert.Single(traces.Ended(trace), span => span.OperationName == "akka.consensus.transaction");
            Assert.Equal([id, "committed", traces.Ended(trace, "attempt").Count()], Traces.Tags(call, "id", "outcome", "attempts"));
            var insert = traces.Ended(trace)
                .Last(span => $"{span.GetTagItem("db.query.text")}".StartsWith("INSERT", StringComparison.Ordinal));
            Assert.Equal(["akka.consensus.transaction.prepare", "akka.consensus.transaction.attempt", call.OperationName],
                traces.AncestorsOf(insert).Select(span => span.OperationName));
        }

        Task<int?> BillAsync(int node, string id) => Samples.BillAsync(Get<IAtomicCommit>(cluster.Hosts[node].Services),
            Get<ActorRegistry>(cluster.Hosts[node].Services), id, "ivy");
    }

    private static T Get<T>(IServiceProvider services)
        where T : notnull => services.GetRequiredService<T>();

    private Task<Committed> FundAsync(string customer) => ExecuteAsync(cluster.Hosts[0].System(),
        salary => salary.EnlistEntity(AccountsOf(cluster.Hosts[0].System()), customer, new Samples.Deposit(100)));

    // A caller can learn of a commit before each participant has applied it.
    private Task UntilBalanceAsync(string customer, long expected)
    {
        var (accounts, query, balance) = (AccountsOf(cluster.Hosts[0].System()), new ShardingEnvelope(customer, "balance"), 0L);
        return UntilAsync(async () => (balance = await accounts.Ask<long>(query, Patience)) == expected, () => $"{customer} has {balance}");
    }

    private async Task<int> ReserveAsync(int node, string show, string customer, TimeSpan duration)
    {
        var bookings = Get<Samples.Bookings>(cluster.Hosts[node].Services);
        var outcome = await bookings.ReserveAsync($"{show}/{customer}", show, customer, duration);
        return Assert.IsType<Committed>(outcome).ResultOf<Samples.Reserve>(0).Seat;
    }

    private static IActorRef AccountsOf(ActorSystem system) => ActorRegistry.For(system).Get<Samples.Account>();

    private static async Task<Committed> ExecuteAsync(ActorSystem system, Action<IAtomicTransaction> enlist)
    {
        var transaction = AtomicCommit.Get(system).Begin();
        enlist(transaction);
        return Assert.IsType<Committed>(await transaction.ExecuteAsync(Patience));
    }

    // Two accounts pay at the same time, and each audit among their payments must see all the money.
    private static async Task CollectFeesAsync(ActorSystem system)
    {
        var (accounts, revenue) = (AccountsOf(system), system.ActorOf(Props.Create<Samples.Revenue>()));
        await Task.WhenAll(Enumerable.Range(0, 20).Select(async order =>
        {
            await ExecuteAsync(system, payment =>
            {
                payment.EnlistEntity(accounts, order % 2 == 0 ? "ada" : "bob", new Samples.Deposit(-1));
                payment.Enlist(revenue, new Samples.Fee((uint)order, 1));
            });
            var read = await ExecuteAsync(system, audit =>
            {
                audit.EnlistEntity(accounts, "ada", new Samples.GetBalance());
                audit.EnlistEntity(accounts, "bob", new Samples.GetBalance());
                audit.Enlist(revenue, new Samples.GetBalance());
            });
            Assert.Equal(50, Enumerable.Range(0, 3).Sum(index => read.ResultOf<Samples.Balance>(index).Amount));
        }));
        Assert.Equal(30, await Samples.AuditAsync(system, accounts, default));
    }
}

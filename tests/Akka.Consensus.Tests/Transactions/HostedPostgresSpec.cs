using System.Collections.Concurrent;
using System.Data.Common;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Consensus.Hosting;
using Akka.Consensus.Tests.Clustering;
using Akka.Consensus.Tests.Postgres;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Postgres;
using Akka.Consensus.Transactions.Runtime;
using Akka.Hosting;
using Manual;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Npgsql;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary><c>WithPostgresParticipant</c>, and the plain actor in its place, on replicas that share a journal.</summary>
[Trait("Tier", "gate")]
[Collection(PostgresSpecs.Name)]
public sealed class HostedPostgresSpec : ClusteredHosts, IDisposable
{
    private readonly PostgresServer _server;
    private readonly string _database;
    private readonly NpgsqlDataSource _source;

    public HostedPostgresSpec(PostgresServer server)
    {
        (_server, _database) = (server, server.CreateDatabase());
        _source = NpgsqlDataSource.Create(server.ConnectionTo(_database));

        // A sequence would skip the number of an attempt that was rolled back.
        server.Execute(_database, """
            CREATE TABLE customers (name TEXT PRIMARY KEY); INSERT INTO customers VALUES ('ada');
            CREATE TABLE counter (n BIGINT); INSERT INTO counter VALUES (0);
            CREATE FUNCTION next_number() RETURNS BIGINT AS 'UPDATE counter SET n = n + 1 RETURNING n' LANGUAGE SQL;
            CREATE TABLE invoices (number BIGINT PRIMARY KEY DEFAULT next_number(), customer TEXT NOT NULL)
            """);
    }

    public void Dispose() => _source.Dispose();

    [Fact]
    public async Task Each_replica_should_reach_one_participant_which_moves_with_its_results()
    {
        var voter = await StartShopAsync(akka => akka.WithPostgresParticipant<Invoices>("invoices", role: "sql"), "web");
        var (first, second) = (await StartShopAsync(Add, "sql"), await StartShopAsync(Add, "sql"));
        IHost[] hosts = [voter, first, second];
        await UntilUpAsync(hosts);

        foreach (var (index, host) in hosts.Index())
            Assert.Equal(index + 1, NumberIn(await SellAsync(host, $"sale-{index}")));
        foreach (var host in hosts)
            Assert.Equal(1, NumberIn(await SellAsync(host, "sale-0")));
        Assert.Equal(new Aborted("bob is not a customer"), await SellAsync(voter, "unknown", "bob"));
        Assert.Empty(ParticipantProblems.Of(first.System()).Degrading);

        await first.StopAsync();

        var byName = AtomicCommit.Get(voter.System()).Begin(new() { Id = "sale-1" });
        byName.EnlistSingleton("invoices", new WriteInvoice("ada"));
        Assert.Equal(2, NumberIn(await byName.ExecuteAsync(Patience)));
        Assert.Equal(4, NumberIn(await SellAsync(second, "after the move")));
        await UntilInvoicesAsync(4);
        Assert.Empty(ParticipantProblems.Of(second.System()).Degrading);

        void Add(AkkaConfigurationBuilder akka) => akka.WithPostgresParticipant<Invoices>("invoices", _source, role: "sql");
    }

    [Fact]
    public async Task It_should_replace_a_singleton_of_the_props_and_not_report_a_late_former_instance()
    {
        await StartShopAsync();
        var old = await StartShopAsync(akka =>
            akka.WithSingleton<Invoices>("invoices", PropsOf("invoices"), new ClusterSingletonOptions { Role = "sql" }), "sql");
        Assert.IsType<Committed>(await SellAsync(old, "first"));
        var host = await StartShopAsync(akka => akka.WithPostgresParticipant<Invoices>("invoices", _source, role: "sql"), "sql");
        Assert.IsType<Committed>(await SellAsync(host, "second"));

        await old.StopAsync();
        Assert.IsType<Committed>(await SellAsync(host, "first"));
        Assert.Equal(3, NumberIn(await SellAsync(host, "third")));
        await new PreparedTransactions(_source, _source, "invoices").BeginIncarnationAsync(CancellationToken.None);

        Assert.Equal(4, NumberIn(await SellAsync(host, "fourth")));
        Assert.Empty(ParticipantProblems.Of(host.System()).Degrading);
    }

    [Fact]
    public async Task Plain_actors_with_one_persistence_id_should_be_reported_and_the_singleton_should_take_over_their_journal()
    {
        var (first, second) = (await StartShopAsync(), await StartShopAsync());
        await UntilUpAsync(first, second);
        foreach (var sale in new[] { "before the restart", "after the restart" })
        {
            var restarted = await StartPlainAsync(first, "restarted", sale);
            await UntilAsync(() => ActiveTransactions.Get(first.System()).List().Count == 0);
            await StopAsync(restarted);
        }

        // Seconds after a commit, an actor writes one more row. With a rival in its journal, it would then restart and take the database
        // back before it could notice the rival. So this one only refuses a sale.
        var earlier = await StartPlainAsync(first, "orders");
        Assert.Equal(new Aborted("bob is not a customer"), await SellAsync(first, "first", "bob"));
        Assert.Empty(ParticipantProblems.Of(first.System()).Degrading);
        var later = await StartPlainAsync(second, "orders", "second");

        Assert.IsType<Committed>(await SellAsync(first, "third"));

        var health = (await first.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries[SessionHealthCheck.Name];
        Assert.Equal(HealthStatus.Degraded, health.Status);
        Assert.Contains("WithPostgresParticipant", health.Description, StringComparison.Ordinal);

        await UntilInvoicesAsync(4);
        await UntilAsync(() => ActiveTransactions.Get(first.System()).List().Count == 0);
        await Task.WhenAll(StopAsync(earlier), StopAsync(later));
        var moved = await StartShopAsync(
            akka => akka.WithPostgresParticipant<Invoices>("sales", _source, role: "sql", persistenceId: "orders"), "sql");
        Assert.Equal(5, NumberIn(await SellAsync(moved, "fourth")));
        var repeat = await Assert.ThrowsAsync<TransactionIdReusedException>(() => SellAsync(moved, "third"));
        Assert.IsType<Committed>(repeat.FirstOutcome);
        Assert.DoesNotContain("by its address", repeat.Message, StringComparison.Ordinal);
        Assert.Empty(ParticipantProblems.Of(moved.System()).Degrading);
    }

    [Fact]
    public async Task A_repeat_with_the_plain_actor_of_another_replica_should_name_that_cause()
    {
        var first = await StartShopAsync(akka => akka.WithSingleton<Runner>("revenue", Props.Create<Samples.Revenue>()));
        var second = await StartShopAsync(akka => akka.WithSingleton<Runner>("revenue", Props.Create<Samples.Revenue>()));
        await UntilUpAsync(first, second);
        await StartPlainAsync(first, "orders-1", "first");
        await StartPlainAsync(second, "orders-2", "second");
        Assert.IsType<Committed>(await PayAsync(first));

        var repeat = await Assert.ThrowsAsync<TransactionIdReusedException>(() => PayAsync(second));

        Assert.Contains("/user/invoices is enlisted by its address", repeat.Message, StringComparison.Ordinal);

        static Task<TransactionOutcome> PayAsync(IHost host)
        {
            var payment = AtomicCommit.Get(host.System()).Begin(new() { Id = "payment" });
            payment.EnlistSingleton("revenue", new Samples.Fee(1, 1));
            payment.Enlist(Find<Invoices>(host), new WriteInvoice("ada"));
            return payment.ExecuteAsync(Patience);
        }
    }

    [Fact]
    public async Task In_development_each_operation_should_get_a_scope_and_only_a_yes_should_leave_a_change()
    {
        var disposed = new ConcurrentQueue<object>();
        using var host = TestHost.Create(
            akka => akka.WithConsensusForDevelopment().WithJsonSerializer<Samples.IShopData>(7002).WithHardenedSerialization()
                .AddHocon("akka.consensus.transactions { retry-interval = 2s, suspicion-timeout = 8s }", HoconAddMode.Prepend)
                .WithPostgresParticipant<Scripted>("invoices"),
            services => services.AddSingleton<DbDataSource>(_source).AddSingleton(disposed).AddScoped<Scoped>());
        await host.StartAsync();

        var guarded = Assert.IsType<Aborted>(await RunAsync("guard"));
        Assert.Equal((AbortKind.PreconditionFailed, new InvoiceNumber(7)), (guarded.Kind, guarded.Value));
        foreach (var (script, reason) in new[]
        {
            ("bad result", "no serializer"), ("bad refusal", "no serializer"), ("null", "has returned null"), ("wrapped", "P0001"),
        })
        {
            var failed = Assert.IsType<Aborted>(await RunAsync(script));
            Assert.Equal(AbortKind.Failed, failed.Kind);
            Assert.Contains(reason, failed.Reason, StringComparison.Ordinal);
            Assert.Equal(0L, _server.Execute(_database, "SELECT count(*) FROM pg_prepared_xacts WHERE database = current_database()"));
        }

        Assert.Equal((5, 5), (disposed.OfType<Scoped>().Distinct().Count(), disposed.OfType<Scripted>().Distinct().Count()));
        Assert.Null(Assert.IsType<Committed>(await RunAsync("deadlock")).ResultOf<InvoiceNumber>(0));
        await UntilInvoicesAsync(1);
        await host.StopAsync();

        Task<TransactionOutcome> RunAsync(string script)
        {
            var transaction = AtomicCommit.Get(host.System()).Begin(new() { Id = "one id" });
            transaction.Enlist(Find<Scripted>(host), new WriteInvoice(script));
            return transaction.ExecuteAsync(Patience);
        }
    }

    [Theory]
    [InlineData(true, "has no database")]
    [InlineData(false, "not a member of a cluster")]
    public async Task An_incomplete_setup_should_fail_the_start(bool hasCluster, string expected)
    {
        using var host = TestHost.Create(akka =>
            (hasCluster ? akka.WithConsensusForDevelopment() : akka).WithPostgresParticipant<Invoices>("invoices"));

        var refusal = await Assert.ThrowsAsync<ConsensusConfigurationException>(() => host.StartAsync());

        Assert.Contains(expected, refusal.Message, StringComparison.Ordinal);
    }

    private static long NumberIn(TransactionOutcome outcome) => Assert.IsType<Committed>(outcome).ResultOf<InvoiceNumber>(0).Value;

    private static Task<bool> StopAsync(IActorRef actor) => actor.GracefulStop(Patience);

    private static Task<TransactionOutcome> SellAsync(IHost host, string id, string customer = "ada")
    {
        var sale = AtomicCommit.Get(host.System()).Begin(new() { Id = id });
        sale.Enlist(Find<Invoices>(host), new WriteInvoice(customer));
        return sale.ExecuteAsync(Patience);
    }

    private Task UntilInvoicesAsync(long count) =>
        UntilAsync(() => count.Equals(_server.Execute(_database, "SELECT count(*) FROM invoices")));

    private Props PropsOf(string persistenceId) => PostgresParticipant.Props(persistenceId, _source, async (transaction, operation, stop) =>
        (await new Invoices().ExecuteAsync(transaction, operation, stop)).Refusal?.Reason);

    private async Task<IActorRef> StartPlainAsync(IHost host, string persistenceId, string? sale = null)
    {
        // A watcher can learn of an actor's end before its parent has freed the name.
        await UntilAsync(() => ((ExtendedActorSystem)host.System()).Guardian.GetChild(["invoices"]).IsNobody());
        var actor = host.System().ActorOf(PropsOf(persistenceId), "invoices");
        ActorRegistry.For(host.System()).Register<Invoices>(actor, overwrite: true);
        if (sale is not null)
            Assert.IsType<Committed>(await SellAsync(host, sale));
        return actor;
    }

    private Task<IHost> StartShopAsync(Action<AkkaConfigurationBuilder>? configure = null, string role = "any") => StartAsync(akka =>
    {
        akka.AddHocon(Persistence.Sql.SqlPersistence.DefaultConfiguration, HoconAddMode.Append).WithHardenedSerialization()
            .WithJsonSerializer<Samples.IBankData>(7001).WithJsonSerializer<Samples.IShopData>(7002);
        configure?.Invoke(akka);
    }, $$"""
        akka.persistence.journal.plugin = akka.persistence.journal.sql
        akka.persistence.journal.sql {
          provider-name = PostgreSQL, connection-string = "{{_server.ConnectionTo(_database)}}", replay-filter.mode = off
        }
        """, role);

    public sealed class Scoped(ConcurrentQueue<object> disposed) : IDisposable
    {
        public ConcurrentQueue<object> Disposed => disposed;

        public void Dispose() => disposed.Enqueue(this);
    }

    /// <summary>Writes an invoice, and then does what the customer's name says.</summary>
    public sealed class Scripted(Scoped scoped) : IPostgresHandler, IDisposable
    {
        public async Task<PostgresVote> ExecuteAsync(DbTransaction transaction, object operation, CancellationToken cancellationToken)
        {
            await new Invoices().ExecuteAsync(transaction, new WriteInvoice("ada"), cancellationToken);
            return ((WriteInvoice)operation).Customer switch
            {
                "guard" => PostgresVote.No(new ParticipantRefusal("stale") { Value = new InvoiceNumber(7), IsFinal = false }),
                "bad result" => PostgresVote.Yes(new Version(1, 0)),
                "bad refusal" => PostgresVote.No(new ParticipantRefusal("no") { Value = new Version(1, 0) }),
                "null" => null!,
                "wrapped" => throw Wrapped("P0001"),
                "deadlock" when !scoped.Disposed.Contains("deadlock") => throw Deadlock(),
                _ => PostgresVote.Yes(),
            };
        }

        public void Dispose() => scoped.Disposed.Enqueue(this);

        // EF Core wraps the database's exception in this way.
        private static InvalidOperationException Wrapped(string state) =>
            new("See the inner exception.", new PostgresException("failed", "ERROR", "ERROR", state));

        private InvalidOperationException Deadlock()
        {
            scoped.Disposed.Enqueue("deadlock");
            return Wrapped("40P01");
        }
    }
}

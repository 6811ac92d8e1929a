using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Hosting;
using Akka.Consensus.Tests.Postgres;
using Akka.Consensus.Transactions;
using Akka.Event;
using Akka.Hosting;
using Akka.Persistence.Query;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Query;
using Manual;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>A projection in a process that has only the journal and the application's serializer.</summary>
[Trait("Tier", "gate")]
[Collection(PostgresSpecs.Name)]
public sealed class ProjectionHostSpec(PostgresServer server)
{
    private readonly string _database = server.CreateDatabase();

    [Fact]
    public async Task It_should_read_operations_with_the_ids_of_their_callers_and_start_no_node()
    {
        var written = await WriteAsync();

        foreach (var isConfigured in new[] { false, true })
        {
            using var host = Create(akka => isConfigured ? akka.AddHocon(Consensus.DefaultConfig(), HoconAddMode.Append) : akka);
            await host.StartAsync();
            if (isConfigured)
                StartReadJournal(host);
            List<CommittedOperation> seen = [];

            await AccountProjection.RunAsync(host.System(), Offset.NoOffset(), (_, committed, _) =>
            {
                seen.Add(committed);
                return Task.CompletedTask;
            }).WaitAsync(Patience);

            Assert.Equal(written, seen);
            Assert.False(host.System().HasExtension<Consensus>());
            await host.StopAsync();
        }
    }

    [Fact]
    public async Task A_read_journal_that_was_started_first_should_cause_a_warning_with_the_remedy()
    {
        using var host = Create(akka => akka.AddHocon("akka.loglevel = WARNING", HoconAddMode.Prepend));
        await host.StartAsync();
        var system = host.System();
        var log = new RecordedLog(system);
        StartReadJournal(host);

        _ = new CommittedOperations(system);

        await log.FirstAsync<Warning>("before the read journal");
        await host.StopAsync();
    }

    private static void StartReadJournal(IHost host) =>
        PersistenceQuery.Get(host.System()).ReadJournalFor<SqlReadJournal>(SqlReadJournal.Identifier);

    private async Task<List<CommittedOperation>> WriteAsync()
    {
        using var host = Create(akka => akka.WithConsensusForDevelopment());
        await host.StartAsync();
        var (account, deposit) = (host.System().ActorOf(Props.Create<Tagged>()), new Samples.Deposit(1));
        await account.Ask<Done>(deposit, Patience);
        List<CommittedOperation> written = [new(deposit)];
        foreach (var id in new[] { "order-17", null, new string('x', 128) })
        {
            var transaction = AtomicCommit.Get(host.System()).Begin(new() { Id = id });
            transaction.Enlist(account, deposit);
            Assert.IsType<Committed>(await transaction.ExecuteAsync(Patience));
            written.Add(new(deposit) { TransactionId = transaction.Id });
        }

        await UntilAsync(async () => await account.Ask<long>("balance", Patience) == written.Count);
        await host.StopAsync();
        return written;
    }

    private IHost Create(Func<AkkaConfigurationBuilder, AkkaConfigurationBuilder> configure) => TestHost.Create(akka => configure(akka
        .AddHocon($$"""
            akka.persistence.journal.plugin = akka.persistence.journal.sql
            akka.persistence.journal.sql { provider-name = PostgreSQL, connection-string = "{{server.ConnectionTo(_database)}}" }
            akka.persistence.query.journal.sql { provider-name = PostgreSQL, connection-string = "{{server.ConnectionTo(_database)}}" }
            """, HoconAddMode.Prepend)
        .AddHocon(SqlPersistence.DefaultConfiguration, HoconAddMode.Append)
        .WithJsonSerializer<Samples.IBankData>(7001)));

    private sealed class Tagged() : TransactionalActor<long>(initial: 0)
    {
        public override string PersistenceId => "tagged";

        protected override IReadOnlyCollection<string> EventTags => ["account"];

        protected override IEnumerable<string> KeysOf(object operation) => ["balance"];

        protected override Vote Check(long state, object operation, out string? reason)
        {
            reason = null;
            return Vote.Yes;
        }

        protected override long Apply(long state, object operation) => state + ((Samples.Deposit)operation).Amount;

        protected override void OnMessage(object message)
        {
            var sender = Sender;
            if (message is Samples.Deposit)
                TryChange(message, () => sender.Tell(Done.Instance), out _);
            else
                sender.Tell(State);
        }
    }
}

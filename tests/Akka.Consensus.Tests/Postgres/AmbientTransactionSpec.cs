using System.Transactions;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Journal;
using Akka.Consensus.Tests.Seats;
using Xunit;

namespace Akka.Consensus.Tests.Postgres;

/// <summary>A voter that is started inside a <see cref="TransactionScope"/>, as the host of an integration test may be.</summary>
[Collection(PostgresVoters.Name)]
[Trait("Tier", "gate")]
public sealed class AmbientTransactionSpec(PostgresServer server) : TestBed
{
    private readonly string _database = server.CreateDatabase();

    [Fact]
    public async Task A_first_start_should_work_and_its_decisions_should_outlast_the_rollback()
    {
        var first = await Task.Factory.StartNew(() =>
        {
            using var scope = new TransactionScope(TransactionScopeOption.Required, 2 * Patience, TransactionScopeAsyncFlowOption.Enabled);
            var system = Start();
            Decide(system, "first").GetAwaiter().GetResult();
            return system;
        }, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        var journal = JournalExtension.Get(first);
        await first.Terminate();
        await journal.Closed.WaitAsync(Patience);

        Assert.Equal("first", await Decide(await Task.Run(Start), "second"));
    }

    private static Task<string> Decide(ActorSystem system, string value) =>
        ConsensusRegister.Get(system).DecideAsync("key", value).WaitAsync(Patience);

    private ActorSystem Start()
    {
        var connection = server.ConnectionTo(_database);
        Config config = BaseConfig($"{Silent}{AbruptEnd}akka.consensus {{ in-database = on, data-dir = {Quoted(Folder)} }}");
        var system = StartSystem("shop", Consensus.Identify(config.WithFallback(SqlPlugins.For("PostgreSQL", connection))));
        Consensus.Get(system);
        Cluster.Cluster.Get(system).Join(Cluster.Cluster.Get(system).SelfAddress);
        return system;
    }
}

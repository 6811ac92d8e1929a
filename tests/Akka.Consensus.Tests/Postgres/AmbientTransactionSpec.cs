using System.Transactions;
using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Journal;
using Akka.Consensus.Tests.Journal;
using Xunit;

namespace Akka.Consensus.Tests.Postgres;

/// <summary>A voter that is started inside a <see cref="TransactionScope"/>, as the host of an integration test may be.</summary>
[Collection(PostgresVoters.Name)]
[Trait("Tier", "gate")]
public sealed class AmbientTransactionSpec(PostgresServer server) : TestBed
{
    private readonly string _database = server.CreateDatabase();

    [Theory]
    [InlineData("in-database = on")]
    [InlineData("node-id = a, members = [a], journal.store = plugin")]
    [InlineData("node-id = a, members = [a], journal.store = postgresql")]
    public async Task A_first_start_should_work_and_its_decisions_should_outlast_the_rollback(string setup)
    {
        var first = await Task.Factory.StartNew(() =>
        {
            using var scope = new TransactionScope(TransactionScopeOption.Required, 2 * Patience, TransactionScopeAsyncFlowOption.Enabled);
            var system = Start(setup);
            Decide(system, "first").GetAwaiter().GetResult();
            return system;
        }, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        var journal = JournalExtension.Get(first);
        await first.Terminate();
        await journal.Closed.WaitAsync(Patience);

        Assert.Equal("first", await Decide(await Task.Run(() => Start(setup)), "second"));
    }

    private static Task<string> Decide(ActorSystem system, string value) =>
        ConsensusRegister.Get(system).DecideAsync("key", value).WaitAsync(Patience);

    private ActorSystem Start(string setup)
    {
        var connection = server.ConnectionTo(_database);
        var own = setup.EndsWith("postgresql", StringComparison.Ordinal) ? $"journal.connection-string = {Quoted(connection)}" : "";
        Config config = BaseConfig($"{Silent}{AbruptEnd}akka.consensus {{ {setup}, data-dir = {Quoted(Folder)}\n{own} }}");
        var system = StartSystem("shop", Consensus.Identify(config.WithFallback(PluginVoterSpec.Plugins("PostgreSQL", connection))));
        Consensus.Get(system);
        Cluster.Cluster.Get(system).Join(Cluster.Cluster.Get(system).SelfAddress);
        return system;
    }
}

using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Hosting;
using Akka.Consensus.Tests.Clustering;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Runtime;
using Akka.Hosting;
using Manual;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Sharded entities and singletons as participants.</summary>
[Trait("Tier", "gate")]
[Collection(Postgres.PostgresSpecs.Name)]
public sealed class MovableParticipantSpec(Postgres.PostgresServer server) : ClusteredHosts
{
    [Fact]
    public Task The_decision_should_follow_an_entity_and_a_singleton() => MoveAsync(CommitProtocol.TwoPhase, "");

    [Fact]
    [Trait("Tier", "long")]
    public Task The_decision_should_follow_them_with_a_group_key() => MoveAsync(CommitProtocol.PaxosCommit, "a key of the group");

    [Fact]
    public async Task Unsafe_setups_should_be_reported()
    {
        var casting = HashCodeMessageExtractor.Create(1, _ => null, message => (string)message);
        var host = await StartAsync(akka => akka
            .WithShardRegion<Samples.Account>("account", AccountOf, ByText, InDistributedData)
            .WithShardRegion<Runner>("casting", AccountOf, casting, InDistributedData));
        var (system, deposit) = (host.System(), new Samples.Deposit(1));
        await BalanceAsync(Find<Samples.Account>(host), "ada");
        var transaction = AtomicCommit.Get(system).Begin();

        Assert.Throws<ArgumentException>("participant", () => transaction.Enlist(Find<Samples.Account>(host), deposit));
        Assert.Throws<ArgumentException>("region", () => transaction.EnlistEntity(Find<Runner>(host), "ada", deposit));
        Assert.Throws<ArgumentException>("name", () => transaction.EnlistSingleton("missing", deposit));
        transaction.Enlist(await system.ActorSelection("/system/sharding/account/ada/ada").ResolveOne(Patience), deposit);

        Assert.Matches("enlisted entity:account by an actor path", Assert.IsType<Aborted>(await transaction.CommitAsync(Patience)).Reason);
        var health = (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries[SessionHealthCheck.Name];
        Assert.Equal(HealthStatus.Degraded, health.Status);
        Assert.Contains("in-memory journal", health.Description, StringComparison.Ordinal);
    }

    private static Props AccountOf(string number) => ParticipantActor.Supervised(Props.Create<Samples.Account>(number));

    private static Task<long> BalanceAsync(IActorRef region, string id) => region.Ask<long>(new ShardingEnvelope(id, "balance"), Patience);

    /// <summary>The only voter has neither a region nor a proxy.</summary>
    private async Task MoveAsync(CommitProtocol protocol, string key)
    {
        const string Id = "ada/ü 1";
        var hocon = $$"""
            akka.consensus.group-key = "{{key}}"
            akka.persistence.journal.plugin = akka.persistence.journal.sql
            akka.persistence.journal.sql {
              provider-name = PostgreSQL, connection-string = "{{server.ConnectionTo(server.CreateDatabase())}}", replay-filter.mode = off
            }
            """;
        var (voter, first) = (await StartAsync(hocon: hocon), await StartBankAsync());
        await BalanceAsync(Find<Samples.Account>(first), Id);
        var second = await StartBankAsync();
        await UntilUpAsync(voter, first, second);
        var gate = second.System().ActorOf(Props.Create<PatientGate>("moves"));
        var transaction = AtomicCommit.Get(second.System()).Begin(new() { Protocol = protocol });
        transaction.EnlistEntity(Find<Samples.Account>(second), Id, new Samples.Deposit(1));
        transaction.EnlistSingleton("fees", new Samples.Deposit(2));
        transaction.Enlist(gate, "wait");
        var committing = transaction.CommitAsync(Patience);
        await UntilAsync(() => ActiveTransactions.Get(first.System()).List().Count(t => t.State == "in doubt") == 2);

        await first.StopAsync();
        gate.Tell(Vote.Yes);

        Assert.Equal(new Committed(), await committing);
        await UntilAsync(() => ActiveTransactions.Get(voter.System()).List().Count == 0);
        Assert.Equal(1, await BalanceAsync(Find<Samples.Account>(second), Id));
        Assert.Equal(2, await Find<Runner>(second).Ask<long>("balance", Patience));

        Task<IHost> StartBankAsync() => StartAsync(akka => akka
            .AddHocon(Persistence.Sql.SqlPersistence.DefaultConfiguration, HoconAddMode.Append)
            .WithSingleton<Runner>("fees", AccountOf("fees"), new ClusterSingletonOptions { Role = "bank" })
            .WithShardRegion<Samples.Account>("bank account", AccountOf, ByText,
                new ShardOptions { StateStoreMode = StateStoreMode.DData, Role = "bank" }), hocon, role: "bank");
    }

    /// <summary>A participant aborts if another asks it for the decision before it has voted, which a slow move can cause.</summary>
    private sealed class PatientGate(string name) : Gate(name)
    {
        private protected override bool Ignores(Core.IMessage message) => message is NeedDecision;
    }
}

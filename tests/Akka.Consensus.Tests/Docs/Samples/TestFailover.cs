// Packages: Akka.Consensus.TestKit.Xunit2, Akka.Cluster.Hosting
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Consensus.Hosting;
using Akka.Consensus.TestKit;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Xunit;
using Xunit.Abstractions;

namespace Manual;

#pragma warning disable IDE0065 // The manual shows the lines above the namespace.
using static Samples;
#pragma warning restore IDE0065

[Trait("Tier", "gate")]
// sample begin
public sealed class BankFailoverSpec(ITestOutputHelper output) : ConsensusSpec(output)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    protected override TestClusterOptions Options => new()
    {
        ConfigureAkka = (_, akka) => akka.WithConsensusClustering()     // downs a crashed node, so that its shards move
            .WithShardRegion<Account>("account", number => Props.Create(() => new Account(number)),
                HashCodeMessageExtractor.Create(maxNumberOfShards: 50, _ => null),
                new ShardOptions { StateStoreMode = StateStoreMode.DData }),
    };

    [Fact]
    public async Task No_committed_money_is_lost_with_a_node()
    {
        await CommitAsync(Roles[0], ("ada", new Deposit(100)));
        await CommitAsync(Roles[0], ("ada", new Deposit(-40)), ("bob", new Deposit(40)));
        ActorIdentity ada = await Accounts(Roles[0]).Ask<ActorIdentity>(new ShardingEnvelope("ada", new Identify(1)), Timeout);
        RoleName host = Cluster.RoleOf(ada.Subject);
        RoleName survivor = Roles.First(role => role != host);

        await Conductor.ExitAsync(host);

        await CommitAsync(survivor, ("ada", new Deposit(-10)), ("bob", new Deposit(10)));       // waits until the accounts have moved
        Committed read = await CommitAsync(survivor, ("ada", new GetBalance()), ("bob", new GetBalance()));
        Assert.Equal(50, read.ResultOf<Balance>("ada").Amount);
        Assert.Equal(50, read.ResultOf<Balance>("bob").Amount);
    }

    private async Task<Committed> CommitAsync(RoleName node, params (string Account, object Operation)[] operations)
    {
        IAtomicTransaction transaction = AtomicCommit.Get(Cluster[node].System).Begin();
        foreach (var (account, operation) in operations)
            transaction.EnlistEntity(Accounts(node), account, operation);
        return Assert.IsType<Committed>(await transaction.ExecuteAsync(Timeout));
    }

    private IActorRef Accounts(RoleName node) => ActorRegistry.For(Cluster[node].System).Get<Account>();
}
// sample end

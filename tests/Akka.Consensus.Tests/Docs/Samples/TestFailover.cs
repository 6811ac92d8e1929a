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
        await DepositAsync(Roles[0], ("ada", 100));
        await DepositAsync(Roles[0], ("ada", -40), ("bob", 40));
        RoleName host = Cluster.RoleOf((await AskAsync<ActorIdentity>(Roles[0], "ada", new Identify(1))).Subject);
        RoleName survivor = Roles.First(role => role != host);

        await Conductor.ExitAsync(host);

        await DepositAsync(survivor, ("ada", -10), ("bob", 10));        // waits until the accounts have moved
        Assert.Equal(50, await AskAsync<long>(survivor, "ada", "balance"));
        Assert.Equal(50, await AskAsync<long>(survivor, "bob", "balance"));
    }

    private async Task DepositAsync(RoleName node, params (string Account, long Amount)[] deposits)
    {
        IAtomicTransaction transaction = AtomicCommit.Get(Cluster[node].System).Begin();
        foreach (var (account, amount) in deposits)
            transaction.EnlistEntity(Accounts(node), account, new Deposit(amount));
        Assert.IsType<Committed>(await transaction.ExecuteAsync(Timeout));
    }

    private Task<T> AskAsync<T>(RoleName node, string account, object message) =>
        Accounts(node).Ask<T>(new ShardingEnvelope(account, message), Timeout);

    private IActorRef Accounts(RoleName node) => ActorRegistry.For(Cluster[node].System).Get<Account>();
}
// sample end

// Packages: Akka.Consensus.TestKit, xunit
using Akka.Actor;
using Akka.Consensus.TestKit;
using Akka.Consensus.Transactions;
using Xunit;

namespace Manual;

#pragma warning disable IDE0065 // The manual shows the lines above the namespace.
using static Samples;
#pragma warning restore IDE0065

public sealed class AccountSample
{
    // sample begin
    [Theory]
    [InlineData(40, typeof(Committed), 40)]
    [InlineData(-40, typeof(Aborted), 0)]
    public async Task An_account_is_never_overdrawn(long amount, Type outcome, long balance)
    {
        await using var cluster = await ConsensusTestCluster.StartAsync(new() { Voters = 1 });
        ActorSystem system = cluster[cluster.Roles[0]].System;
        IActorRef ada = system.ActorOf(Props.Create(() => new Account("ada")));

        IAtomicTransaction deposit = AtomicCommit.Get(system).Begin();
        deposit.Enlist(ada, new Deposit(amount));

        Assert.IsType(outcome, await deposit.ExecuteAsync(TimeSpan.FromMinutes(1)));
        Assert.Equal(balance, await ada.Ask<long>(new GetBalance(), TimeSpan.FromMinutes(1)));
    }
    // sample end
}

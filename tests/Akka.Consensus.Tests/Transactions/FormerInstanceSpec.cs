using Akka.Actor;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>An instance of a participant still runs after another one has written to its journal.</summary>
public sealed class FormerInstanceSpec(TransactionNode node) : IClassFixture<TransactionNode>
{
    [Fact]
    public async Task A_former_instance_should_not_deny_the_commit_of_its_successor()
    {
        var successor = Start();
        Assert.IsType<Committed>(await Order(successor).ExecuteAsync(Patience));
        await UntilAsync(async () => await BalanceAsync(successor) == 40);
        await node.CrashAsync(successor);

        // Two actors cannot have one path at the same time. So this one recovers while the other's events are hidden.
        node.Execute("UPDATE journal SET persistence_id = 'hidden' WHERE persistence_id = 'bank-twice'");
        var former = Start();
        Assert.Equal(0, await BalanceAsync(former));
        node.Execute("UPDATE journal SET persistence_id = 'bank-twice' WHERE persistence_id = 'hidden'");

        Assert.Equal(40, Assert.IsType<Committed>(await Order(former).FindOutcomeAsync(Patience)).ResultOf<long>(0));
    }

    private static Task<long> BalanceAsync(IActorRef bank) => bank.Ask<long>(new GetBalance("ada"), Patience);

    private IActorRef Start() => node.System.ActorOf(ParticipantActor.Supervised(Props.Create<Bank>("twice")), "twice");

    private IAtomicTransaction Order(IActorRef bank) => node.Begin(new() { Id = "order" }, (bank, new Move("ada", 40)));
}

using Akka.Consensus.Transactions;
using Xunit;
using AtomicCommit = Akka.Consensus.Transactions.AtomicCommit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Each run in development is a new group with the same voter id, but its entities may keep their journal.</summary>
public sealed class DevelopmentSerialsSpec
{
    [Fact]
    public async Task A_run_should_not_use_serial_numbers_that_entities_may_have_forgotten()
    {
        var earlier = await FirstSerialAsync();

        Assert.True(await FirstSerialAsync() > earlier);
    }

    private static async Task<long> FirstSerialAsync()
    {
        var node = new TransactionNode { Hocon = "akka.consensus.development = on" };
        await node.InitializeAsync();
        try
        {
            var bank = node.System.ActorOf(Actor.Props.Create<Bank>("development"));
            var commit = (AtomicCommit)AtomicCommit.Get(node.System);
            var first = await commit.PlaceAsync(new("first"), ["any"], new TransactionOptions(), default);
            Assert.IsType<Committed>(await node.Begin(new(), (bank, new Move("ada", 1))).ExecuteAsync(Patience));
            return first.Serial;
        }
        finally
        {
            await node.DisposeAsync();
        }
    }
}

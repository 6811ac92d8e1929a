using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Serialization;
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

    [Fact]
    public async Task A_call_should_not_return_a_commit_that_only_this_run_knows()
    {
        var node = new TransactionNode { Hocon = "akka.consensus.development = on" };
        await node.InitializeAsync();
        try
        {
            var decision = new TaskCompletionSource<Decide>(TaskCreationOptions.RunContinuationsAsynchronously);
            var witness = node.System.ActorOf(Props.Create(() => new Witness(decision)));

            Assert.IsType<Committed>(await node.Begin(new(), (witness, "change")).ExecuteAsync(Patience));

            Assert.False((await decision.Task.WaitAsync(Patience)).IsAnswered);
        }
        finally
        {
            await node.DisposeAsync();
        }
    }

    private static async Task<long> FirstSerialAsync()
    {
        var node = new TransactionNode { Hocon = "akka.consensus.development = on" };
        await node.InitializeAsync();
        try
        {
            var bank = node.System.ActorOf(Props.Create<Bank>("development"));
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

    private sealed class Witness(TaskCompletionSource<Decide> decision) : TransactionalActor<long>(0)
    {
        public override string PersistenceId => "witness";

        protected override bool AroundReceive(Receive receive, object message)
        {
            if (message is Packet { Message: Decide decide })
                decision.TrySetResult(decide);
            return base.AroundReceive(receive, message);
        }

        protected override IEnumerable<string> KeysOf(object operation) => ["count"];

        protected override Vote Check(long state, object operation, out string? reason)
        {
            reason = null;
            return Vote.Yes;
        }

        protected override long Apply(long state, object operation) => state + 1;
    }
}

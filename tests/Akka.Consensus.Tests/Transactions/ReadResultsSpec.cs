using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>What an entity keeps of reads without an id.</summary>
public sealed class ReadResultsSpec(TransactionNode node) : IClassFixture<TransactionNode>
{
    [Fact]
    public async Task An_old_read_should_be_committed_without_its_result_also_after_a_restart()
    {
        var report = node.System.ActorOf(Props.Create<Report>(), "report");
        var reads = Enumerable.Range(0, 30).Select(_ => node.Begin(new(), (report, "read"))).ToList();
        foreach (var read in reads)
            Assert.True(Assert.IsType<Committed>(await read.ExecuteAsync(Patience)).HasResults());
        await node.CrashAsync(report);
        report = node.System.ActorOf(Props.Create<Report>(), "report");

        Assert.False((await RepeatAsync(reads[0])).HasResults());
        Assert.True((await RepeatAsync(reads[^1])).HasResults());

        async Task<Committed> RepeatAsync(IAtomicTransaction read) =>
            Assert.IsType<Committed>(await node.Begin(new() { Id = read.Id.Value }, (report, "read")).ExecuteAsync(Patience));
    }

    private sealed class Report() : TransactionalActor<long>(0)
    {
        public override string PersistenceId => "report";

        protected override IEnumerable<string> KeysOf(object operation) => ["report"];

        protected override Vote Check(long state, object operation, out string? reason)
        {
            reason = null;
            return Vote.ReadOnly;
        }

        protected override long Apply(long state, object operation) => state;

        protected override object ResultOf(long state, object operation) => new byte[40_000];

        protected override void OnMessage(object message) => Unhandled(message);
    }
}

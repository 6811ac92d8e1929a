using Akka.Consensus.Core.AtomicCommit;
using Xunit;

namespace Akka.Consensus.Core.Tests.AtomicCommit;

/// <summary>A commit whose write seemed to fail can land after the coordinator has restarted, unless a new row takes its place.</summary>
public sealed class LateCommitSpec
{
    [Fact]
    public void A_restarted_coordinator_should_write_a_row_before_it_calls_a_transaction_forgotten()
    {
        var (self, effects) = (new NodeId("a"), new Effects());
        var transaction = new Transaction(new TransactionId("t"), 1, CommitProtocol.TwoPhase, self, ["p"], [], Serial: 3);
        var state = new CoordinatorState(self, new CommitSettings());
        state.Recover(new CoordinatorCheckpoint(1000, [], [], [], [new SerialNumber(self, 5)]));

        state.StoreForgotten(transaction, effects);
        state.StoreForgotten(transaction, effects);

        Assert.IsType<CoordinatorCheckpoint>(Assert.Single(effects.Items).Event);
    }
}

using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.PaxosCommit;
using Akka.Consensus.Core.Members;
using Xunit;
using Vote = Akka.Consensus.Core.AtomicCommit.Vote;

namespace Akka.Consensus.Core.Tests.AtomicCommit;

/// <summary>A commit or vote whose write appeared to fail can become durable after a restart, unless a new row replaces it.</summary>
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

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_restarted_acceptor_should_write_a_row_before_it_calls_a_transaction_unknown(bool isVote)
    {
        var (self, effects) = (new NodeId("a"), new Effects());
        var transaction = new Transaction(new TransactionId("t"), 1, CommitProtocol.PaxosCommit, self, ["p"], [self], Serial: 3);
        var role = new AcceptorRole(self, new CommitSettings());
        role.Recover(new VotesCheckpoint([], [], [], [new SerialNumber(self, 5)]));
        role.Receive(TimeSpan.Zero, RoleAddress.Acceptor(self), new VotingStatus(IsAdmitted: true), effects);
        var from = isVote ? new RoleAddress(Role.Participant, "p") : new RoleAddress(Role.Coordinator, "a");
        IMessage message = isVote
            ? new ProposeVote(transaction, Vote.Yes, Reason: null)
            : new PrepareVotes(transaction, new(new Ballot(1, self), [VoteValue.InstanceOf(transaction, "p")]));

        role.Receive(TimeSpan.Zero, from, message, effects);
        role.Receive(TimeSpan.Zero, from, message, effects);

        Assert.Equal([EffectKind.Persist, EffectKind.SendWhenDurable, EffectKind.SendWhenDurable], effects.Items.Select(e => e.Kind));
        Assert.Equal([new SerialNumber(self, 5)], Assert.IsType<VotesCheckpoint>(effects.Items[0].Event).Forgotten);
        Assert.IsType<Unknown>(effects.Items[1].Message);
    }
}

using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

// A participant that has not reached its database yet, because its user does not exist.
public sealed partial class PostgresParticipantSpec
{
    [Fact]
    public async Task An_attempt_that_is_aborted_during_the_start_should_not_block_its_repeat()
    {
        var bank = Bank("Username=latecomer");
        var participant = bank.Start();
        await UntilAsync(() => node.CountEvents(bank.Name) == 1);
        var sale = node.Begin(new() { Id = "early" }, (participant, new Move("ada", 1)));
        Assert.IsNotType<Committed>(await sale.ExecuteAsync(TimeSpan.FromSeconds(1)));

        bank.Execute("CREATE ROLE latecomer LOGIN SUPERUSER");
        Assert.IsType<Committed>(await node.Begin(new(), (participant, new Move("ada", 1))).ExecuteAsync(Patience));

        // With a longer timeout, the participant would stop waiting for the first attempt, and hide the fault.
        Assert.IsType<Committed>(await sale.ExecuteAsync(new CommitSettings().Patience * 2 / 3));
        await AssertAsync(bank, 102);
    }

    [Fact]
    public async Task Calls_should_not_occupy_the_partner_of_a_participant_that_cannot_vote_yet()
    {
        var (absent, healthy, operations) = (Bank("Username=absent"), Bank(), 0);
        var participant = absent.Start();
        var partner = healthy.Start((transaction, operation, stop) =>
        {
            Interlocked.Increment(ref operations);
            return SqlBank.MoveAsync(transaction, operation, stop);
        });
        Assert.IsType<Committed>(await node.Begin(new(), (partner, new Move("ada", 1))).ExecuteAsync(Patience));
        Assert.IsType<Aborted>(await node.Begin(new(), (participant, new Move("ada", 1))).ExecuteAsync(TimeSpan.FromSeconds(2)));

        var transfer = node.Begin(new(), (participant, new Move("ada", 1)), (partner, new Move("ada", -1)));

        Assert.IsType<Aborted>(await transfer.ExecuteAsync(TimeSpan.FromSeconds(2)));
        Assert.Equal(1, operations);
    }
}

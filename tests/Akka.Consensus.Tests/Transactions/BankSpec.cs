using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>An actor whose state is changed by transactions.</summary>
public sealed class BankSpec(TransactionNode node) : IClassFixture<TransactionNode>
{
    [Fact(DisplayName = "An operation on which the application throws should be refused, without restarting the actor or freeing keys")]
    public async Task An_operation_that_the_application_fails_at_should_be_refused()
    {
        var (bank, gate) = Start("unfit");
        await bank.Ask<string>(new PayIn("ada", 100), Patience);
        var incarnation = await bank.Ask<string>(new GetIncarnation(), Patience);
        var committing = node.CommitAsync((bank, new Move("ada", -40)), (gate, new Move("", 0)));
        await UntilAsync(() => node.CountEvents("bank-unfit") == 2);

        var refused = Assert.IsType<Aborted>(await node.CommitAsync((bank, new GetBalance("ada"))));

        Assert.Contains(nameof(GetBalance), refused.Reason, StringComparison.Ordinal);
        Assert.Equal(incarnation, await bank.Ask<string>(new GetIncarnation(), Patience));
        Assert.Contains("is held by transaction", await bank.Ask<string>(new PayIn("ada", 1), Patience), StringComparison.Ordinal);
        gate.Tell(Vote.Yes);
        Assert.Equal(new Committed(), await committing);
    }

    [Theory(DisplayName = "A read-only operation should not be applied under any protocol, nor after a restart")]
    [InlineData(CommitProtocol.TwoPhase)]
    [InlineData(CommitProtocol.ThreePhase)]
    [InlineData(CommitProtocol.PaxosCommit)]
    public async Task An_operation_that_only_reads_should_not_be_applied(CommitProtocol protocol)
    {
        var name = $"reading-{protocol}";
        var (bank, gate) = Start(name);
        await bank.Ask<string>(new PayIn("ada", 100), Patience);
        gate.Tell(Vote.Yes);

        // A bank that applied it would fail, and would fail again in each incarnation.
        Assert.Equal(new Committed(), await node.Begin(new() { Protocol = protocol }, (bank, new Move("ada", 0)), (gate, new Move("", 0)))
            .CommitAsync(Patience));
        await UntilAsync(() => bank.Ask<string>(new PayIn("ada", 1), Patience).Result == "paid in");
        await node.CrashAsync(bank);

        Assert.Equal(101L, await Start(name, withGate: false).Bank.Ask<long>(new GetBalance("ada"), Patience));
    }

    [Fact(DisplayName = "With two-phase commit too, a key that an operation has only read should be held until the decision")]
    public async Task What_was_only_read_should_be_held_until_the_decision()
    {
        var (bank, gate) = Start("skew");
        var committing = node.Begin(new() { Protocol = CommitProtocol.TwoPhase }, (bank, new Move("ada", 0)), (gate, new Move("", 0)))
            .CommitAsync(Patience);
        await bank.Ask<long>(new GetBalance("ada"), Patience);
        await UntilAsync(() => node.CountEvents("bank-skew") == 1);

        Assert.Contains("is held by transaction", await bank.Ask<string>(new PayIn("ada", 1), Patience), StringComparison.Ordinal);
        gate.Tell(Vote.Yes);
        Assert.Equal(new Committed(), await committing);
    }

    [Fact(DisplayName = "The state should not show a change that a crash could undo")]
    public async Task The_state_should_show_nothing_that_a_crash_could_take_back()
    {
        var (bank, _) = Start("durable");
        await bank.Ask<string>(new PayIn("ada", 100), Patience);
        Task<string> paying;
        using (node.HoldJournal())
        {
            paying = bank.Ask<string>(new PayIn("ada", 1), Patience);

            Assert.Equal(100L, await bank.Ask<long>(new GetBalance("ada"), Patience));
            Assert.Contains("has only 101", await bank.Ask<string>(new PayIn("ada", -102), Patience), StringComparison.Ordinal);
        }

        Assert.Equal("paid in", await paying);
        Assert.Equal(101L, await bank.Ask<long>(new GetBalance("ada"), Patience));
    }

    private (IActorRef Bank, IActorRef Gate) Start(string name, bool withGate = true) => (
        node.System.ActorOf(Props.Create(() => new Bank(name)), $"bank-{name}"),
        withGate ? node.System.ActorOf(Props.Create(() => new Gate(name)), $"gate-{name}") : ActorRefs.Nobody);
}

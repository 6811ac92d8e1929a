using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Votes on top of undecided ones, as callers see them.</summary>
public sealed class StackedVotesSpec(TransactionNode node) : IClassFixture<TransactionNode>
{
    [Theory]
    [InlineData(Vote.Yes, false, "60 30 refused")]
    [InlineData(Vote.Yes, true, "60 30 refused")]
    [InlineData(Vote.No, false, "refused 70 20")]
    [InlineData(Vote.No, true, "refused 70 20")]
    public async Task No_outcome_should_rest_on_a_predecessor_that_aborts(Vote partner, bool restarts, string expected)
    {
        var bank = await OpenAsync();
        var gate = node.System.ActorOf(Props.Create(() => new Gate(bank.Path.Name)));
        var first = node.Begin(new(), (bank, new Move("ada", -40)), (gate, "")).ExecuteAsync(Patience);
        await UntilAsync(() => node.CountEvents($"bank-{bank.Path.Name}") == 2);
        var stacked = WithdrawAsync(bank, 30);
        await UntilAsync(() => node.CountEvents($"bank-{bank.Path.Name}") == 3);
        var uncovered = WithdrawAsync(bank, 50);
        if (restarts)
        {
            await node.CrashAsync(bank);
            bank = Start(bank.Path.Name);
        }

        Assert.Equal(100, await BalanceAsync(bank));
        Assert.False(stacked.IsCompleted || uncovered.IsCompleted);
        gate.Tell(partner);

        var outcomes = (await Task.WhenAll(first, stacked, uncovered)).Select(outcome =>
            outcome is Aborted { Kind: AbortKind.Refused } ? "refused" : $"{Assert.IsType<Committed>(outcome).ResultOf<long>(0)}");
        // After the abort, the other two may commit in either order.
        Assert.Equal(expected, string.Join(' ', outcomes).Replace("refused 20 50", "refused 70 20", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_change_of_another_key_should_not_be_tested_with_a_stacked_vote_alone()
    {
        var id = (await OpenAsync()).Path.Name;
        var rules = new Rules<ulong>(0, (state, move) => checked((ulong)((long)state + move.Amount)), state => (long)state);
        var (entity, gate) = (node.System.ActorOf(rules.PropsOf(id)), node.System.ActorOf(Props.Create(() => new Gate(id))));
        var deposit = node.Begin(new(), (entity, new Move("ada", 10)), (gate, "")).ExecuteAsync(Patience);
        await UntilAsync(() => node.CountEvents(id) == 1);
        var stacked = WithdrawAsync(entity, 10);
        await UntilAsync(() => node.CountEvents(id) == 2);

        Assert.Equal("done", await entity.Ask<string>(new Move("bob", 1), Patience));

        gate.Tell(Vote.Yes);
        Assert.All(await Task.WhenAll(deposit, stacked), outcome => Assert.IsType<Committed>(outcome));
    }

    private static Task<long> BalanceAsync(IActorRef bank) => bank.Ask<long>(new GetBalance("ada", IsEarly: true), Patience);

    private Task<TransactionOutcome> WithdrawAsync(IActorRef bank, long amount) =>
        node.Begin(new(), (bank, new Move("ada", -amount))).ExecuteAsync(Patience);

    private IActorRef Start(string name) => node.System.ActorOf(Props.Create(() => new Bank(name)), name);

    private async Task<IActorRef> OpenAsync()
    {
        var peers = Consensus.Get(node.System).Peers;
        await UntilAsync(() => peers.Identity.Membership.Level >= Versions.Sixth);
        var bank = Start($"{Guid.NewGuid():n}");
        await bank.Ask<string>(new PayIn("ada", 100), Patience);
        return bank;
    }
}

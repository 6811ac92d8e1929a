using Akka.Consensus.Core.AtomicCommit;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Transactions;

[Trait("Tier", "gate")]
public sealed class ResolveCommandSpec(BankCluster cluster) : IClassFixture<BankCluster>
{
    [Fact]
    public async Task An_operator_should_end_a_transaction_whose_coordinator_is_lost()
    {
        var (asked, killed) = (new TaskCompletionSource(), new TaskCompletionSource());
        var decided = new TaskCompletionSource<Decision>(TaskCreationOptions.RunContinuationsAsynchronously);
        var participant = cluster.Participant("lost", () => Task.WhenAll(Task.Run(asked.SetResult), killed.Task), decided.SetResult);
        _ = cluster.OrderAsync("lost", CommitProtocol.TwoPhase, "node-1", participant, Patience);
        await Task.WhenAll(asked.Task.WaitAsync(Patience), cluster.UntilBankHasVotedAsync("lost"));
        await cluster.KillAsync("node-1");
        killed.SetResult();
        Assert.Equal(0, (await cluster.RunAsync("members remove node-1")).ExitCode);

        var committed = await cluster.RunAsync("transactions resolve lost --commit");
        var contradicted = await cluster.RunAsync("transactions resolve lost --abort --force");

        Assert.Matches("^exit code 0\nPARTICIPANT.*\n.* in doubt\n.* in doubt\nThe transaction is committed", $"{committed}");
        Assert.Matches("(?s)^exit code 1\n.*was committed, so it cannot be aborted", $"{contradicted}");
        Assert.Equal(Decision.Commit, await decided.Task.WaitAsync(Patience));
        await UntilAsync(() => cluster.IsPostedAsync("lost"));
    }
}

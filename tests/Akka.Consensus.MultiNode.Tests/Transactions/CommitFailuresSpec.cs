using Akka.Consensus.Cli.Lab.Demo.Transfer;
using Akka.Consensus.Cli.Wire;
using Akka.Consensus.Core.AtomicCommit;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Transactions;

/// <summary>
/// The outcome of a transaction when its coordinator, a participant or both are killed, on real processes, at each protocol step that
/// matters. The coordinator is node-1. The participants are a bank on node-2 and a local actor that votes when the test allows it.
/// </summary>
[Trait("Tier", "gate")]
public sealed class CommitFailuresSpec(BankCluster cluster) : IClassFixture<BankCluster>
{
    // A participant in doubt asks every 250 ms.
    private static readonly TimeSpan SeveralRetries = TimeSpan.FromSeconds(2);

    [Fact(DisplayName = "2PC should commit when nothing fails")]
    public async Task TwoPhase_nobody_fails()
    {
        var decision = Begin("nobody", CommitProtocol.TwoPhase, () => Task.CompletedTask);

        Assert.Equal(Decision.Commit, await decision);
        await UntilAsync(() => cluster.IsPostedAsync("nobody"));
        await cluster.UntilNothingIsOpenAsync();
    }

    [Fact(DisplayName = "2PC should block yes voters when the coordinator fails before it has all votes, and abort after its restart")]
    public async Task TwoPhase_coordinator_fails_before_it_decides()
    {
        var killed = new TaskCompletionSource();
        var decision = Begin("coordinator-early", CommitProtocol.TwoPhase, async () =>
        {
            await cluster.UntilInDoubtAsync("coordinator-early");
            await cluster.KillAsync("node-1");
            killed.SetResult();
        });

        await killed.Task.WaitAsync(Patience);

        // Both have voted yes now. Neither knows the decision, so asking each other does not help.
        await cluster.AssertBlockedAsync("coordinator-early", "node-1", SeveralRetries);
        Assert.False(decision.IsCompleted);
        cluster.Start("node-1");

        Assert.Equal(Decision.Abort, await decision);
        await SettleAsync();
        Assert.False(await cluster.IsPostedAsync("coordinator-early"));
    }

    [Fact(DisplayName = "2PC should commit everywhere after a restart when the coordinator fails after deciding to commit")]
    public async Task TwoPhase_coordinator_fails_after_it_decided()
    {
        var killed = new TaskCompletionSource();
        var decision = Begin("coordinator-late", CommitProtocol.TwoPhase, () => Task.CompletedTask,
            () => cluster.KillAsync("node-1").ContinueWith(_ => killed.SetResult(), TaskScheduler.Default));

        Assert.Equal(Decision.Commit, await decision);
        await killed.Task;
        cluster.Start("node-1");
        await SettleAsync();
        Assert.True(await cluster.IsPostedAsync("coordinator-late"));
    }

    [Fact(DisplayName = "2PC should abort at the timeout when a participant is down before it votes")]
    public async Task TwoPhase_participant_fails_before_it_votes()
    {
        await cluster.KillAsync("node-2");

        // If the timeout expires early, the other participant may never hear of the transaction. The caller always gets the result.
        var other = cluster.Participant("participant-early", () => Task.CompletedTask, _ => { });
        var result = await cluster.OrderAsync("participant-early", CommitProtocol.TwoPhase, "node-1", other, TimeSpan.FromSeconds(2));
        cluster.Start("node-2");

        Assert.Equal(TransferOutcomes.Aborted, result.Outcome);
        await SettleAsync();
        Assert.False(await cluster.IsPostedAsync("participant-early"));
    }

    [Fact(DisplayName = "2PC should commit when a participant fails after voting yes, and that participant after its restart")]
    public async Task TwoPhase_participant_fails_after_it_voted()
    {
        var decision = Begin("participant-late", CommitProtocol.TwoPhase, async () =>
        {
            await cluster.UntilBankHasVotedAsync("participant-late");
            await cluster.KillAsync("node-2");
        });

        Assert.Equal(Decision.Commit, await decision);
        cluster.Start("node-2");
        await SettleAsync();
        Assert.True(await cluster.IsPostedAsync("participant-late"));
    }

    [Fact(DisplayName = "2PC should block yes voters when coordinator and participant fail, and abort after both restart")]
    public async Task TwoPhase_both_fail()
    {
        var killed = new TaskCompletionSource();
        var decision = Begin("both", CommitProtocol.TwoPhase, async () =>
        {
            await cluster.UntilBankHasVotedAsync("both"); // it is in doubt a moment before its vote is durable
            await cluster.KillAsync("node-1");
            await cluster.KillAsync("node-2");
            killed.SetResult();
        });

        await killed.Task.WaitAsync(Patience);
        cluster.Start("node-2");
        await cluster.AssertBlockedAsync("both", "node-1", SeveralRetries);
        Assert.False(decision.IsCompleted);
        cluster.Start("node-1");

        Assert.Equal(Decision.Abort, await decision);
        await SettleAsync();
        Assert.False(await cluster.IsPostedAsync("both"));
    }

    [Fact(DisplayName = "Paxos Commit should abort without the missing vote while the coordinator is down, where 2PC blocks")]
    public async Task PaxosCommit_is_not_blocked_by_the_coordinator()
    {
        var decision = Begin("paxos-commit", CommitProtocol.PaxosCommit, async () =>
        {
            await cluster.UntilInDoubtAsync("paxos-commit");
            await cluster.KillAsync("node-1");
            await cluster.UntilCertainAsync("paxos-commit");
        });

        Assert.Equal(Decision.Abort, await decision);
        cluster.Start("node-1");
        await SettleAsync();
        Assert.False(await cluster.IsPostedAsync("paxos-commit"));
    }

    /// <summary>Begins a transaction and returns the decision that the local participant receives.</summary>
    private Task<Decision> Begin(string id, CommitProtocol protocol, Func<Task> beforeVote, Action? onDecision = null)
    {
        var decided = new TaskCompletionSource<Decision>(TaskCreationOptions.RunContinuationsAsynchronously);
        var participant = cluster.Participant(id, beforeVote, decision =>
        {
            onDecision?.Invoke();
            decided.TrySetResult(decision);
        });
        _ = FailIfNotBegunAsync(cluster.OrderAsync(id, protocol, "node-1", participant, Patience), decided);
        return decided.Task.WaitAsync(Patience);
    }

    private static async Task FailIfNotBegunAsync(Task<TransferResult> order, TaskCompletionSource<Decision> decided)
    {
        var result = await order;
        if (result.Outcome == TransferOutcomes.Failed)
            decided.TrySetException(new InvalidOperationException(result.Reason));
    }

    private async Task SettleAsync()
    {
        await cluster.WaitForAllAsync();
        await cluster.UntilNothingIsOpenAsync();
        await cluster.EachVoterVotesAsync();
    }
}

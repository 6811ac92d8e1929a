using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Runtime;
using Xunit;
using AtomicCommit = Akka.Consensus.Transactions.AtomicCommit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>A cancelled wait leaves nothing behind: its request is not retried, and its slot is freed.</summary>
public sealed class CancelledWaitSpec
{
    public static TheoryData<string> Questions => ["register", "list", "take away"];

    [Theory(DisplayName = "Cancelling an infinite wait should free its slot for the next call")]
    [MemberData(nameof(Questions))]
    public async Task A_cancelled_wait_should_make_room(string question)
    {
        // No node responds: the process knows of a voter but never hears from it.
        using var system = ActorSystem.Create("alone", TestBed.BaseConfig("""
            akka {
              loglevel = OFF
              consensus { members = [node-1], client { request-timeout = 1h, max-operations = 1, max-queries = 1 } }
            }
            """));
        using var patience = new CancellationTokenSource(Patience);
        for (var i = 0; i < 3; i++)
        {
            using var wait = new CancellationTokenSource();
            Task asked;
            do
                asked = AskAsync(system, question, wait.Token);
            while (await IsRefusedAsync(asked, patience.Token)); // the previous call is about to free its slot
            await wait.CancelAsync();

            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => asked.WaitAsync(patience.Token));
            Assert.False(patience.IsCancellationRequested);
        }
    }

    [Fact(DisplayName = "A caller that stopped waiting for a transaction should be able to resolve its outcome later")]
    public async Task Who_no_longer_waits_should_be_able_to_ask_later()
    {
        var node = new TransactionNode();
        await node.InitializeAsync();
        var gate = node.System.ActorOf(Props.Create(() => new Gate("cancelled")));
        var transaction = node.Begin(new TransactionOptions(), (gate, new Move("ada", 1)));
        Assert.Null(transaction.Begun);
        using var wait = new CancellationTokenSource();
        var committing = transaction.CommitAsync(Timeout.InfiniteTimeSpan, wait.Token);
        await UntilAsync(() => ActiveTransactions.Get(node.System).List().Count > 0);

        await wait.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => committing);
        gate.Tell(Vote.Yes);

        Assert.Equal(new Committed(), await AtomicCommit.Get(node.System).ResolveAsync(transaction.Begun!, Patience));
        await node.DisposeAsync();
    }

    private static Task AskAsync(ActorSystem system, string question, CancellationToken cancellation) => question switch
    {
        "register" => ConsensusRegister.Get(system).ReadAsync("x", cancellation),
        "list" => ReplicatedLocks.Get(system).ListAsync(timeout: Timeout.InfiniteTimeSpan, cancellationToken: cancellation),
        _ => ReplicatedLocks.Get(system).ForceReleaseAsync("x", new FencingToken(1), "me", Timeout.InfiniteTimeSpan, cancellation),
    };

    /// <summary>Whether the call was refused because no slot was free. That is reported synchronously.</summary>
    private static async Task<bool> IsRefusedAsync(Task asked, CancellationToken patience)
    {
        if (!asked.IsCompleted)
            return false;
        await Assert.ThrowsAsync<ConsensusOverloadedException>(() => asked);
        await Task.Delay(5, patience);
        return true;
    }
}

using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Runtime;
using Xunit;
using AtomicCommit = Akka.Consensus.Transactions.AtomicCommit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>The permanent loss of a voter blocks neither the transactions that it coordinates nor those that begin later.</summary>
public sealed class LostCoordinatorSpec
{
    [Fact(DisplayName = "A member should learn the outcome when its coordinator stops, and begin later transactions on other voters")]
    public async Task A_member_should_hear_what_became_of_its_transaction()
    {
        var cluster = TestCluster.With(TestCluster.QuickFailover);
        await cluster.InitializeAsync();
        try
        {
            var member = cluster.Member();
            var gate = member.ActorOf(Props.Create(() => new Gate("lost")), "gate");
            var commit = (AtomicCommit)AtomicCommit.Get(member);
            var transaction = await BeginAsync(commit, ParticipantWiring.NameOf((ExtendedActorSystem)member, gate));
            var committing = commit.RunAsync(transaction, [Operations.Write((ExtendedActorSystem)member, new Move("", 1))], null, default);
            await UntilAsync(() => ActiveTransactions.Get(member).List().Count > 0);

            await cluster.Node(int.Parse(transaction.Coordinator.Value["node-".Length..], null) - 1).Terminate();
            gate.Tell(Vote.Yes);
            var outcome = await committing.WaitAsync(Patience);

            Assert.True(outcome is Committed or Aborted, $"{outcome}");
            Assert.Equal(outcome.GetType(), (await commit.ResolveAsync(new InDoubt(transaction), Patience)).GetType());
            for (var i = 0; i < 5; i++) // each starts with a different voter
            {
                var next = commit.Begin();
                next.Enlist(gate, new Move("", 1));
                Assert.Equal(new Committed(), await next.CommitAsync(Patience));
            }
        }
        finally
        {
            await cluster.DisposeAsync();
        }
    }

    [Fact(DisplayName = "A node whose own voter has stopped permanently should begin transactions through another")]
    public async Task A_node_whose_voter_has_stopped_should_begin_transactions()
    {
        var cluster = TestCluster.With(TestCluster.QuickFailover);
        await cluster.InitializeAsync();
        try
        {
            var node = cluster.Node(0);
            Consensus.Get(node).Fail("a spec wants it so");
            var gate = node.ActorOf(Props.Create(() => new Gate("stopped")), "gate");
            gate.Tell(Vote.Yes);
            var transaction = AtomicCommit.Get(node).Begin();
            transaction.Enlist(gate, new Move("", 1));

            Assert.Equal(new Committed(), await transaction.CommitAsync(Patience));
        }
        finally
        {
            await cluster.DisposeAsync();
        }
    }

    /// <summary>Retries, because the member may not have discovered the voters yet.</summary>
    private static async Task<Transaction> BeginAsync(AtomicCommit commit, string participant)
    {
        using var patience = new CancellationTokenSource(Patience);
        while (true)
        {
            try
            {
                return await commit.PlaceAsync(new TransactionId("lost"), [participant], new TransactionOptions(), patience.Token);
            }
            catch (ConsensusUnavailableException)
            {
                await Task.Delay(50, patience.Token);
            }
        }
    }
}

using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Persistence;
using Xunit;

namespace Akka.Consensus.MultiNode.Tests.Transactions;

[Trait("Tier", "gate")]
public sealed class ResolveCommandSpec(BankCluster cluster) : IClassFixture<BankCluster>
{
    private readonly ConcurrentDictionary<string, Decision> _decisions = [];
    private int _serial;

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

    [Fact]
    public async Task One_command_should_end_the_transactions_of_a_former_group_and_tear_none()
    {
        await StoreVotesAsync("paxos", CommitProtocol.PaxosCommit);
        await StoreVotesAsync("two", CommitProtocol.TwoPhase);
        await StoreVotesAsync("half", CommitProtocol.TwoPhase, new BranchDecided(new("half"), Decision.Commit));
        Array.ForEach(["paxos-a", "paxos-b", "two-a", "two-b", "half-a"], Start);
        await UntilAsync(async () => (await cluster.TransactionsAsync()).Count(t => t.State == "in doubt") == 5);

        var resolving = cluster.RunAsync("transactions resolve --all --abort");
        await UntilAsync(() => _decisions.Count >= 4 || resolving.IsCompleted);
        Start("half-b");

        Assert.Matches("\npaxos +aborted .*\ntwo +aborted ", $"{await resolving}");
        await UntilAsync(() => _decisions.Count == 6);
        Assert.Equal(["half-a", "half-b"], _decisions.Where(d => d.Value == Decision.Commit).Select(d => d.Key).Order());

        void Start(string name) => cluster.Participant(name, () => Task.CompletedTask, decision => _decisions[name] = decision);
    }

    /// <summary>Writes the journals of the participants ID-a and ID-b, as voters that this group never had have left them.</summary>
    private async Task StoreVotesAsync(string id, CommitProtocol protocol, params IEvent[] furtherOfB)
    {
        var (system, path) = (cluster.Member, $"{cluster.Member.Provider.DefaultAddress}/user/{id}");
        var transaction = new Transaction(new(id), Nonce: 1, protocol, new("old-1"), [$"{path}-a", $"{path}-b"],
            protocol == CommitProtocol.PaxosCommit ? [new("old-1"), new("old-2"), new("old-3")] : [], ++_serial);
        var vote = new Prepared(transaction, Operations.Write(system, "work"));
        await system.ActorOf(Props.Create<JournalWriter>($"{id}-a")).Ask(vote, Patience);
        var second = system.ActorOf(Props.Create<JournalWriter>($"{id}-b"));
        foreach (var stored in furtherOfB.Prepend(vote))
            await second.Ask(stored, Patience);
    }

    private sealed class JournalWriter(string id) : UntypedPersistentActor
    {
        public override string PersistenceId => id;

        protected override void OnCommand(object message) => Persist(message, _ => Sender.Tell(Done.Instance));

        protected override void OnRecover(object message) => Unhandled(message);
    }
}

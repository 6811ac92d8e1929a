using System.Collections.Immutable;
using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Replication;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Runtime;
using Xunit;
using AtomicCommit = Akka.Consensus.Transactions.AtomicCommit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>A call fails if its ActorSystem has terminated or terminates during it. No caller waits forever for a stopped actor.</summary>
public sealed class EndedSystemSpec
{
    private static readonly string[] Strategies = ["paxos", "master-slave", "backups", "two-phase", "three-phase", "paxos-commit"];

    [Fact(DisplayName = "Every call on a terminated ActorSystem should fail")]
    public async Task Every_question_to_an_ended_system_should_be_refused()
    {
        var system = Alone();
        var calls = Calls(system);
        await system.Terminate();

        foreach (var (name, call) in calls)
            Assert.True(await Record.ExceptionAsync(() => call().WaitAsync(Patience)) is ObjectDisposedException, name);
        await ReplicatedLocks.Get(system).CloseAsync().WaitAsync(Patience);
    }

    [Fact(DisplayName = "Every pending call should fail when its ActorSystem terminates")]
    public async Task Every_question_should_end_with_its_system()
    {
        var system = Alone();
        var calls = Calls(system).ToDictionary(c => c.Key, c => c.Value());

        await system.Terminate();

        foreach (var (name, call) in calls)
            Assert.True(await Record.ExceptionAsync(() => call.WaitAsync(Patience)) is ObjectDisposedException, name);
    }

    [Fact(DisplayName = "A started transaction should be in doubt when its ActorSystem terminates")]
    public async Task A_transaction_that_was_begun_should_be_in_doubt()
    {
        var node = new TransactionNode();
        await node.InitializeAsync();
        var gate = node.System.ActorOf(Props.Create(() => new Gate("never")));
        var outcome = node.Begin(new TransactionOptions(), (gate, new Move("ada", 1))).CommitAsync(Timeout.InfiniteTimeSpan);
        await UntilAsync(() => ActiveTransactions.Get(node.System).List().Count > 0);

        await node.DisposeAsync();

        Assert.IsType<InDoubt>(await outcome.WaitAsync(Patience));
    }

    /// <summary>A process that gets no responses: it knows of a voter but never hears from it.</summary>
    private static ActorSystem Alone() => ActorSystem.Create("alone", TestBed.BaseConfig("""
        akka {
          loglevel = OFF
          consensus { members = [node-1], client.request-timeout = 1h }
        }
        """ + string.Concat(Strategies.Select(s => $"\nakka.consensus.maps.{s}.strategy = {s}"))));

    private static Dictionary<string, Func<Task>> Calls(ActorSystem system)
    {
        var (locks, registers, commit) = (ReplicatedLocks.Get(system), ConsensusRegister.Get(system), AtomicCommit.Get(system));
        var transaction = commit.Begin();
        transaction.Enlist(system.ActorOf(Props.Create(() => new Gate("some"))), new Move("ada", 1));
        var begun = new InDoubt(new Transaction(new TransactionId("begun"), 1, CommitProtocol.TwoPhase, new NodeId("node-1"), ["some"],
            ImmutableArray<NodeId>.Empty, 1));
        var (machines, members) = (ReplicatedStateMachines.Get(system), ConsensusMembers.Get(system));
        Dictionary<string, Func<Task>> calls = new()
        {
            ["acquire"] = () => locks.Get("a").AcquireAsync(),
            ["try"] = () => locks.Get("a").TryAcquireAsync(),
            ["campaign"] = () => locks.GetElection("a").CampaignAsync("me"),
            ["leader"] = () => locks.GetElection("a").GetLeaderAsync(),
            ["observe"] = () => locks.GetElection("a").ObserveAsync().GetAsyncEnumerator().MoveNextAsync().AsTask(),
            ["list"] = () => locks.ListAsync(),
            ["describe"] = () => locks.DescribeAsync("a"),
            ["sessions"] = () => locks.ListSessionsAsync(),
            ["events"] = () => locks.ListEventsAsync(),
            ["resolve"] = () => locks.ResolveAsync(new RequestId(new SessionId(1), 1)),
            ["force"] = () => locks.ForceReleaseAsync("a", new FencingToken(1), "me"),
            ["end"] = () => locks.EndSessionAsync(1, "me"),
            ["status"] = () => locks.GetStatusAsync(),
            ["decide"] = () => registers.DecideAsync("a", "b"),
            ["read"] = () => registers.ReadAsync("a"),
            ["commit"] = () => transaction.CommitAsync(Timeout.InfiniteTimeSpan),
            ["doubt"] = () => commit.ResolveAsync(begun, Timeout.InfiniteTimeSpan),
            ["apply"] = () => machines.ApplyAsync("a", default),
            ["query"] = () => machines.QueryAsync("a", default),
            ["members"] = () => members.ListAsync(),
            ["watch"] = () => members.WatchAsync().GetAsyncEnumerator().MoveNextAsync().AsTask(),
        };
        foreach (var map in Strategies.Select(ReplicatedMaps.Get(system).Get))
        {
            calls[$"get from {map.Name}"] = () => map.GetAsync("a", timeout: Timeout.InfiniteTimeSpan);
            calls[$"put into {map.Name}"] = () => map.PutAsync("a", default, Timeout.InfiniteTimeSpan);
        }

        return calls;
    }
}

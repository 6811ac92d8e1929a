using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Requests;
using Akka.Consensus.Simulation;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.Simulation.Transactions;
using Akka.Consensus.Simulation.Transactions.Requests;
using Xunit;
using ShopRequest = Akka.Consensus.Simulation.Transactions.Requests.Request;

namespace Akka.Consensus.Core.Tests.AtomicCommit;

/// <summary>Calls that write the same key, with only scripted faults.</summary>
public sealed class WaitingSpec
{
    public static TheoryData<CommitProtocol> Protocols => [CommitProtocol.TwoPhase, CommitProtocol.PaxosCommit];

    /// <summary>In Paxos Commit, these few calls would be stacked instead of queued.</summary>
    [Fact]
    public void A_full_queue_should_refuse_the_newcomer()
    {
        var shop = Open(CommitProtocol.TwoPhase, new CommitSettings { MaxWaitingCalls = 2 });
        shop.Resources[0].Host.Disk.NextWriteTakes = Schedule.Second;

        Call[] calls = [Write(shop, "p1"), Write(shop, "p1"), Write(shop, "p1"), Write(shop, "p2", "p1")];
        Pass(shop, 5);

        Assert.All(calls[..3], call => Assert.IsType<Step.Committed>(call.Outcome));
        var abort = Assert.IsType<Step.Aborted>(calls[3].Outcome).Abort;
        Assert.Equal((AbortCause.Overloaded, 1), (abort.Cause, abort.Participant));
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public void A_commit_should_cost_each_participant_two_rows_however_long_it_waits(CommitProtocol protocol)
    {
        var shop = Open(protocol, new CommitSettings());
        shop.Resources[0].Host.Disk.EachWriteTakes = 200 * Schedule.Millisecond;

        var calls = Enumerable.Range(0, 20).Select(_ => Write(shop, "p1", "p2")).ToList();
        Pass(shop, 15);

        Assert.All(calls, call => Assert.IsType<Step.Committed>(call.Outcome));
        Assert.All(shop.Resources, entity => Assert.Equal(2 * calls.Count, entity.Host.Disk.Durable.Count));
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public void A_call_should_wait_for_a_dead_participant_without_holding_other_keys(CommitProtocol protocol)
    {
        var shop = Open(protocol, new CommitSettings());
        shop.Resources[1].Host.Node.Crash();

        var (blocked, younger) = (Write(shop, "p1", "p2"), Write(shop, "p1"));
        Pass(shop, 30);

        Assert.IsType<Step.Committed>(younger.Outcome);
        Assert.Null(blocked.Outcome);
        Assert.Single(blocked.Attempts);

        shop.Resources[1].Host.Node.Start();
        Pass(shop, 5);

        Assert.IsType<Step.Committed>(blocked.Outcome);
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public void A_call_should_commit_although_the_voters_forget_later_transactions_while_it_waits(CommitProtocol protocol)
    {
        var shop = Open(protocol, new CommitSettings { MaxOutcomes = 5 });
        shop.Resources[0].Host.Disk.EachWriteTakes = 200 * Schedule.Millisecond;

        var calls = Enumerable.Range(0, 100).Select(i => Write(shop, i < 10 ? "p1" : "p2")).ToList();
        Pass(shop, 30);

        Assert.All(calls, call => Assert.IsType<Step.Committed>(call.Outcome));
    }

    [Fact]
    public void A_former_instance_should_write_before_it_acknowledges_the_commit_of_an_attempt_in_its_queue()
    {
        var former = new ParticipantRole("p1", new CommitSettings(), isOneJournal: true);
        var (voter, effects) = (new RoleAddress(Role.Coordinator, "n1"), new Effects());
        var first = new Transaction(new TransactionId("t1"), 1, CommitProtocol.TwoPhase, voter.Node, ["p1"], [], 1);
        var queued = first with { Id = new TransactionId("t2"), Serial = 2 };
        foreach (var attempt in new[] { first, queued })
            former.Receive(default, voter, new Prepare(attempt, Operation.None, new RequestTag(1, 0, 0, IsRepeatable: true)), effects);
        effects.Clear();

        former.Receive(default, voter, new Decide(queued, Decision.Commit), effects);

        Assert.Equal([EffectKind.Persist, EffectKind.TellWhenDurable, EffectKind.SendWhenDurable], effects.Items.Select(e => e.Kind));
        Assert.Null(former.Find(queued.Id));
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public void Commands_and_transactions_should_take_turns_when_both_exceed_the_capacity(CommitProtocol protocol)
    {
        var shop = Open(protocol, new CommitSettings());
        var entity = (Entity)shop.Resources[0];
        entity.Host.Disk.EachWriteTakes = 30 * Schedule.Millisecond;

        for (var i = 0; i < 60; i++)
        {
            Write(shop, "p1", "p2");
            entity.Commands.Submit(new EntityCommands.Command($"command-{i}", new Access("B"), Start: 0));
        }

        // Stacked votes share a turn. And a further vote may be cast while the message of a command waits for the first.
        var turns = protocol == CommitProtocol.PaxosCommit ? "^(A+B+){5,}A*$" : "^(A{1,2}B+){5,}A{0,2}$";
        Assert.Matches(turns, string.Concat(entity.Writes.Select(write => write.Key)));
    }

    [Fact]
    public void An_attempt_behind_commands_should_wound_a_younger_transaction_on_other_keys()
    {
        var role = new ParticipantRole("p1", new CommitSettings(), isOneJournal: true);
        var (voter, effects) = (new RoleAddress(Role.Coordinator, "n1"), new Effects());
        var younger = new Transaction(new TransactionId("t1"), 1, CommitProtocol.TwoPhase, voter.Node, ["p1", "p2"], [], 1);
        var older = younger with { Id = new TransactionId("t2"), Serial = 2 };
        role.Receive(default, voter, new Prepare(younger, Operation.None, new RequestTag(1, 0, 0, true) { Timestamp = 9 }), effects);
        role.Answer(default, younger.Id, Vote.Yes, reason: null, effects);
        role.PauseVotes();
        role.Receive(default, voter, new Prepare(older, Operation.None, new RequestTag(2, 0, 0, true)), effects);
        effects.Clear();

        role.Receive(default, default, new WoundsDue(), effects);

        Assert.Equal([new Wound(younger)], effects.Items.Select(effect => effect.Message));
    }

    private static Shop Open(CommitProtocol protocol, CommitSettings settings)
    {
        var plan = TransactionsPlan.None with { Protocol = protocol, Participants = 2, Settings = settings };
        var world = new World(seed: 1, plan.Faults, new Trace()) { Oracles = Oracles.AllBut(["AC3"]) };
        var shop = new Shop(world, new RequestsPlan(plan), new RequestCores());
        foreach (var node in world.All)
            node.Start();
        Pass(shop, 0.3);
        return shop;
    }

    private static Call Write(Shop shop, params string[] entities)
    {
        var parts = entities.Select(name => (name, new Access("A")));
        var request = new ShopRequest((ulong)shop.NextNumber(), 0, IsRepeatable: true, [.. parts]);
        var call = new Call(request, CallKind.Execute, TimeSpan.MaxValue);
        shop.Begin(shop.Clients[0], call);
        Pass(shop, 0.05);
        return call;
    }

    private static void Pass(Shop shop, double seconds) => shop.Bank.World.Pass((long)(seconds * Schedule.Second));
}

using Akka.Actor;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;
using Akka.Consensus.Transactions;
using Google.Protobuf;
using Xunit;
using Proto = Akka.Consensus.Serialization.Proto;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Transactions that hold replicated locks.</summary>
public sealed class LocksParticipantSpec(TransactionNode node) : IClassFixture<TransactionNode>
{
    private static int _last;

    private readonly string _name = $"locks-{Interlocked.Increment(ref _last)}";

    private IReplicatedLocks Locks => ReplicatedLocks.Get(node.System);

    [Theory(DisplayName = "A transaction should hold its locks from the vote until the decision, and then release them")]
    [InlineData(Vote.Yes)]
    [InlineData(Vote.No)]
    public async Task A_transaction_should_hold_its_locks_until_the_decision(Vote other)
    {
        var (committing, gate, _) = await BeginAsync(new HoldLocks([new($"{_name}/a"), new($"{_name}/b", LockMode.Shared)]));

        Assert.Null(await Locks.Get($"{_name}/a").TryAcquireAsync());
        Assert.Null(await Locks.Get($"{_name}/b").TryAcquireAsync());
        await using (var read = await Locks.Get($"{_name}/b", new LockOptions { Mode = LockMode.Shared }).TryAcquireAsync())
            Assert.NotNull(read);

        gate.Tell(other);

        Assert.Equal<TransactionOutcome>(other == Vote.Yes ? new Committed() : new Aborted("the gate was closed"), await committing);
        await AssertFreeAsync($"{_name}/a");
        await AssertFreeAsync($"{_name}/b");
    }

    [Fact(DisplayName = "A transaction should acquire the requested number of permits of a semaphore")]
    public async Task A_transaction_should_take_permits()
    {
        var (committing, gate, _) = await BeginAsync(new HoldLocks([new LockDemand(_name, LockMode.Permits) { Count = 2, Permits = 3 }]));

        Assert.Null(await Locks.GetSemaphore(_name, 3, 2).TryAcquireAsync());
        await using (var one = await Locks.GetSemaphore(_name, 3).TryAcquireAsync())
            Assert.NotNull(one);

        gate.Tell(Vote.Yes);
        Assert.Equal(new Committed(), await committing);
    }

    [Fact(DisplayName = "A transaction that needs a lock held by another owner should abort and keep none of its other locks")]
    public async Task A_transaction_that_wants_a_lock_of_another_should_be_aborted()
    {
        await using var held = await Locks.Get($"{_name}/b").AcquireAsync(Patience);

        var outcome = await node.CommitAsync((Start(), HoldLocks.Of($"{_name}/a", $"{_name}/b")));

        Assert.Contains("is held by another", Assert.IsType<Aborted>(outcome).Reason, StringComparison.Ordinal);
        await AssertFreeAsync($"{_name}/a");
    }

    [Fact(DisplayName = "An invalid set of locks should be rejected at the call")]
    public void Locks_that_cannot_be_held_should_be_refused()
    {
        Assert.Contains("1 to 64 locks", Assert.Throws<ArgumentException>(() => HoldLocks.Of()).Message, StringComparison.Ordinal);
        Assert.Contains("only once", Assert.Throws<ArgumentException>(() => HoldLocks.Of("a", "a")).Message, StringComparison.Ordinal);
        Assert.Contains("name", Assert.Throws<ArgumentException>(() => HoldLocks.Of("")).Message, StringComparison.Ordinal);
        string[] tooMany = [.. Enumerable.Range(1, 65).Select(i => $"{i}")];
        Assert.Contains("1 to 64 locks", Assert.Throws<ArgumentException>(() => HoldLocks.Of(tooMany)).Message, StringComparison.Ordinal);
        Assert.Contains("invalid", Assert.Throws<ArgumentException>(() => new HoldLocks([new LockDemand("a", LockMode.Permits)])).Message,
            StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A non-lock or unreadable operation should be refused without affecting the locks of other transactions")]
    public async Task An_operation_that_cannot_be_read_should_cost_nobody_his_locks()
    {
        var (committing, gate, participant) = await BeginAsync(HoldLocks.Of(_name));

        Assert.Contains("takes locks", Assert.IsType<Aborted>(await node.CommitAsync((participant, new Move("ada", 1)))).Reason,
            StringComparison.Ordinal);
        Assert.Contains("65 items", Assert.IsType<Aborted>(await node.CommitWrittenAsync(participant, TooManyLocks())).Reason,
            StringComparison.Ordinal);
        Assert.IsType<Aborted>(await node.CommitWrittenAsync(participant, new Operation(98_765, "nobody's", new Value([1]))));

        Assert.Null(await Locks.Get(_name).TryAcquireAsync());
        gate.Tell(Vote.Yes);
        Assert.Equal(new Committed(), await committing);
    }

    private static Operation TooManyLocks()
    {
        var locks = new Proto.HoldLocks();
        locks.Locks.AddRange(Enumerable.Range(1, 65).Select(i => new Proto.LockDemand { Name = $"{i}" }));
        return new Operation(2711, "T1", new Value(locks.ToByteArray()));
    }

    [Theory(DisplayName = "An in-doubt transaction should still be decided after a crash or an operator has caused the loss of its locks")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_transaction_whose_locks_are_lost_should_be_decided_all_the_same(bool crashes)
    {
        var (committing, gate, participant) = await BeginAsync(HoldLocks.Of(_name));
        if (crashes)
            await node.CrashAsync(participant);
        else
            Assert.True(await Locks.ForceReleaseAsync(_name, (await Locks.ListAsync(_name))[0].Token, "a spec"));

        await AssertFreeAsync(_name);
        gate.Tell(Vote.Yes);
        if (crashes)
            Start();

        Assert.Equal(new Committed(), await committing);
    }

    private IActorRef Start() => node.System.ActorOf(LocksParticipant.Props(_name), _name);

    /// <summary>Begins a transaction that stays undecided until its gate is sent a vote, and waits until the locks are acquired.</summary>
    private async Task<(Task<TransactionOutcome> Committing, IActorRef Gate, IActorRef Participant)> BeginAsync(HoldLocks operation)
    {
        var (participant, gate) = (Start(), node.System.ActorOf(Props.Create(() => new Gate(_name)), $"gate-{_name}"));
        var committing = node.CommitAsync((participant, operation), (gate, new Move("", 0)));
        await UntilAsync(() => node.CountEvents(_name) == 2);
        return (committing, gate, participant);
    }

    private async Task AssertFreeAsync(string name)
    {
        await using var held = await Locks.Get(name).AcquireAsync(Patience);
        Assert.Equal(LockState.Held, held.State);
    }
}

using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Serialization;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>The calls of an entity after a commit and after a recovery.</summary>
public sealed class CommitHookSpec(TransactionNode node) : IClassFixture<TransactionNode>
{
    private readonly ConcurrentQueue<string> _calls = [];

    [Fact(DisplayName = "The hook should see each applied operation once, with its state and id, and no read, abort or replay")]
    public async Task The_hook_should_see_only_new_commits()
    {
        var (till, gate) = (Start("hooked"), node.System.ActorOf(Props.Create(() => new Gate("closed"))));
        var (generated, longId) = (node.Begin(new(), (till, new Move("ada", 4))), new string('x', 128));
        await RunAsync("order.1", till, 1);
        await RunAsync("order.1", till, 1);
        await RunAsync(longId, till, 2);
        await generated.ExecuteAsync(Patience);
        await UntilFreeAsync(till);
        await node.Begin(new() { Id = "once.0123456789abcdef" }, (till, new Move("ada", 8))).CommitAsync(Patience);
        await RunAsync("read", till, 0);
        await UntilFreeAsync(till);
        var aborted = node.Begin(new(), (till, new Move("ada", 100)), (gate, "any")).ExecuteAsync(Patience);
        await UntilAsync(() => till.Ask<bool>("is held", Patience));
        gate.Tell(Vote.No);
        Assert.IsType<Aborted>(await aborted);
        await UntilFreeAsync(till);
        await till.Ask<long>(new Move("ada", 16), Patience);
        await node.CrashAsync(till);

        await Start("hooked").Ask<bool>("is held", Patience);

        Assert.Equal(["recovered 0", "order.1: 1, 1", $"{longId}: 2, 3", $"{generated.Id}: 4, 7", "once.0123456789abcdef: 8, 15",
            ": 16, 31", "recovered 31"], _calls);
    }

    [Fact(DisplayName = "A commit that arrives after a restart should reach the hook of the new incarnation")]
    public async Task A_recovered_vote_should_reach_the_hook()
    {
        var (till, gate) = (Start("restarted"), node.System.ActorOf(Props.Create(() => new Gate("late"))));
        var order = node.Begin(new() { Id = "order" }, (till, new Move("ada", 1)), (gate, "any")).ExecuteAsync(Patience);
        await UntilAsync(() => node.CountEvents("restarted") == 1);
        await node.CrashAsync(till);
        await Start("restarted").Ask<bool>("is held", Patience);

        gate.Tell(Vote.Yes);

        Assert.IsType<Committed>(await order);
        await UntilAsync(() => _calls.Count == 3);
        Assert.Equal(["recovered 0", "recovered 0", "order: 1, 1"], _calls);
    }

    [Fact(DisplayName = "Hooks that throw should be logged, and should neither restart the entity nor stop a change")]
    public async Task A_failing_hook_should_harm_nothing()
    {
        var errors = Task.WhenAll(node.ErrorAsync("Recovered of failing threw"), node.ErrorAsync("OnCommitted of failing threw"));
        var till = Start("failing", throws: true);

        Assert.IsType<Committed>(await RunAsync("order", till, 1));
        await UntilFreeAsync(till);
        Assert.Equal(3, await till.Ask<long>(new Move("ada", 2), Patience));

        Assert.All(await errors.WaitAsync(Patience), error => Assert.Contains("a mistake", error, StringComparison.Ordinal));
        Assert.Equal(["recovered 0", "order: 1, 1", ": 2, 3"], _calls);
    }

    [Fact(DisplayName = "A message that stops the entity should not overtake the hook")]
    public async Task A_graceful_stop_should_wait_for_the_hook()
    {
        var till = Start("stopping");

        _ = RunAsync("last", till, 9);

        await till.WatchAsync().WaitAsync(Patience);
        Assert.Equal(["recovered 0", "last: 9, 9"], _calls);
    }

    private static Task UntilFreeAsync(IActorRef till) => UntilAsync(async () => !await till.Ask<bool>("is held", Patience));

    private Task<TransactionOutcome> RunAsync(string id, IActorRef till, long amount) =>
        node.Begin(new() { Id = id }, (till, new Move("ada", amount))).ExecuteAsync(Patience);

    private IActorRef Start(string name, bool throws = false) =>
        node.System.ActorOf(Props.Create(() => new Till(name, _calls, throws)), name);

    private sealed class Till(string name, ConcurrentQueue<string> calls, bool throws) : TransactionalActor<long>(0)
    {
        public override string PersistenceId => name;

        protected override bool AroundReceive(Receive receive, object message)
        {
            if (name == "stopping" && message is Packet { Message: Decide { Decision: Decision.Commit } })
                Self.Tell("stop");
            return base.AroundReceive(receive, message);
        }

        protected override IEnumerable<string> KeysOf(object operation) => ["sum"];

        protected override Vote Check(long state, object operation, out string? reason)
        {
            reason = null;
            return operation is Move { Amount: 0 } ? Vote.ReadOnly : Vote.Yes;
        }

        protected override long Apply(long state, object operation) => state + ((Move)operation).Amount;

        protected override void Recovered(IReadOnlySet<TransactionId> known) => Note($"recovered {State}");

        protected override void OnCommitted(CommittedOperation committed) =>
            Note($"{committed.TransactionId}: {((Move)committed.Operation).Amount}, {State}");

        private protected override bool AwaitsVotes(object message) => message is not "is held";

        protected override void OnMessage(object message)
        {
            var sender = Sender;
            if (message is Move)
                TryChange(message, () => sender.Tell(State), out _);
            else if (message is "stop")
                Context.Stop(Self);
            else
                sender.Tell(HolderOf("sum") is not null);
        }

        private void Note(string call)
        {
            calls.Enqueue(call);
            if (throws)
                throw new InvalidOperationException("a mistake");
        }
    }
}

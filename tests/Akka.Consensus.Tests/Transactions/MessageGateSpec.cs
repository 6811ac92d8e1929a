using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.AtomicCommit.Entities;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Serialization;
using Akka.Consensus.Transactions;
using Akka.Persistence;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>An entity's messages wait for its earlier writing votes, in their order.</summary>
public sealed class MessageGateSpec(TransactionNode node) : IClassFixture<TransactionNode>
{
    private readonly string _id = $"{Guid.NewGuid():n}";
    private readonly Script _script = new();
    private IActorRef _entity = null!;
    private bool _isSharded;

    [Theory]
    [InlineData(Vote.Yes, 2)]
    [InlineData(Vote.No, 1)]
    public async Task A_message_should_wait_for_an_undecided_write_while_other_keys_commit(Vote vote, long expected)
    {
        await StartAsync();
        var gate = await VoteAsync("a");
        var balance = _entity.Ask<long>("balance", Patience);
        await CommitAsync("b");
        Assert.False(balance.IsCompleted);

        gate.Tell(vote);

        Assert.Equal(expected, await balance);
    }

    [Fact]
    public async Task A_message_should_wait_for_a_recovered_vote()
    {
        await StartAsync();
        var gate = await VoteAsync("a");
        await node.CrashAsync(_entity);
        await StartAsync();
        var balance = _entity.Ask<long>("balance", Patience);
        await CommitAsync("b");

        gate.Tell(Vote.Yes);

        Assert.Equal(2, await balance);
    }

    [Fact]
    public async Task A_message_should_wait_neither_for_a_read_nor_for_a_later_write()
    {
        await StartAsync();
        var (read, earlier) = (await VoteAsync("read"), await VoteAsync("a"));
        var balance = _entity.Ask<long>("balance", Patience);
        var later = await VoteAsync("b");

        earlier.Tell(Vote.Yes);

        Assert.Equal(1, await balance);
        Array.ForEach([read, later], gate => gate.Tell(Vote.Yes));
    }

    [Fact]
    public async Task A_message_that_arrives_with_the_decision_should_not_overtake_a_held_one()
    {
        _script.WhenDecisionIsStored = "second";
        await StartAsync();
        var gate = await VoteAsync("a");
        _entity.Tell("first");

        gate.Tell(Vote.Yes);

        await AssertSeenAsync("first", "second");
    }

    [Fact]
    public async Task An_unstashed_message_should_not_wait_behind_a_later_one()
    {
        await StartAsync();
        Tell("close", "first");
        var earlier = await VoteAsync("a");
        Tell("open");
        var later = await VoteAsync("b");
        Tell("second");

        earlier.Tell(Vote.Yes);
        await AssertSeenAsync("close", "open");
        later.Tell(Vote.Yes);

        await AssertSeenAsync("close", "open", "first", "second");
    }

    [Fact]
    public async Task A_message_that_a_hook_unstashes_should_not_wait_behind_a_later_one()
    {
        await StartAsync(hasHook: true);
        Tell("close", "first");
        var (earlier, later) = (await VoteAsync("a"), await VoteAsync("b"));
        Tell("second");

        earlier.Tell(Vote.Yes);
        await AssertSeenAsync("close", "hook a");
        later.Tell(Vote.Yes);

        await AssertSeenAsync("close", "hook a", "hook b", "first", "second");
    }

    [Fact]
    public async Task A_single_unstashed_message_should_come_before_the_held_ones()
    {
        await StartAsync();
        Tell("close", "first", "never");
        var gate = await VoteAsync("a");
        Tell("open for one", "second");
        await CommitAsync("b");

        gate.Tell(Vote.Yes);

        await AssertSeenAsync("close", "open for one", "first", "second");
    }

    [Fact]
    public async Task A_failed_callback_should_not_strand_a_message_if_the_supervisor_resumes()
    {
        var parent = node.System.ActorOf(Props.Create(() => new Resumer(Props.Create(() => new Listener(_id, _script)))));
        _entity = await parent.Ask<IActorRef>("child", Patience);
        await _entity.Ask<long>("balance", Patience);

        Tell("command in a failing callback");

        await AssertSeenAsync("command in a failing callback", "next command");
    }

    [Fact]
    public async Task A_scheduled_PoisonPill_should_wait_for_held_messages()
    {
        await StartAsync();
        var gate = await VoteAsync("a");
        Tell("first");
        var scheduler = node.System.Scheduler;
        scheduler.ScheduleTellOnce(TimeSpan.Zero, _entity, PoisonPill.Instance, ActorRefs.NoSender);
        scheduler.ScheduleTellOnce(TimeSpan.FromMilliseconds(50), gate, Vote.Yes, ActorRefs.NoSender);

        await _entity.WatchAsync().WaitAsync(Patience);
        Assert.Equal(["first"], _script.Seen);
    }

    [Fact]
    public async Task A_restart_should_keep_the_order_of_held_messages()
    {
        await StartAsync();
        var earlier = await VoteAsync("a");
        Tell("fail", "first");
        var later = await VoteAsync("b");
        Tell("second");

        earlier.Tell(Vote.Yes);
        await AssertSeenAsync("fail");
        later.Tell(Vote.Yes);

        await AssertSeenAsync("fail", "first", "second");
    }

    [Theory]
    [InlineData(CommitProtocol.PaxosCommit)]
    [InlineData(CommitProtocol.TwoPhase)]
    public async Task What_follows_an_answer_should_see_the_commit_and_free_keys(CommitProtocol protocol)
    {
        await StartShardedAsync();
        for (var i = 1; i <= 20; i++)
        {
            Assert.IsType<Committed>(await Begin("a", protocol).ExecuteAsync(Patience));
            Assert.IsType<Committed>(await Begin("a", protocol).CommitAsync(Patience));
            Assert.IsType<Committed>(await Begin("a", protocol).ExecuteAsync(Patience));
            Assert.Equal(3 * i, await _entity.Ask<long>("balance", Patience));
        }
    }

    [Theory]
    [InlineData(null)]
    [InlineData("akka.actor.mailbox.unbounded-deque-based")]
    public async Task A_PoisonPill_should_wait_for_held_messages_commands_and_hooks(string? mailbox)
    {
        await StartAsync(hasHook: true, mailbox);
        var gate = await VoteAsync("a");
        Tell("first", "command", "command", PoisonPill.Instance, "too late");

        gate.Tell(Vote.Yes);

        await _entity.WatchAsync().WaitAsync(Patience);
        Assert.Equal(["hook a", "first", "command", "stored", "command", "stored"], _script.Seen);
    }

    [Fact]
    public async Task A_PoisonPill_should_not_overtake_the_hook_of_a_commit_that_is_being_written()
    {
        _script.WhenDecisionArrives = PoisonPill.Instance;
        await StartAsync(hasHook: true);

        await CommitAsync("a");

        await _entity.WatchAsync().WaitAsync(Patience);
        Assert.Equal(["hook a"], _script.Seen);
    }

    [Fact]
    public async Task A_held_message_should_not_stop_the_actor_while_a_later_commit_is_being_written()
    {
        _script.JoinsDecisions = true;
        await StartAsync(hasHook: true);
        var earlier = await VoteAsync("a");
        Tell("stop");
        var later = await VoteAsync("b");

        earlier.Tell(Vote.Yes);
        await UntilAsync(() => !_script.Decisions.IsEmpty);
        later.Tell(Vote.Yes);

        await _entity.WatchAsync().WaitAsync(Patience);
        Assert.Equal(["hook a", "hook b", "stop"], _script.Seen);
    }

    [Theory]
    [InlineData("passivate with a pill")]
    [InlineData("passivate")]
    public async Task A_shard_should_stop_an_entity_without_waiting_for_an_undecided_transaction(string request)
    {
        await StartShardedAsync();
        var entity = await _entity.Ask<IActorRef>("who", Patience);
        _script.WhenVoteIsStored = request is "passivate" ? "stop" : PoisonPill.Instance;

        var gate = await VoteAsync("a");

        await entity.WatchAsync().WaitAsync(Patience);
        gate.Tell(Vote.Yes);
        Assert.Equal(1, await _entity.Ask<long>("balance", Patience));
    }

    [Fact]
    public async Task A_full_gate_should_refuse_further_messages_but_not_a_PoisonPill()
    {
        await StartAsync();
        var gate = await VoteAsync("a");
        Tell([.. Enumerable.Repeat("held", MessageGate<long>.MaxMessages)]);

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => _entity.Ask<long>("balance", Patience));
        Tell(PoisonPill.Instance);
        gate.Tell(Vote.Yes);

        await _entity.WatchAsync().WaitAsync(Patience);
        Assert.Matches("10000 others are waiting", refusal.Message);
        Assert.Equal(MessageGate<long>.MaxMessages, _script.Seen.Count);
    }

    [Fact]
    public async Task Hooks_and_callbacks_should_get_a_copy_of_a_mutable_state()
    {
        _entity = node.System.ActorOf(Props.Create(() => new Basket(_id, _script.Seen)));

        await CommitAsync("a");
        Tell("b");

        await AssertSeenAsync("recovered: ", "committed: a", "stored: a b");
    }

    private void Tell(params object[] messages) => Array.ForEach(messages, _entity.Tell);

    private async Task StartAsync(bool hasHook = false, string? mailbox = null)
    {
        await UntilAsync(() => Consensus.Get(node.System).Peers.Identity.Membership.Level >= Versions.Sixth);
        var props = hasHook ? Props.Create(() => new HookedListener(_id, _script)) : Props.Create(() => new Listener(_id, _script));
        _entity = node.System.ActorOf(mailbox is null ? props : props.WithMailbox(mailbox), _id);
    }

    private async Task StartShardedAsync()
    {
        _isSharded = true;
        _entity = await ClusterSharding.Get(node.System).StartAsync(_id, id => Props.Create(() => new Listener(id, _script)),
            ClusterShardingSettings.Create(node.System), HashCodeMessageExtractor.Create(1, message => message is string ? _id : null));
    }

    private IAtomicTransaction Begin(string key, CommitProtocol protocol = CommitProtocol.PaxosCommit)
    {
        var transaction = node.Begin(new() { Protocol = protocol });
        if (_isSharded)
            transaction.EnlistEntity(_entity, _id, key);
        else
            transaction.Enlist(_entity, key);
        return transaction;
    }

    private async Task CommitAsync(string key) => Assert.IsType<Committed>(await Begin(key).ExecuteAsync(Patience));

    /// <returns>The other participant, which keeps the transaction undecided.</returns>
    private async Task<IActorRef> VoteAsync(string key)
    {
        var (gate, rows) = (node.System.ActorOf(Props.Create(() => new Gate(_id + key))), node.CountEvents(_id));
        var transaction = Begin(key);
        transaction.Enlist(gate, "");
        _ = transaction.ExecuteAsync(Patience);
        await UntilAsync(() => node.CountEvents(_id) > rows);
        return gate;
    }

    private async Task AssertSeenAsync(params string[] expected)
    {
        await UntilAsync(() => _script.Seen.Count >= expected.Length);
        Assert.Equal(expected, _script.Seen);
    }

    /// <summary>What the entity has done, and what happens to it at chosen moments.</summary>
    private sealed class Script
    {
        public ConcurrentQueue<string> Seen { get; } = [];

        public object? WhenDecisionArrives { get; set; }

        public object? WhenDecisionIsStored { get; set; }

        /// <summary>The message with which the entity asks to be passivated.</summary>
        public object? WhenVoteIsStored { get; set; }

        /// <summary>Whether the first decision is delayed until the second arrives, which then follows the first one's write.</summary>
        public bool JoinsDecisions { get; set; }

        public ConcurrentQueue<Envelope> Decisions { get; } = [];
    }

    private class Listener(string id, Script script) : TransactionalActor<long>(0)
    {
        private bool _isClosed;

        public override string PersistenceId => id;

        protected Script Script => script;

        protected override bool AroundReceive(Receive receive, object message)
        {
            if (message is Packet { Message: Decide decide })
            {
                if (script.JoinsDecisions)
                    return Delay(message, decide);
                if (script.WhenDecisionArrives is { } early)
                    Self.Tell(early);
            }

            if (message is WriteMessageSuccess { Persistent.Payload: Prepared } && script.WhenVoteIsStored is { } stop)
                Context.Parent.Tell(new Passivate(stop));
            if (message is WriteMessageSuccess { Persistent.Payload: BranchDecided })
            {
                if (script.WhenDecisionIsStored is { } late)
                    Self.Tell(late);
                if (script.Decisions.TryDequeue(out var second))
                    Self.Tell(second.Message, second.Sender);
            }

            return base.AroundReceive(receive, message);
        }

        protected override IEnumerable<string> KeysOf(object operation) => [(string)operation];

        protected override Vote Check(long state, object operation, out string? reason)
        {
            reason = null;
            return operation is "read" ? Vote.ReadOnly : Vote.Yes;
        }

        protected override long Apply(long state, object operation) => state + 1;

        protected override long ApplyFormerEvent(long state, object formerEvent) => state;

        protected override void OnMessage(object message)
        {
            if (message is "balance" or "who")
            {
                Sender.Tell(message is "who" ? Self : State);
                return;
            }

            if (_isClosed && message is not ("open" or "open for one"))
            {
                Stash.Stash();
                return;
            }

            script.Seen.Enqueue((string)message);
            _isClosed = message is "close";
            if (message is "open")
                Open();
            if (message is "open for one")
                Stash.Unstash();
            if (message is "command in a failing callback")
                RunCommand(turn => turn.Persist("noted", _ => FailAfterCommand()));
            if (message is "command")
                RunCommand(turn => turn.Persist("noted", _ => script.Seen.Enqueue("stored")));
            if (message is "stop")
                Context.Stop(Self);
            if (message is "fail")
                throw new InvalidOperationException("asked to fail");
        }

        protected void Open()
        {
            _isClosed = false;
            Stash.UnstashAll();
        }

        private void FailAfterCommand()
        {
            RunCommand(_ => script.Seen.Enqueue("next command"));
            throw new InvalidOperationException("asked to fail");
        }

        private bool Delay(object packet, Decide decide)
        {
            if (script.Decisions.TryPeek(out var first) && first.Message is Packet { Message: Decide known }
                && known.Transaction.Equals(decide.Transaction))
                return true;
            script.Decisions.Enqueue(new Envelope(packet, Sender));
            if (script.Decisions.Count == 2 && script.Decisions.TryDequeue(out first))
            {
                script.JoinsDecisions = false;
                Self.Tell(first.Message, first.Sender);
            }

            return true;
        }
    }

    private sealed class HookedListener(string id, Script script) : Listener(id, script)
    {
        protected override void OnCommitted(CommittedOperation committed)
        {
            Script.Seen.Enqueue($"hook {committed.Operation}");
            Open();
        }
    }

    private sealed class Resumer(Props child) : UntypedActor
    {
        protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(_ => Directive.Resume);

        protected override void OnReceive(object message) => Sender.Tell(Context.ActorOf(child));
    }

    private sealed class Basket(string id, ConcurrentQueue<string> seen) : TransactionalActor<List<string>>([])
    {
        public override string PersistenceId => id;

        protected override IEnumerable<string> KeysOf(object operation) => ["items"];

        protected override Vote Check(List<string> state, object operation, out string? reason)
        {
            reason = null;
            return Vote.Yes;
        }

        protected override List<string> Apply(List<string> state, object operation) => [.. state, (string)operation];

        protected override List<string> ApplyFormerEvent(List<string> state, object formerEvent) => Apply(state, formerEvent);

        protected override void Recovered(IReadOnlySet<TransactionId> known) => Note("recovered");

        protected override void OnCommitted(CommittedOperation committed) => Note("committed");

        protected override void OnMessage(object message) => RunCommand(turn => turn.Persist(message, _ => Note("stored")));

        private void Note(string moment)
        {
            seen.Enqueue($"{moment}: {string.Join(' ', State)}");
            State.Add("lost");
        }
    }
}

using System.Collections.Concurrent;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Persistence;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>A converted actor keeps its calls for snapshots and deletions after its first transaction.</summary>
public sealed class StoreRequestsSpec(TransactionNode node) : EntitySpec(node)
{
    private readonly Channel<object> _replies = Channel.CreateUnbounded<object>();

    [Fact]
    public async Task Each_snapshot_should_get_one_reply_and_keep_an_open_vote()
    {
        Start();
        var decide = await PrepareAsync("a", 40);

        Run(counter =>
        {
            counter.SaveSnapshot("own");
            counter.Change(2, () => counter.SaveSnapshot("own"));
            counter.SaveSnapshot("own");
        });

        foreach (var number in new[] { 1, 2, 2 })
            Assert.Equal(number, (await NextAsync<SaveSnapshotSuccess>()).Metadata.SequenceNr);
        Assert.Single(Assert.IsType<ParticipantCheckpoint>((await LoadSnapshotAsync())?.Snapshot).Branches);
        await RestartAsync<ConvertedCounter>();
        await decide(Vote.Yes);
        await AssertHealthyAsync(Converted, 42);
        Assert.Equal(0, _replies.Reader.Count);
    }

    [Fact]
    public async Task A_snapshot_at_a_stop_should_have_the_votes()
    {
        Start();
        await PrepareAsync("a", 40);
        Run(counter => counter.Change(2, () => { }));
        await UntilAsync(async () => await PeekAsync() == 2);

        Actor.Tell(new Action<ConvertedCounter, IActorContext>((counter, context) =>
        {
            counter.SaveSnapshot(new PayIn("", 2));
            context.Stop(context.Self);
        }));

        await UntilAsync(async () => await LoadSnapshotAsync() is not null);
        Assert.IsType<ParticipantCheckpoint>((await LoadSnapshotAsync())?.Snapshot);
    }

    [Fact]
    public async Task The_replies_to_the_calls_of_a_conversion_should_outlast_its_end()
    {
        Start();

        Run(counter =>
        {
            counter.SaveSnapshot(new PayIn("", 0));
            counter.Change(2, () => { });
        });

        await NextAsync<SaveSnapshotSuccess>();
        await AssertHealthyAsync(Converted, 2);
    }

    [Fact]
    public async Task Deleting_everything_should_spare_what_recovery_needs()
    {
        Start();
        var decide = await PrepareAsync("a", 40);

        Run(counter => counter.Change(2, () => counter.DeleteMessages(long.MaxValue)));
        Assert.Equal(2, (await NextAsync<DeleteMessagesSuccess>()).ToSequenceNr);
        Run(counter => counter.DeleteSnapshots(SnapshotSelectionCriteria.Latest));
        Assert.Equal(1, (await NextAsync<DeleteSnapshotsSuccess>()).Criteria.MaxSequenceNr);
        Run(counter => counter.DeleteSnapshot(2));
        await NextAsync<DeleteSnapshotFailure>();
        Run(counter => counter.DeleteSnapshot(1));
        await NextAsync<DeleteSnapshotSuccess>();

        await StartAsync(Converted);
        Assert.Equal((2, null), (await PeekAsync(), Problem));
        Node.Execute($"UPDATE snapshot SET persistence_id = 'away' WHERE persistence_id = '{Id}'");
        await StartAsync(Converted);
        Assert.Matches("accept-missing-events", await ChangeAsync(1));
        Node.Execute($"UPDATE snapshot SET persistence_id = '{Id}' WHERE persistence_id = 'away'");
        await StartAsync(Converted);
        await decide(Vote.Yes);
        await AssertHealthyAsync(Converted, 42);
    }

    [Fact]
    public async Task A_failing_store_should_cost_neither_the_newest_snapshot_nor_an_event()
    {
        Start();
        Run(counter => counter.Change(2, () => counter.SaveSnapshot("own")));
        await NextAsync<SaveSnapshotSuccess>();
        foreach (var change in new[] { "INSERT", "UPDATE" })
        {
            Node.Execute($"CREATE TRIGGER [{change} {Id}] BEFORE {change} ON snapshot WHEN new.persistence_id = '{Id}' "
                + "BEGIN SELECT raise(FAIL, 'The disk is full.'); END");
        }

        Run(counter => counter.SaveSnapshot("own"));
        await NextAsync<SaveSnapshotSuccess>();
        Run(counter => counter.Change(40, () => counter.SaveSnapshot("own")));
        await NextAsync<SaveSnapshotFailure>();
        Run(counter => counter.DeleteMessages(2));

        Assert.Matches("The disk is full", (await NextAsync<DeleteMessagesFailure>()).Cause.Message);
        Assert.Equal(2, Node.CountEvents(Id));
    }

    [Fact]
    public async Task An_actor_with_missing_events_should_get_its_failures()
    {
        await StoreAsync(Change(1), Change(2));
        DeleteFirstEvent();
        Start();

        Run(counter => counter.SaveSnapshot("own"));
        await NextAsync<SaveSnapshotFailure>();
        Run(counter => counter.DeleteMessages(2));
        await NextAsync<DeleteMessagesFailure>();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_sharded_entity_should_not_delete_the_events_that_fence_it(bool hasTransactions)
    {
        var run = await StartShardedAsync();
        if (hasTransactions)
            run(counter => counter.Change(0, () => { }));

        run(counter => counter.Command(turn => turn.Persist(new PayIn("", 1), _ => counter.DeleteMessages(counter.LastSequenceNr))));

        Assert.Matches("prune-events-after.*turn.EraseAsync", (await NextAsync<DeleteMessagesFailure>()).Cause.Message);
        Assert.Equal(hasTransactions ? 2 : 1, Node.CountEvents(Id));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_sharded_entity_should_erase_its_data_and_continue(bool hasTransactions)
    {
        var (run, secret) = (await StartShardedAsync(), $"secret-{Guid.NewGuid():N}");
        run(counter => counter.Command(turn => turn.Persist(new PayIn(secret, 40), paid => counter.SaveSnapshot(paid))));
        await NextAsync<SaveSnapshotSuccess>();
        if (hasTransactions)
        {
            var deposit = Node.Begin(new());
            deposit.EnlistEntity(ClusterSharding.Get(System).ShardRegion(Id), Id, new Move(secret, 2));
            Assert.IsType<Committed>(await deposit.ExecuteAsync(Patience));
        }

        run(counter => counter.Command(turn => _replies.Writer.TryWrite(turn.EraseAsync(new PayIn("", 1 - counter.Value)))));
        await ErasureAsync();

        Assert.Equal(0L, Node.Execute($"SELECT count(*) FROM journal WHERE instr(message, CAST('{secret}' AS BLOB))"));
        Assert.Equal(0L, Node.Execute($"SELECT count(*) FROM snapshot WHERE instr(snapshot, CAST('{secret}' AS BLOB))"));
        Assert.Equal(0, _replies.Reader.Count);
        await AssertHealthyAsync(Converted, 1);
    }

    [Fact]
    public async Task An_erasure_should_drop_the_results_and_keep_the_ids()
    {
        var (run, region) = (await StartShardedAsync(), ClusterSharding.Get(System).ShardRegion(Id));
        Assert.True((await DepositAsync()).HasResults());

        run(counter => counter.Command(turn => _replies.Writer.TryWrite(turn.EraseAsync(new PayIn("", -counter.Value)))));
        await ErasureAsync();

        Assert.False((await DepositAsync()).HasResults());
        Assert.Equal(0L, Node.Execute($"SELECT count(*) FROM snapshot WHERE persistence_id = '{Id}' AND instr(snapshot, '987654321')"));

        async Task<Committed> DepositAsync()
        {
            var deposit = Node.Begin(new() { Id = $"deposit-{Id}" });
            deposit.EnlistEntity(region, Id, new Move("ada", 987654321));
            return Assert.IsType<Committed>(await deposit.ExecuteAsync(Patience));
        }
    }

    [Fact]
    public async Task An_erasure_should_delete_nothing_without_its_snapshot()
    {
        Start();
        Node.Execute($"CREATE TRIGGER [full {Id}] BEFORE INSERT ON snapshot WHEN new.persistence_id = '{Id}' "
            + "BEGIN SELECT raise(FAIL, 'The disk is full.'); END");

        Run(counter => counter.Command(turn => _replies.Writer.TryWrite(turn.EraseAsync(new PayIn("", 1)))));

        Assert.Matches("The disk is full", (await Assert.ThrowsAsync<InvalidOperationException>(ErasureAsync)).Message);
        await AssertHealthyAsync(Converted, 1);
    }

    [Fact]
    public async Task An_erasure_should_fail_if_its_actor_stops_first()
    {
        Start();

        Actor.Tell(new Action<ConvertedCounter, IActorContext>((counter, context) => counter.Command(turn =>
        {
            _replies.Writer.TryWrite(turn.EraseAsync(new PayIn("", 1)));
            context.Stop(context.Self);
        })));

        Assert.Matches("has stopped", (await Assert.ThrowsAsync<InvalidOperationException>(ErasureAsync)).Message);
    }

    [Fact]
    public async Task No_reply_should_come_from_the_actor_itself()
    {
        await StoreAsync(Change(1));
        var senders = new ConcurrentQueue<IActorRef>();
        Actor = System.ActorOf(Props.Create<Answering>(Id, senders), Id);

        Run(counter =>
        {
            counter.SaveSnapshot("own");
            counter.DeleteMessages(1);
            counter.DeleteMessages(1000);
            counter.DeleteSnapshots(SnapshotSelectionCriteria.Latest);
            counter.DeleteSnapshot(1);
        });

        await UntilAsync(() => senders.Count >= 5);
        Assert.DoesNotContain(Actor, senders);
    }

    [Fact]
    public async Task The_refusal_of_a_command_of_the_actor_should_not_come_from_itself()
    {
        await StoreAsync(Change(1), Change(2));
        DeleteFirstEvent();
        var senders = new ConcurrentQueue<IActorRef>();
        Actor = System.ActorOf(Props.Create<Answering>(Id, senders), Id);

        Actor.Tell("next", Actor);

        await UntilAsync(() => !senders.IsEmpty);
        Assert.DoesNotContain(Actor, senders);
    }

    private async Task ErasureAsync() =>
        await Assert.IsAssignableFrom<Task>(await _replies.Reader.ReadAsync().AsTask().WaitAsync(Patience)).WaitAsync(Patience);

    private async Task<Action<Action<ConvertedCounter>>> StartShardedAsync()
    {
        var region = await ClusterSharding.Get(System).StartAsync(Id, id => Props.Create<Listener>(id, _replies.Writer),
            ClusterShardingSettings.Create(System), HashCodeMessageExtractor.Create(1, _ => null));
        return habit => region.Tell(new ShardingEnvelope(Id, new Action<ConvertedCounter, IActorContext>((counter, _) => habit(counter))));
    }

    private void Start() => Actor = System.ActorOf(Props.Create<Listener>(Id, _replies.Writer), Id);

    private void Run(Action<ConvertedCounter> habit) =>
        Actor.Tell(new Action<ConvertedCounter, IActorContext>((counter, _) => habit(counter)));

    private async Task<TReply> NextAsync<TReply>() => Assert.IsType<TReply>(await _replies.Reader.ReadAsync().AsTask().WaitAsync(Patience));

    private sealed class Listener(string id, ChannelWriter<object> replies) : ConvertedCounter(id)
    {
        protected override void OnMessage(object message)
        {
            if (message is ISnapshotResponse or DeleteMessagesSuccess or DeleteMessagesFailure)
                replies.TryWrite(message);
            else
                base.OnMessage(message);
        }
    }

    /// <summary>Like an actor that answers each message that it does not know.</summary>
    private sealed class Answering(string id, ConcurrentQueue<IActorRef> senders) : ConvertedCounter(id)
    {
        protected override void OnMessage(object message)
        {
            if (message is Delegate or string)
                base.OnMessage(message);
            else
                senders.Enqueue(Sender);
        }
    }
}

using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Transactions;
using Akka.Persistence;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Messages that wait for an entity's votes keep their order.</summary>
public sealed class HeldReadsSpec(TransactionNode node) : IClassFixture<TransactionNode>
{
    private readonly string _id = $"{Guid.NewGuid():n}";
    private readonly List<string> _seen = [];

    [Fact]
    public async Task A_message_that_arrives_with_the_decision_should_not_overtake_a_held_one()
    {
        var entity = await StartAsync(withDecision: "second");
        var gate = await VoteAsync(entity, "a");
        entity.Tell("first");

        gate.Tell(Vote.Yes);

        Assert.Equal(["first", "second"], await SeenAsync(2));
    }

    [Fact]
    public async Task An_unstashed_message_should_not_wait_behind_a_later_one()
    {
        var entity = await StartAsync();
        entity.Tell("close");
        entity.Tell("first");
        var earlier = await VoteAsync(entity, "a");
        entity.Tell("open");
        var later = await VoteAsync(entity, "b");
        entity.Tell("second");

        earlier.Tell(Vote.Yes);

        Assert.Equal(["close", "open", "first", "second"], await SeenAsync(4));
        later.Tell(Vote.Yes);
    }

    [Fact]
    public async Task A_restart_should_keep_the_order_of_held_messages()
    {
        var entity = await StartAsync();
        var earlier = await VoteAsync(entity, "a");
        entity.Tell("fail");
        entity.Tell("first");
        var later = await VoteAsync(entity, "b");
        entity.Tell("second");

        earlier.Tell(Vote.Yes);

        Assert.Equal(["fail", "first", "second"], await SeenAsync(3));
        later.Tell(Vote.Yes);
    }

    [Fact]
    public async Task A_message_after_an_answer_should_see_the_commit()
    {
        var region = await StartAsync();
        for (var i = 0; i < 20; i++)
        {
            var (id, transaction) = ($"{_id}-{i}", node.Begin(new()));
            transaction.EnlistEntity(region, id, "a");
            Assert.IsType<Committed>(await transaction.ExecuteAsync(Patience));
            if (int.IsOddInteger(i))
            {
                (transaction = node.Begin(new())).EnlistEntity(region, id, "a");
                Assert.IsType<Committed>(await transaction.CommitAsync(Patience));
            }

            Assert.Equal(1 + (i % 2), await region.Ask<long>(new ShardingEnvelope(id, new GetBalance("")), Patience));
        }
    }

    [Fact]
    public async Task An_actor_that_does_not_move_should_lose_no_message_to_a_PoisonPill()
    {
        await StartAsync();
        var actor = node.System.ActorOf(Props.Create(() => new Listener(_id, _seen, null)));
        var gate = node.System.ActorOf(Props.Create(() => new Gate(_id)));
        _ = node.Begin(new(), (actor, "a"), (gate, "")).ExecuteAsync(TimeSpan.FromSeconds(5));
        await UntilAsync(() => node.CountEvents(_id) > 0);

        actor.Tell("first");
        await actor.GracefulStop(Patience);

        Assert.Equal(["first"], _seen);
    }

    private async Task<IActorRef> StartAsync(string? withDecision = null)
    {
        var peers = Consensus.Get(node.System).Peers;
        await UntilAsync(() => peers.Identity.Membership.Level >= Versions.Sixth);
        return await ClusterSharding.Get(node.System).StartAsync(_id, id => Props.Create(() => new Listener(id, _seen, withDecision)),
            ClusterShardingSettings.Create(node.System), HashCodeMessageExtractor.Create(1, message => message is string ? _id : null));
    }

    /// <returns>The other participant, which keeps the transaction undecided.</returns>
    private async Task<IActorRef> VoteAsync(IActorRef entity, string key)
    {
        var (gate, rows) = (node.System.ActorOf(Props.Create(() => new Gate(_id + key))), node.CountEvents(_id));
        var transaction = node.Begin(new(), (gate, ""));
        transaction.EnlistEntity(entity, _id, key);
        _ = transaction.ExecuteAsync(Patience);
        await UntilAsync(() => node.CountEvents(_id) > rows);
        return gate;
    }

    private async Task<List<string>> SeenAsync(int count)
    {
        await UntilAsync(() => _seen.Count == count);
        return _seen;
    }

    private sealed class Listener(string id, List<string> seen, string? withDecision) : TransactionalActor<long>(0)
    {
        private bool _isClosed;

        public override string PersistenceId => id;

        protected override bool AroundReceive(Receive receive, object message)
        {
            if (withDecision is not null && message is WriteMessageSuccess { Persistent.Payload: BranchDecided })
                Self.Tell(withDecision);
            return base.AroundReceive(receive, message);
        }

        protected override IEnumerable<string> KeysOf(object operation) => [(string)operation];

        protected override Vote Check(long state, object operation, out string? reason)
        {
            reason = null;
            return Vote.Yes;
        }

        protected override long Apply(long state, object operation) => state + 1;

        protected override void OnMessage(object message)
        {
            if (message is GetBalance)
            {
                Sender.Tell(State);
                return;
            }

            if (_isClosed && message is not "open")
            {
                Stash.Stash();
                return;
            }

            seen.Add((string)message);
            _isClosed = message is "close";
            if (message is "open")
                Stash.UnstashAll();
            if (message is "fail")
                throw new InvalidOperationException("asked to fail");
        }
    }
}

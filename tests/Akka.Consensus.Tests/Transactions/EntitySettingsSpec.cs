using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Persistence;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>The settings that decide whether an entity deletes, continues or waits.</summary>
public sealed class EntitySettingsSpec(EntitySettingsSpec.Configured configured) : IClassFixture<EntitySettingsSpec.Configured>
{
    private static readonly Rules<long> Sum = new(0, (sum, move) => sum + move.Amount, sum => sum);

    private TransactionNode Node => configured.Node;

    [Theory]
    [InlineData("local")]
    [InlineData("inmem")]
    [InlineData("sql")]
    public async Task No_event_should_be_deleted_for_a_snapshot_that_the_next_recovery_may_not_find(string store)
    {
        var plugin = $"akka.persistence.snapshot-store.{store}";
        var entity = Node.System.ActorOf(Props.Create<WithStore>(store, plugin));

        await UntilAsync(async () => await entity.Ask<string>(new Move("a", 1), Patience) == "done" && await NewestAsync() >= 40);

        Assert.Equal(await entity.Ask<long>("balance", Patience), Node.CountEvents(store));

        async Task<long?> NewestAsync() => (await Persistence.Persistence.Instance.Apply(Node.System).SnapshotStoreFor(plugin)
            .Ask<object>(new LoadSnapshot(store, SnapshotSelectionCriteria.Latest, long.MaxValue), Patience) as LoadSnapshotResult)
            ?.Snapshot?.Metadata.SequenceNr;
    }

    [Fact]
    public async Task An_operator_should_be_able_to_accept_the_loss_of_events()
    {
        var entity = Node.System.ActorOf(Sum.PropsOf("accepted"));
        for (var i = 0; i < 3; i++)
            await entity.Ask<string>(new Move("a", 1), Patience);
        await Node.CrashAsync(entity);
        Node.Execute("DELETE FROM journal WHERE persistence_id = 'accepted' AND sequence_number = 1");

        Assert.IsType<Committed>(await Node.CommitAsync((Node.System.ActorOf(Sum.PropsOf("accepted")), new Move("a", 1))));

        await UntilAsync(() => Node.Execute("SELECT count(*) FROM snapshot WHERE persistence_id = 'accepted'") is 1L);
    }

    [Fact]
    public async Task A_command_should_be_refused_after_its_timeout_and_no_longer_delay_other_keys()
    {
        var counter = Node.System.ActorOf(Props.Create<ConvertedCounter>("late"));
        var gate = Node.System.ActorOf(Props.Create<Gate>("late"));
        var stuck = Node.CommitAsync((counter, new Move("a", 100)), (gate, "wait"));
        await UntilAsync(() => Node.CountEvents("late") > 0);

        var refused = Assert.ThrowsAsync<InvalidOperationException>(() => counter.Ask<long>("next", Patience));

        Assert.IsType<Committed>(await Node.Begin(new(), (counter, new Move("b", 10))).ExecuteAsync(Patience));
        Assert.Matches("late has not run the command.*command-timeout", (await refused).Message);
        gate.Tell(Vote.Yes);
        await stuck;
        await UntilAsync(async () => await counter.Ask<long>("balance", Patience) == 110);
        Assert.Equal(111, await counter.Ask<long>("next", Patience));
    }

    [Theory]
    [InlineData("timer")]
    [InlineData("hook")]
    [InlineData("member")]
    public async Task A_command_without_a_sender_should_outlast_the_timeout(string origin)
    {
        var hasExpired = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var counter = Node.System.ActorOf(Props.Create<Expiring>(origin, hasExpired));
        var gate = Node.System.ActorOf(Props.Create<Gate>(origin));
        var stuck = Node.CommitAsync((counter, new Move("a", 100)), (gate, "wait"));
        await UntilAsync(() => Node.CountEvents(origin) > 0);

        if (origin == "timer")
            counter.Tell(new Action<ConvertedCounter, IActorContext>((it, _) => it.Timers.StartSingleTimer(1, "expire", TimeSpan.Zero)));
        else if (origin == "member")
            counter.Tell("expire", new RemoteDeadLetters());
        else
            await Node.Begin(new(), (counter, new Move("b", 0))).ExecuteAsync(Patience);
        await hasExpired.Task.WaitAsync(Patience);
        await Assert.ThrowsAsync<InvalidOperationException>(() => counter.Ask<long>("next", Patience));
        gate.Tell(Vote.No);
        await stuck;

        await UntilAsync(async () => await counter.Ask<long>("balance", Patience) == 1);
    }

    public sealed class Configured : IAsyncLifetime
    {
        private readonly DirectoryInfo _snapshots = Directory.CreateTempSubdirectory("akka-consensus-");

        public Configured() => Node = new()
        {
            Hocon = $$"""
                akka.consensus.transactions { accept-missing-events = "other, accepted", command-timeout = 100ms }
                akka.persistence.snapshot-store { local.dir = {{Quoted(_snapshots.FullName)}}, sql.snapshot-is-optional = true }
                """,
        };

        public TransactionNode Node { get; }

        public Task InitializeAsync() => Node.InitializeAsync();

        public async Task DisposeAsync()
        {
            await Node.DisposeAsync();
            _snapshots.Delete(recursive: true);
        }
    }

    private sealed class Expiring(string id, TaskCompletionSource hasExpired) : ConvertedCounter(id)
    {
        protected override void OnCommitted(CommittedOperation committed) => OnMessage("expire");

        protected override void OnMessage(object message)
        {
            base.OnMessage(message is "expire" ? "next" : message);
            if (message is "expire")
                hasExpired.SetResult();
        }
    }

    /// <summary>Akka.Remote delivers a message without a sender as one from the dead letters of its node.</summary>
    private sealed class RemoteDeadLetters : MinimalActorRef
    {
        public override ActorPath Path { get; } = ActorPath.Parse("akka.tcp://consensus@other:4053/deadLetters");

        public override IActorRefProvider Provider => throw new NotSupportedException();
    }

    private sealed class WithStore : Entity<long>
    {
        public WithStore(string id, string plugin)
            : base(id, Sum) => SnapshotPluginId = plugin;
    }
}

using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Runtime;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Sharded entities that take a snapshot every ten events, and delete events after a day.</summary>
public sealed class PrunedEventsSpec(PrunedEventsSpec.Pruning pruning) : IClassFixture<PrunedEventsSpec.Pruning>
{
    private static readonly TimeSpan Lease = TimeSpan.FromHours(6);
    private static readonly Rules<long> Sum = new(0, (sum, move) => sum + move.Amount, sum => sum);

    private TransactionNode Node => pruning.Node;

    private ExtendedActorSystem System => (ExtendedActorSystem)Node.System;

    [Fact]
    public async Task Only_old_events_should_be_deleted_although_the_entity_restarts()
    {
        for (var round = 1; round <= 5; round++)
        {
            await Task.WhenAll(StopAsync("tagged"), StopAsync("plain"));
            pruning.Time.Advance(Lease);
            Assert.True(round == 1 || FirstEvent("plain") == 1);
            await FillSnapshotAsync("tagged", upTo: 10 * round);
            await FillSnapshotAsync("plain", upTo: 10 * round);
        }

        await UntilAsync(() => FirstEvent("plain") > 1);

        Assert.Equal((10, 1), (FirstEvent("plain"), FirstEvent("tagged")));
        await StopAsync("plain");
        Assert.Equal(50, await AskAsync<long>("plain", "balance"));
        Assert.Empty(ParticipantProblems.Of(Node.System).Degrading);
    }

    [Theory]
    [InlineData("paused", false)]
    [InlineData("forgotten", true)]
    [InlineData("retired", true)]
    public async Task A_former_instance_should_not_write_in_place_of_a_deleted_event(string id, bool isRunning)
    {
        await AskAsync<string>(id, new Move("a", 1));

        // The successor's first row. An event adapter drops that of "retired".
        object first = id == "retired" ? new HarmlessGapsSpec.Viewed() : new Changed(Operations.Write(System, new Move("a", 0)));
        await System.ActorOf(Props.Create<JournalWriterActor>(id)).Ask<string>(first, Patience);
        pruning.Time.Advance(Lease / 2);
        if (isRunning)
        {
            pruning.Time.FireTimers();
            await UntilAsync(() => Account.Signals.ContainsKey(id));
        }

        // An actor with a fixed address deletes its events without waiting.
        var (successor, balance) = (Node.System.ActorOf(Sum.PropsOf(id)), 1);
        for (; FirstEvent(id) <= 2; balance++)
            await successor.Ask<string>(new Move("a", 1), Patience);
        await Node.CrashAsync(successor);
        pruning.Time.Advance(Lease / 2);

        pruning.Region.Tell(new ShardingEnvelope(id, new Move("a", 1000)));

        Assert.Equal(balance, await AskAsync<long>(id, "balance"));
        Assert.True(FirstEvent(id) > 2);
    }

    [Fact]
    public async Task An_idle_entity_should_keep_running_without_writes()
    {
        await AskAsync<string>("idle", new Move("a", 1));
        for (var reads = 1; reads <= 8; reads++)
        {
            pruning.Time.Advance(Lease / 4);
            pruning.Time.FireTimers();
            await UntilAsync(() => Account.Signals.GetValueOrDefault("idle") == 2 * reads);
        }

        Assert.Equal("done", await AskAsync<string>("idle", new Move("a", 1)));
        Assert.Equal(2, Node.CountEvents("idle"));
    }

    [Fact]
    public async Task A_busy_entity_should_keep_running_without_reads()
    {
        for (var writes = 0; writes < 4; writes++)
        {
            Assert.Equal("done", await AskAsync<string>("busy", new Move("a", 1)));
            pruning.Time.Advance(Lease / 2);
        }
    }

    private long FirstEvent(string id) =>
        (long)Node.Execute($"SELECT min(sequence_number) FROM journal WHERE persistence_id = '{id}' AND deleted = 0")!;

    private Task<T> AskAsync<T>(string id, object message) => pruning.Region.Ask<T>(new ShardingEnvelope(id, message), Patience);

    private async Task FillSnapshotAsync(string id, long upTo)
    {
        for (var i = 0; i < 10; i++)
            await AskAsync<string>(id, new Move("a", 1));
        await UntilAsync(() => Node.Execute($"SELECT max(sequence_number) FROM snapshot WHERE persistence_id = '{id}'") as long? == upTo);
    }

    private async Task StopAsync(string id)
    {
        var entity = await AskAsync<IActorRef>(id, new Action<Entity<long>, IActorContext>((_, context) =>
        {
            context.Parent.Tell(new Passivate(new Action<Entity<long>, IActorContext>((_, later) => later.Stop(later.Self))));
            context.Sender.Tell(context.Self);
        }));
        await entity.WatchAsync().WaitAsync(Patience);
    }

    public sealed class Pruning : IAsyncLifetime
    {
        public Pruning() => Node = new()
        {
            Hocon = $$"""
                akka.consensus.transactions.prune-events-after = 1d
                akka.persistence.journal.sql {
                  replay-filter.mode = off
                  event-adapters.retire = "{{typeof(HarmlessGapsSpec.Retire).AssemblyQualifiedName}}"
                  event-adapter-bindings { "{{typeof(HarmlessGapsSpec.Viewed).AssemblyQualifiedName}}" = retire }
                }
                """,
            Setup = new PruningClockSetup(Time),
        };

        public TransactionNode Node { get; }

        public IActorRef Region { get; private set; } = null!;

        internal ManualTime Time { get; } = new();

        public async Task InitializeAsync()
        {
            await Node.InitializeAsync();
            Region = await ClusterSharding.Get(Node.System).StartAsync("pruned", id => Props.Create<Account>(id),
                ClusterShardingSettings.Create(Node.System), HashCodeMessageExtractor.Create(1, _ => null));
        }

        public Task DisposeAsync() => Node.DisposeAsync();
    }

    /// <summary>A clock whose timers fire only on request, so that a test can pause the process.</summary>
    internal sealed class ManualTime : TimeProvider
    {
        private readonly ConcurrentQueue<Action> _timers = new();
        private long _ticks;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public void Advance(TimeSpan time) => Interlocked.Add(ref _ticks, time.Ticks);

        public void FireTimers()
        {
            for (var count = _timers.Count; count > 0 && _timers.TryDequeue(out var fire); count--)
                fire();
        }

        public override long GetTimestamp() => Interlocked.Read(ref _ticks);

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch.AddTicks(GetTimestamp());

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _timers.Enqueue(() => callback(state));
            return System.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, period);
        }
    }

    private sealed class Account(string id) : Entity<long>(id, id == "tagged" ? Sum with { Tags = ["account"] } : Sum)
    {
        /// <summary>For each entity, how many messages its lease has handled: one for each timer, and one for each confirmation.</summary>
        public static ConcurrentDictionary<string, int> Signals { get; } = new();

        protected override bool AroundReceive(Receive receive, object message)
        {
            var isHandled = base.AroundReceive(receive, message);
            if (message.GetType().DeclaringType == typeof(JournalLease))
                Signals.AddOrUpdate(PersistenceId, 1, (_, count) => count + 1);
            return isHandled;
        }
    }
}

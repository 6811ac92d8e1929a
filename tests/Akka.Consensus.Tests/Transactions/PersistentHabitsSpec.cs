using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Consensus.Transactions.Runtime;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>A participant may use what it inherits from Akka's persistent actor.</summary>
public sealed class PersistentHabitsSpec(TransactionNode node) : EntitySpec(node)
{
    private long Checkpoints => (long)Node.Execute(
        $"SELECT count(*) FROM snapshot WHERE persistence_id = '{Id}' AND instr(snapshot, CAST('/user/{Id}' AS BLOB))")!;

    [Theory]
    [InlineData("no conversion")]
    [InlineData("a former snapshot")]
    [InlineData("deleted events")]
    [InlineData("an unreadable event")]
    public async Task A_stored_snapshot_of_the_application_should_lose_neither_a_vote_nor_an_id(string history)
    {
        var rules = history == "no conversion" ? Sum : Converted;
        await StoreAsync(history == "no conversion" ? Change(100) : new PayIn("", 100));
        await StoreSnapshotAsync(1, new PayIn("", 100));
        await StartAsync(rules with { Comparer = EqualityComparer<long>.Create((_, _) => false) }); // no checkpoints
        await PayOnceAsync();
        var decide = await PrepareAsync("a", 40);
        await StoreSnapshotAsync(Node.CountEvents(Id), new PayIn("", 102));
        await decide(Vote.Yes);
        if (history == "deleted events")
            DeleteFirstEvent();
        if (history == "an unreadable event")
            Damage("= 1");

        await AssertHealthyAsync(rules, 142);
        await PayOnceAsync();
        await AssertHealthyAsync(rules, 142);
    }

    [Fact]
    public async Task A_stored_snapshot_of_the_application_should_give_way_to_an_earlier_checkpoint()
    {
        await StoreAsync(Change(40), Change(2));
        await StoreSnapshotAsync(1, CheckpointOf(40L));
        await StoreSnapshotAsync(2, "unknown");
        DeleteFirstEvent();

        await AssertHealthyAsync(Sum, 42);
    }

    [Theory]
    [InlineData("IN (1, 3, 4, 60)")]
    [InlineData("% 2 = 0 AND sequence_number <= 80")]
    [InlineData("<= 80")]
    public async Task Unreadable_events_of_the_former_class_should_neither_prevent_a_start_nor_hide_an_open_vote(string numbers)
    {
        var rules = Converted with { Comparer = EqualityComparer<long>.Create((_, _) => false) };
        await StoreAsync([.. Enumerable.Repeat(new PayIn("", 1), 80)]);
        await StoreSnapshotAsync(80, new PayIn("", 80));
        Damage(numbers);
        await AssertHealthyAsync(Converted, 80);
        await StartAsync(rules);
        var decide = await PrepareAsync("a", 40);
        await StoreSnapshotAsync(81, new PayIn("", 80));

        await StartAsync(rules);
        await decide(Vote.Yes);

        await AssertHealthyAsync(Converted, 120);
    }

    [Fact]
    public async Task A_snapshot_of_the_application_should_not_be_trusted_if_a_vote_precedes_an_unreadable_event()
    {
        await StoreAsync(new PayIn("", 1), Change(1), new PayIn("", 1));
        await StoreSnapshotAsync(3, new PayIn("", 3));
        Damage("IN (1, 3)");

        await StartAsync(Converted);

        await AssertStopsAsync("cannot recover");
    }

    [Fact]
    public async Task A_journal_that_fails_with_an_unknown_exception_should_not_pass_for_an_unreadable_event()
    {
        System.Settings.InjectTopLevelFallback($"{FlakyJournal.Id}.class = \"{typeof(FlakyJournal).AssemblyQualifiedName}\"");
        await StoreSnapshotAsync(1, new PayIn("", 1));

        await RestartAsync<OnFlakyJournal>();

        await AssertStopsAsync("cannot recover. No connection is free");
    }

    [Fact]
    public async Task A_checkpoint_before_deleted_events_should_give_way_to_the_snapshot_of_the_application()
    {
        await StoreAsync(Change(40), Change(2), Change(1));
        await StoreSnapshotAsync(1, CheckpointOf(40L));
        await StoreSnapshotAsync(3, new PayIn("", 43));
        DeleteRows("<= 2");

        await AssertHealthyAsync(Converted, 43);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_snapshot_or_deletion_through_the_base_class_should_be_followed_by_a_checkpoint(bool saves)
    {
        await StartAsync(Sum);
        await ChangeAsync(2);
        var decide = await PrepareAsync("a", 40);
        await PeekAsync();

        RunAsAkka(saves ? entity => entity.SaveSnapshot("own") : entity => entity.DeleteMessages(entity.LastSequenceNr));

        await UntilAsync(() => Checkpoints == 1);
        await StartAsync(Sum);
        await decide(Vote.Yes);
        await AssertHealthyAsync(Sum, 42);
    }

    [Fact]
    public async Task A_checkpoint_that_the_application_deletes_should_be_replaced()
    {
        await StartAsync(Sum);
        await PayOnceAsync();
        RunAsAkka(entity => entity.SaveSnapshot("own"));
        await UntilAsync(() => Checkpoints == 1);
        await AssertHealthyAsync(Sum, 2);
        Node.Execute($"DELETE FROM snapshot WHERE persistence_id = '{Id}'");

        RunAsAkka(entity => entity.DeleteSnapshots(new SnapshotSelectionCriteria(entity.LastSequenceNr)));

        await UntilAsync(() => Checkpoints == 1);
    }

    [Fact]
    public async Task A_behavior_that_stashes_everything_should_not_stop_the_votes()
    {
        await StartAsync(Sum);
        Run((entity, context) => context.BecomeStacked(message =>
        {
            entity.Stash.Stash();
            if (message is not "resume")
                return true;
            context.UnbecomeStacked();
            entity.Stash.UnstashAll();
            return true;
        }));
        var balance = BalanceAsync();

        await (await PrepareAsync("a", 40))(Vote.Yes);
        Actor.Tell("resume");

        Assert.Equal(40, await balance);
    }

    [Fact]
    public async Task An_event_of_the_application_should_be_reported_immediately_and_not_prevent_a_start()
    {
        await StartAsync(Sum);

        Run((entity, _) => ((Eventsourced)entity).Persist("opened", _ => { }));

        await AssertShowsNoStateAsync();
        Assert.Matches("Call turn.Persist", Problem);
        await StartAsync(Sum);
        Assert.Matches("Override ApplyFormerEvent", await ChangeAsync(2));
        await AssertHealthyAsync(Sum with { Former = (sum, _) => sum }, 0);
    }

    [Fact]
    public async Task Timers_that_the_application_declares_and_cancels_should_not_be_those_of_transactions()
    {
        Actor = System.ActorOf(Props.Create<WithTimers>(Id), Id);
        var decide = await PrepareAsync("a", 40);

        // Only a tick lists the transaction.
        await UntilAsync(() =>
        {
            Run((entity, _) => ((IWithTimers)entity).Timers.CancelAll());
            return ActiveTransactions.Get(System).List()
                .Any(t => t.State == "in doubt" && t.Place.EndsWith($"/{Id}", StringComparison.Ordinal));
        });

        await decide(Vote.Yes);
        Assert.Equal(40, await BalanceAsync());
    }

    [Fact]
    public async Task A_vote_to_retry_should_lead_to_another_attempt()
    {
        Actor = System.ActorOf(Props.Create<BusyOnce>(Id), Id);

        Assert.IsType<Committed>(await Node.Begin(new() { Id = Id }, (Actor, "book")).ExecuteAsync(Patience));

        Assert.InRange(await Actor.Ask<long>("attempts", Patience), 2, long.MaxValue);
    }

    private void Run(Action<Entity<long>, IActorContext> habit) => Actor.Tell(habit);

    private void RunAsAkka(Action<Eventsourced> habit) => Run((entity, _) => habit(entity));

    private void Damage(string numbers) =>
        Node.Execute($"UPDATE journal SET message = x'7bff' WHERE persistence_id = '{Id}' AND sequence_number {numbers}");

    private async Task PayOnceAsync()
    {
        Assert.IsType<Committed>(await Node.Begin(new() { Id = Id }, (Actor, new Move("change", 2))).ExecuteAsync(Patience));
        await UntilAsync(async () => await ChangeAsync(0) == "done");
    }

    private sealed class FlakyJournal : MemoryJournal
    {
        public const string Id = "akka.persistence.journal.flaky";

        private int _reads;

        public override Task<long> ReadHighestSequenceNrAsync(string persistenceId, long fromSequenceNr,
            CancellationToken cancellationToken) =>
            ++_reads <= 2 ? throw new InvalidOperationException("No connection is free.") : Task.FromResult(1L);
    }

    private sealed class OnFlakyJournal : ConvertedCounter
    {
        public OnFlakyJournal(string id)
            : base(id) => JournalPluginId = FlakyJournal.Id;
    }

    private sealed class WithTimers(string id) : Entity<long>(id, Sum), IWithTimers
    {
        public new ITimerScheduler Timers { get; set; } = null!;
    }

    private sealed class BusyOnce(string name) : ParticipantActor
    {
        private long _attempts;

        public override string PersistenceId => name;

        protected override void Prepare(TransactionId id, object operation)
        {
            if (++_attempts == 1)
                VoteToRetry(id, "the seat is reserved");
            else
                CastVote(id, Vote.Yes);
        }

        protected override void Finish(TransactionId id, object operation, Decision decision) => Finished(id);

        protected override void OnMessage(object message) => Sender.Tell(_attempts);
    }
}

using Akka.Actor;
using Akka.Configuration;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>Events that the application has retired or discarded are not missing, and do not hide those that are.</summary>
public sealed class HarmlessGapsSpec(TransactionNode node) : EntitySpec(node)
{
    private const string Retiring = "akka.persistence.journal.retiring";
    private const string DroppingAll = "akka.persistence.journal.dropping-all";

    // In these histories, c is a change of 1, and v an event that the adapter drops.
    [Theory]
    [InlineData("cvc")]
    [InlineData("vvc")]
    [InlineData("cvv")]
    [InlineData("vcvvcvcv")]
    [InlineData("v")]
    public async Task Retired_events_should_stop_nothing(string history)
    {
        await StoreHistoryAsync(history);

        await RestartAsync<RetiringCounter>();
        Assert.IsType<Committed>(await Node.CommitAsync((Actor, new Move("a", 40))));
        await RestartAsync<RetiringCounter>();

        Assert.Equal(history.Count(row => row == 'c') + 41, await Actor.Ask<long>("next", Patience));
        Assert.Null(Problem);
    }

    [Theory]
    [InlineData("cvcc", 3)]
    [InlineData("ccvc", 2)]
    [InlineData("cvc", 1)]
    [InlineData("cccv", 2)]
    public async Task A_missing_row_should_be_noticed_beside_retired_events(string history, int missing)
    {
        await StoreHistoryAsync(history);
        DeleteRows($"= {missing}");

        await RestartAsync<RetiringCounter>();

        await AssertShowsNoStateAsync();
        Assert.Matches("refuses transactions and commands", Problem);
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(true, 2)]
    [InlineData(false, 0)]
    [InlineData(false, 2)]
    public async Task An_entity_that_has_emptied_itself_should_start_before_and_after_its_first_transaction(bool isFirst, int later)
    {
        await StoreAsync([.. Enumerable.Repeat(new PayIn("", 1), 3 + later)]);
        await Persistence.Persistence.Instance.Apply(System).JournalFor("")
            .Ask<DeleteMessagesSuccess>(sender => new DeleteMessagesTo(Id, 3, sender), Patience, CancellationToken.None);

        await (isFirst ? RestartAsync<ConvertedCounter>() : RestartAsync<LaterCounter>());

        Assert.Equal(later + 1, await Actor.Ask<long>("next", Patience));
        await (await PrepareAsync("a", 40))(Vote.Yes);
        await UntilAsync(HasCheckpointAsync);
        DeleteSnapshots();
        await AssertHealthyAsync(Converted, later + 41);
        DeleteRows("= 4");
        await StartAsync(Converted);
        Assert.Matches("accept-missing-events", await ChangeAsync(1));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Events_that_are_deleted_during_the_conversion_should_be_discarded_only_with_their_snapshot(bool empties)
    {
        await RestartAsync<ConvertedCounter>();
        await Actor.Ask<long>("next", Patience);
        Actor.Tell(new Action<ConvertedCounter, IActorContext>((counter, _) => counter.SaveSnapshot(new PayIn("", 1))));
        await UntilAsync(async () => await LoadSnapshotAsync() is not null);
        Actor.Tell(new Action<ConvertedCounter, IActorContext>((counter, _) =>
        {
            counter.DeleteMessages(1);
            counter.DeleteSnapshots(new SnapshotSelectionCriteria(empties ? 1 : 0));
        }));
        await UntilAsync(() => Node.CountEvents(Id) == 0);
        await (await PrepareAsync("a", 40))(Vote.Yes);
        if (empties)
            await UntilAsync(HasCheckpointAsync);
        DeleteSnapshots();

        await StartAsync(Converted);

        Assert.Matches(empties ? "done" : "accept-missing-events", await ChangeAsync(1));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_adapter_that_drops_the_events_of_transactions_should_be_reported_and_excuse_no_gap(bool hasCheckpoint)
    {
        AddJournal(DroppingAll, typeof(Core.IEvent));
        await StoreAsync(Change(1), Change(40), new PayIn("", 1));
        if (hasCheckpoint)
            await StoreSnapshotAsync(1, CheckpointOf(1L));

        await RestartAsync<DroppingCounter>();

        await UntilAsync(() => Problem is not null);
        Assert.Matches("adapter drops the events of transactions", Problem);
        await (hasCheckpoint
            ? Assert.ThrowsAsync<InvalidOperationException>(() => Actor.Ask<long>("next", Patience))
            : (Task)Actor.WatchAsync().WaitAsync(Patience));
    }

    [Fact]
    public async Task An_entity_that_has_pruned_its_transactions_should_not_pass_for_an_emptied_one()
    {
        await RestartAsync<PruningCounter>();
        await (await PrepareAsync("a", 40))(Vote.Yes);
        await UntilAsync(async () =>
        {
            await Actor.Ask<long>("next", Patience);
            Actor.Tell(new Action<ConvertedCounter, IActorContext>((counter, _) => counter.SaveSnapshot("own")));
            return Node.Execute($"SELECT min(sequence_number) FROM journal WHERE persistence_id = '{Id}'") as long? > 6;
        });
        await Node.CrashAsync(Actor);
        Node.Execute($"CREATE TRIGGER [{Id}] BEFORE INSERT ON snapshot WHEN new.persistence_id = '{Id}' BEGIN SELECT raise(IGNORE); END");
        DeleteSnapshots();

        await RestartAsync<PruningCounter>();

        await UntilAsync(() => Problem is not null);
        Assert.Matches("Its first events were deleted", Problem);
    }

    private async Task<bool> HasCheckpointAsync() => (await LoadSnapshotAsync())?.Snapshot is ParticipantCheckpoint;

    private void DeleteSnapshots() => Node.Execute($"DELETE FROM snapshot WHERE persistence_id = '{Id}'");

    private Task StoreHistoryAsync(string history)
    {
        AddJournal(Retiring, typeof(Viewed));
        return StoreAsync([.. history.Select(object (row) => row == 'c' ? Change(1) : new Viewed())]);
    }

    /// <summary>Another plugin on the same tables.</summary>
    private void AddJournal(string path, Type dropped) => System.Settings.InjectTopLevelFallback(ConfigurationFactory.ParseString($$"""
        event-adapters.retire = "{{typeof(Retire).AssemblyQualifiedName}}"
        event-adapter-bindings { "{{dropped.AssemblyQualifiedName}}" = retire }
        """).WithFallback(System.Settings.Config.GetConfig("akka.persistence.journal.sql")).MoveTo(path));

    internal sealed record Viewed;

    internal sealed class Retire : IReadEventAdapter
    {
        public IEventSequence FromJournal(object evt, string manifest) => EventSequence.Empty;
    }

    private sealed class RetiringCounter : ConvertedCounter
    {
        public RetiringCounter(string id)
            : base(id) => JournalPluginId = Retiring;
    }

    private sealed class DroppingCounter : ConvertedCounter
    {
        public DroppingCounter(string id)
            : base(id) => JournalPluginId = DroppingAll;
    }

    private class LaterCounter(string id) : ConvertedCounter(id)
    {
        protected override bool SupportsFormerClass => false;
    }

    private sealed class PruningCounter(string id) : LaterCounter(id)
    {
        protected override bool KeepsEvents => false;
    }
}

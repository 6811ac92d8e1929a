using System.Collections.Immutable;
using Akka.Actor;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

/// <summary>What an entity may do with a state that its recovery has not found or read in full.</summary>
public sealed class RecoveryRulesSpec(TransactionNode node) : EntitySpec(node)
{
    private static readonly Rules<Points> Later =
        new(new(0, 0), (state, move) => state with { Bonus = state.Bonus + move.Amount }, state => state.Amount + state.Bonus);

    private static readonly Rules<Credit> Earlier = new(new(0), (state, move) => new(state.Amount + move.Amount), state => state.Amount);

    private long NewestSnapshot => Node.Execute($"SELECT max(sequence_number) FROM snapshot WHERE persistence_id = '{Id}'") as long? ?? 0;

    [Fact]
    public async Task A_release_that_reads_a_snapshot_in_part_should_let_calls_retry_and_keep_the_snapshot()
    {
        await StartAsync(Later);
        await FillSnapshotAsync();
        RenameInSnapshots(nameof(Points), nameof(Credit));

        await StartAsync(Earlier);
        for (var i = 0; i < 12; i++)
            Assert.Equal(AbortKind.Conflict, Assert.IsType<Aborted>(await Node.CommitAsync((Actor, new Move("b", 1)))).Kind);

        Assert.Matches("Credit was written with a member that this release lacks.*RetiredMembers", await ChangeAsync(1));
        Assert.Matches("this release lacks", Problem);
        Assert.Equal(10, NewestSnapshot);
        RenameInSnapshots(nameof(Credit), nameof(Points));
        await AssertHealthyAsync(Later, 10);
    }

    [Fact]
    public async Task A_state_that_names_its_retired_member_should_get_snapshots()
    {
        await StartAsync(Later);
        await FillSnapshotAsync();
        RenameInSnapshots(nameof(Points), nameof(Wallet));

        await AssertHealthyAsync(new Rules<Wallet>(new(0), (state, move) => new(state.Amount + move.Amount), state => state.Amount), 0);

        await FillSnapshotAsync();
    }

    [Fact]
    public async Task A_property_that_was_never_used_should_stop_nothing()
    {
        await StartAsync(Later with { Apply = (state, move) => state with { Amount = state.Amount + move.Amount } });
        await FillSnapshotAsync();
        RenameInSnapshots(nameof(Points), nameof(Credit));

        await AssertHealthyAsync(Earlier, 10);

        await FillSnapshotAsync();
    }

    [Theory]
    [InlineData("no snapshot")]
    [InlineData("an older snapshot")]
    [InlineData("a snapshot of the former class")]
    public async Task An_entity_with_missing_events_should_only_finish_its_open_transactions(string found)
    {
        await StoreAsync(new PayIn("", 100), Change(-100));
        await StartAsync(Converted);
        var decide = await PrepareAsync("a", 7);
        await PeekAsync();
        Node.Execute($"DELETE FROM journal WHERE persistence_id = '{Id}' AND sequence_number <= 2");
        if (found != "no snapshot")
            await StoreSnapshotAsync(1, found == "an older snapshot" ? CheckpointOf(100L) : new PayIn("", 100));

        await StartAsync(Converted);
        await decide(Vote.Yes);

        Assert.Matches("accept-missing-events", await ChangeAsync(-100));
        for (var i = 0; i < 12; i++)
            Assert.Equal(AbortKind.Failed, Assert.IsType<Aborted>(await Node.CommitAsync((Actor, new Move("b", -100)))).Kind);
        await RestartAsync<ConvertedCounter>();
        Actor.Tell(new Action<ConvertedCounter, IActorContext>((counter, _) => counter.SaveSnapshot(new PayIn("", counter.Value))));
        Actor.Tell(new Action<ConvertedCounter, IActorContext>((counter, _) => counter.DeleteMessages(long.MaxValue)));
        await Assert.ThrowsAsync<InvalidOperationException>(() => Actor.Ask<long>("next", Patience));
        Assert.Matches("accept-missing-events", Problem);
        await StoreSnapshotAsync(2, CheckpointOf(0L));
        await AssertHealthyAsync(Converted, 7);
        Assert.Equal("done", await ChangeAsync(1));
    }

    [Fact]
    public async Task A_number_that_the_former_class_has_skipped_after_its_snapshot_should_stop_nothing()
    {
        await StoreAsync(new PayIn("", 100), new PayIn("", 0), new PayIn("", 1));
        await StoreSnapshotAsync(1, new PayIn("", 100));
        Node.Execute($"DELETE FROM journal WHERE persistence_id = '{Id}' AND sequence_number <= 2");

        await AssertHealthyAsync(Converted, 101);
        await FillSnapshotAsync();

        await AssertHealthyAsync(Converted, 111);
    }

    [Fact]
    public async Task A_commit_whose_vote_is_in_the_missing_snapshot_should_wait_for_the_repair()
    {
        await StartAsync(Sum);
        var gate = System.ActorOf(Props.Create<Gate>(Id));
        var committing = Node.Begin(new(), (Actor, new Move("a", 100)), (gate, 1)).CommitAsync(Patience);
        await UntilAsync(() => Node.CountEvents(Id) == 1);
        await FillSnapshotAsync();
        DeleteFirstEvent();
        Node.Execute($"UPDATE snapshot SET persistence_id = 'away' WHERE persistence_id = '{Id}'");
        await StartAsync(Sum);

        gate.Tell(Vote.Yes);
        Assert.IsType<Committed>(await committing);

        Node.Execute($"UPDATE snapshot SET persistence_id = '{Id}' WHERE persistence_id = 'away'");
        await StartAsync(Sum);
        await UntilAsync(async () => await BalanceAsync() == 110);
        Assert.Null(Problem);
    }

    [Fact]
    public async Task A_record_with_a_read_only_list_that_appears_twice_should_not_prevent_a_snapshot()
    {
        var rules = new Rules<Receipt[]>([],
            (state, move) => [.. state, .. Enumerable.Repeat(new Receipt(new List<long> { move.Amount }), 2)],
            state => state.Sum(receipt => receipt.Amounts.Sum()));
        await StartAsync(rules);

        await FillSnapshotAsync();

        await AssertHealthyAsync(rules, 20);
    }

    [Fact]
    public async Task A_shared_mutable_list_should_prevent_a_snapshot_before_its_first_change()
    {
        await StartAsync(OrdersWith(changesInPlace: false));

        await ChangeRepeatedlyAsync(21);

        Assert.Matches("identity of an object.*MayChangeStateInPlace", Problem);
    }

    [Fact]
    public async Task A_shared_object_with_a_setter_should_prevent_a_snapshot_before_its_first_change()
    {
        var shared = new Settable();
        await StartAsync(new Rules<Settable[]>([shared, shared], (state, _) => state, state => state[1].Amount));

        await ChangeRepeatedlyAsync(21);

        Assert.Matches("identity of an object", Problem);
    }

    [Fact]
    public async Task An_entity_that_changes_a_shared_record_in_place_should_report_that_it_takes_no_snapshots()
    {
        await StartAsync(OrdersWith(changesInPlace: true));
        await ChangeRepeatedlyAsync(21);
        Assert.Matches("events without a snapshot.*identity of an object", Problem);

        await StartAsync(OrdersWith(changesInPlace: true));
        await ChangeRepeatedlyAsync(5);

        Assert.Equal((26, 0), (await BalanceAsync(), NewestSnapshot));
        await StartAsync(OrdersWith(changesInPlace: false) with { MayChangeInPlace = false });
        await UntilAsync(() => Problem is null);
    }

    [Fact]
    public async Task A_change_in_place_should_also_be_noticed_in_a_replay_from_a_snapshot()
    {
        await StoreAsync([.. Enumerable.Repeat(Change(1), 21)]);
        await StoreSnapshotAsync(1, CheckpointOf(new Orders([], null)));

        await StartAsync(OrdersWith(changesInPlace: true));

        Assert.Equal(20, await BalanceAsync());
        Assert.Matches("identity of an object", Problem);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(12)]
    public async Task A_converted_actor_should_take_its_first_snapshot_after_its_first_transaction(int formerEvents)
    {
        await StoreAsync([.. Enumerable.Repeat(new PayIn("", 1), formerEvents)]);
        await RestartAsync<ConvertedCounter>();
        await Task.WhenAll(Enumerable.Range(0, 15).Select(_ => Actor.Ask<long>("next", Patience)));
        await RestartAsync<ConvertedCounter>();
        Assert.Equal(0, NewestSnapshot);

        Actor.Tell(new Action<ConvertedCounter, IActorContext>((counter, _) => counter.SaveSnapshot(new PayIn("", counter.Value))));
        await UntilAsync(async () => await Actor.Ask<string>("others", Patience) == "saved");
        await RestartAsync<ConvertedCounter>();
        await Actor.Ask<long>("next", Patience);
        Assert.IsType<PayIn>((await LoadSnapshotAsync())?.Snapshot);

        await (await PrepareAsync("a", 1))(Vote.Yes);
        await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => Actor.Ask<long>("next", Patience)));
        await UntilAsync(async () => (await LoadSnapshotAsync())?.Snapshot is ParticipantCheckpoint);
    }

    [Fact]
    public async Task Without_a_former_class_commands_should_get_snapshots_and_keep_their_events()
    {
        await RestartAsync<NewCounter>();

        for (var upTo = 10; upTo <= 40; upTo += 10)
        {
            await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => Actor.Ask<long>("next", Patience)));
            await UntilAsync(() => NewestSnapshot == upTo);
        }

        await AssertHealthyAsync(Converted, 40);
        Assert.Equal(40, Node.CountEvents(Id));
    }

    private static Rules<Orders> OrdersWith(bool changesInPlace) => new(new([], null), (state, move) =>
    {
        if (changesInPlace && state.Last is { } last)
        {
            last.Amounts.Add(move.Amount);
            return state;
        }

        var order = new Order([move.Amount]);
        return new(state.All.Add(order), order);
    }, state => state.All.Sum(order => order.Amounts.Sum()));

    private async Task ChangeRepeatedlyAsync(int count)
    {
        for (var i = 0; i < count; i++)
            Assert.Equal("done", await ChangeAsync(1));
    }

    private async Task FillSnapshotAsync()
    {
        var before = NewestSnapshot;
        await ChangeRepeatedlyAsync(10);
        await UntilAsync(() => NewestSnapshot > before);
    }

    // Two releases have one name for their types. The names here have the same length, so the row stays valid.
    private void RenameInSnapshots(string from, string to) =>
        Node.Execute($"UPDATE snapshot SET snapshot = CAST(replace(snapshot, '{from}', '{to}') AS BLOB) WHERE persistence_id = '{Id}'");

    private sealed record Credit(long Amount);

    [RetiredMembers("Bonus")]
    private sealed record Wallet(long Amount);

    private sealed record Points(long Amount, long Bonus);

    [Newtonsoft.Json.JsonObject(IsReference = false)]
    private sealed record Order(List<long> Amounts);

    [Newtonsoft.Json.JsonObject(IsReference = false)]
    private sealed record Receipt(IReadOnlyList<long> Amounts);

    private sealed record Orders(ImmutableList<Order> All, Order? Last);

    [Newtonsoft.Json.JsonObject(IsReference = false)]
    private sealed class Settable
    {
        public long Amount { get; set; }
    }

    private sealed class NewCounter(string id) : ConvertedCounter(id)
    {
        protected override bool SupportsFormerClass => false;
    }
}

using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Serialization;
using Akka.Consensus.Transactions;
using Xunit;

namespace Akka.Consensus.Tests.Transactions;

// Journals and snapshots that another actor, or release 0.5, has written.
public sealed partial class EntityStateSpec
{
    [Theory]
    [InlineData(false, "Override ApplyFormerEvent")]
    [InlineData(true, "Override RestoreFormerSnapshot")]
    public async Task A_converted_actor_should_be_healthy_only_with_its_former_state(bool hasSnapshot, string remedy)
    {
        await StoreAsync(new PayIn("", 60), new PayIn("", 40));
        if (hasSnapshot)
            await StoreSnapshotAsync(1, new PayIn("", 60));

        await StartAsync(Sum);
        await (hasSnapshot ? AssertStopsAsync(remedy) : AssertShowsNoStateAsync());
        Assert.Matches(remedy, Problem);

        await AssertHealthyAsync(Converted, 100);
        await ChangeAsync(1);
        await AssertHealthyAsync(Converted, 101);
    }

    [Fact]
    public async Task A_converted_actor_should_not_start_without_its_first_events_or_a_snapshot_store()
    {
        await StoreAsync(new PayIn("", 60), new PayIn("", 40));
        DeleteFirstEvent();

        await RestartAsync<WithoutSnapshotStore>();
        await AssertStopsAsync("correct SnapshotPluginId");

        await StoreSnapshotAsync(1, new PayIn("", 60));
        await AssertHealthyAsync(Converted, 100);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_entity_that_already_runs_without_its_former_events_should_refuse_work_and_keep_them(bool hasSnapshot)
    {
        await StoreAsync(new PayIn("", 100), Change(5));
        if (hasSnapshot)
            await StoreSnapshotAsync(2, Unverified(5L));

        await StartAsync(Sum);

        Assert.Matches("Override ApplyFormerEvent", await ChangeAsync(1));
        await AssertShowsNoStateAsync();
        await AssertHealthyAsync(Converted, 105);
    }

    [Fact]
    public async Task An_old_snapshot_that_has_lost_a_field_should_give_way_to_the_events()
    {
        await StartAsync(Lossy);
        await ChangeAsync(1);
        await (await PrepareAsync("a", 7))(Vote.No);
        await (await PrepareAsync("b", 40))(Vote.Yes);
        await StoreSnapshotAsync(Node.CountEvents(Id), Unverified(new Hidden().Plus(41)));
        await ChangeAsync(2);

        await AssertHealthyAsync(Lossy, 43);

        DeleteFirstEvent();
        await StartAsync(Lossy);
        await AssertShowsNoStateAsync();
        Assert.Matches("may have lost data.*accept-missing-events", await ChangeAsync(1));
    }

    [Fact]
    public async Task An_old_snapshot_that_differs_for_an_unknown_reason_should_be_kept_and_reported()
    {
        await StoreAsync(Change(40));
        await StoreSnapshotAsync(1, Unverified(80L));

        await StartAsync(Sum);

        await AssertShowsNoStateAsync();
        Assert.Matches("delete its snapshots.*accept-missing-events", await ChangeAsync(1));
        Node.Execute($"DELETE FROM snapshot WHERE persistence_id = '{Id}'");
        await AssertHealthyAsync(Sum, 40);
    }

    [Fact]
    public async Task An_old_snapshot_should_be_used_if_the_events_before_it_are_unreadable()
    {
        await StoreAsync(Change(40), Change(2));
        await StoreSnapshotAsync(1, Unverified(40L));
        Node.Execute($"UPDATE journal SET message = x'ff' WHERE persistence_id = '{Id}' AND sequence_number = 1");

        await AssertHealthyAsync(Sum, 42);
    }

    [Fact]
    public async Task An_old_snapshot_that_is_right_should_be_replaced_by_one_that_needs_no_replay()
    {
        await StoreAsync(Change(40));
        await StoreSnapshotAsync(1, Unverified(40L));
        await AssertHealthyAsync(Sum with { Tags = ["kept"] }, 40);

        await ChangeAsync(2);

        await UntilAsync(() => Node.Execute($"SELECT max(sequence_number) FROM snapshot WHERE persistence_id = '{Id}'") is 2L);
        await AssertHealthyAsync(Sum with { Apply = (_, _) => -1 }, 42);
    }

    private Core.IEvent Unverified(object state) => TransactionEventMapping.FromProto(
        new() { ParticipantCheckpoint = new() { State = TransactionMapping.ToProto(Operations.Write(System, state)) } });

    /// <summary>As in an application that has only Akka's default store.</summary>
    private sealed class WithoutSnapshotStore : ConvertedCounter
    {
        public WithoutSnapshotStore(string id)
            : base(id) => SnapshotPluginId = SnapshotStores.None;
    }
}

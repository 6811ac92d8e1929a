using System.Collections.Concurrent;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal;
using Akka.Consensus.Tests.Journal;
using Akka.Event;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>The snapshots of a seat and their pieces (rules 5 and 10). A snapshot of more than 2 MiB has pieces.</summary>
[Trait("Tier", "gate")]
public sealed class SeatSnapshotSpec : SeatBed
{
    private const string Id = "other";
    private const string All = $"FROM snapshot WHERE persistence_id LIKE '%/{Id}%'";
    private const string Pieces = $"FROM snapshot WHERE persistence_id LIKE '%/{Id}/pieces'";

    [Fact]
    public async Task Deleted_pieces_should_be_written_again()
    {
        var replica = await StartVoterAsync();
        await SaveAsync(replica, mebibytes: 3);

        Execute($"DELETE {Pieces}");

        await UntilRepairedAsync(replica, () => Count(Pieces) == 2);
        Assert.Equal(3, await LoadAsync(replica));
    }

    [Fact]
    public async Task Deleted_pieces_that_a_holder_has_only_loaded_should_be_written_again_before_their_snapshot()
    {
        await using (var former = await StartVoterAsync())
            await SaveAsync(former, mebibytes: 3);
        var replica = await StartVoterAsync();

        // A learner that restarts loads the same pieces again.
        await LoadAsync(replica);
        await LoadAsync(replica);
        var stored = new ConcurrentQueue<bool>();
        Faults.Observer = statement =>
        {
            if (statement is StoreSnapshot store)
                stored.Enqueue(store.Stream.EndsWith("/pieces", StringComparison.Ordinal));
        };

        Execute($"DELETE {All}");

        await UntilRepairedAsync(replica, () => Count(All) == 3);
        Assert.Equal([true, true, false], stored.Take(3));
    }

    [Fact]
    public async Task A_release_should_write_a_deleted_snapshot_again()
    {
        var replica = await StartVoterAsync();
        await SaveAsync(replica, mebibytes: 1);
        Execute($"DELETE {All}");

        await replica.DisposeAsync();

        Assert.Equal(1, Count(All));
    }

    [Fact]
    public async Task A_snapshot_that_lacks_a_piece_should_not_be_loaded()
    {
        await using (var former = await StartVoterAsync())
            await SaveAsync(former, mebibytes: 5);

        Execute($"DELETE {Pieces} AND sequence_number = (SELECT min(sequence_number) + 1 {Pieces})");

        Assert.Null(await LoadAsync(await StartVoterAsync()));
    }

    [Fact]
    public async Task A_load_that_the_database_fails_should_not_count_as_a_missing_snapshot()
    {
        var replica = await StartVoterAsync();
        await SaveAsync(replica, mebibytes: 1);
        Execute("ALTER TABLE snapshot RENAME COLUMN snapshot TO hidden");

        var failure = await Assert.ThrowsAsync<IOException>(() => LoadAsync(replica));

        Execute("ALTER TABLE snapshot RENAME COLUMN hidden TO snapshot");
        Assert.Contains("no such column", failure.Message, StringComparison.Ordinal);
        Assert.Equal(1, await LoadAsync(replica));
    }

    [Fact]
    public async Task A_load_should_fail_if_the_primary_has_a_later_snapshot_than_the_one_that_was_read()
    {
        var (replica, written) = (await StartVoterAsync(), new TaskCompletionSource());
        await SaveAsync(replica, mebibytes: 1);
        var delayed = Faults.DelayAsync<CheckSnapshots>(check => check.Update is { Number: > 0 }, written.Task);
        var load = LoadAsync(replica);
        var read = (await delayed).Update!;

        replica.Keeper.Snapshots.Store(new(read.Stream, read.Number + 100, new byte[1]));
        written.SetResult();

        Assert.Contains("A standby may lag", (await Assert.ThrowsAsync<IOException>(() => load)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_save_should_fail_and_leave_the_next_one_alone_if_one_of_its_pieces_is_lost()
    {
        var (replica, deleted) = (await StartVoterAsync(), new TaskCompletionSource());
        var delayed = Faults.DelayAsync<StoreSnapshot>(_ => true, deleted.Task);
        var save = SaveAsync(replica, mebibytes: 3);
        await delayed;

        Execute($"DELETE {Pieces} AND sequence_number = (SELECT min(sequence_number) {Pieces})");
        deleted.SetResult();

        await Assert.ThrowsAsync<IOException>(() => save);
        await SaveAsync(replica, mebibytes: 5);
        Assert.Equal(5, await LoadAsync(replica));
    }

    [Fact]
    public async Task A_save_that_fails_between_two_pieces_should_leave_the_previous_snapshot()
    {
        var replica = await StartVoterAsync();
        await SaveAsync(replica, mebibytes: 3);
        var previous = Numbers();
        Execute($"CREATE TRIGGER refuse BEFORE INSERT ON snapshot WHEN (SELECT count(*) {Pieces}) > 2 "
            + "BEGIN SELECT RAISE(ABORT, 'the disk is full'); END");

        await Assert.ThrowsAsync<IOException>(() => SaveAsync(replica, mebibytes: 5));

        Assert.Equal(previous, Numbers());
    }

    [Fact]
    public async Task A_former_holder_should_delete_no_snapshot_that_its_successor_may_have_read()
    {
        var (replica, takeover) = (await StartVoterAsync(), new TaskCompletionSource());
        await SaveAsync(replica, mebibytes: 3);
        var last = Execute($"SELECT max(sequence_number) {All}");
        var delayed = Faults.DelayAsync<StoreSnapshot>(_ => true, takeover.Task);
        var save = SaveAsync(replica, mebibytes: 1);
        await delayed;

        ChangeTable(replica, table => table.With(table.Seats[0].TakenBy(process: 2, TimeSpan.FromHours(1), table.Next)));
        takeover.SetResult();

        Assert.Contains("was given up", (await Assert.ThrowsAsync<IOException>(() => save)).Message, StringComparison.Ordinal);
        Assert.Equal(3, Count($"{All} AND sequence_number <= {last}"));
    }

    [Fact]
    public async Task A_late_deletion_should_leave_the_snapshot_and_the_pieces_of_a_successor()
    {
        var (replica, written) = (await StartVoterAsync(), new TaskCompletionSource());
        var successor = replica.Keeper.Read(holder => holder.Seat!.TakenBy(process: 2, TimeSpan.FromHours(1), holder.View.Table.Next));
        var delayed = Faults.DelayAsync<DeleteOlderSnapshots>(_ => true, written.Task);
        var save = SaveAsync(replica, mebibytes: 1);
        var stream = (await delayed).Stream;

        replica.Keeper.Snapshots.Store(new($"{stream}/pieces", successor.SnapshotNumber(1), new byte[1]));
        replica.Keeper.Snapshots.Store(new(stream, successor.SnapshotNumber(2), new byte[1]));
        written.SetResult();

        await save;
        Assert.Equal(2, Count($"{All} AND sequence_number >= {successor.SnapshotNumber(1)}"));
    }

    private static Task<Done> SaveAsync(Replica replica, int mebibytes)
    {
        var table = JournalExtension.Get(replica.System).Snapshots;
        return table.Thread.RunAsync(() =>
        {
            table.Save(Id, SnapshotPiecesSpec.Of(Versions.Fifth, mebibytes), NoLogger.Instance);
            return Done.Instance;
        });
    }

    /// <returns>The mebibytes with which the snapshot was saved; null if there is no whole one.</returns>
    private static async Task<long?> LoadAsync(Replica replica)
    {
        var table = JournalExtension.Get(replica.System).Snapshots;
        var snapshot = await table.Thread.RunAsync(() => table.Load(Id, NoLogger.Instance));
        return snapshot is { IsWhole: true } ? snapshot.Index.Value : null;
    }

    private long Count(string rows) => (long)Execute($"SELECT count(*) {rows}")!;

    private object? Numbers() => Execute($"SELECT group_concat(sequence_number) FROM (SELECT sequence_number {All} ORDER BY 1)");

    private async Task<Replica> StartVoterAsync()
    {
        var replica = await StartAsync();
        await UntilIdleAsync(replica);
        return replica;
    }
}

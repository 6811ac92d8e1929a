using Akka.Actor;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats;
using Akka.Event;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>What the first holder of a new id may delete of the seat's former ids.</summary>
[Trait("Tier", "gate")]
public sealed class FormerIdSpec : SeatBed
{
    [Fact]
    public async Task The_deletion_of_former_snapshots_should_leave_those_of_a_later_holder()
    {
        const string Stream = "default-learner/pieces";
        var voter = await StartAsync();
        var former = await AddRemovedSeatAsync(voter);
        var later = (former with { TakenIn = former.TakenIn + 1000 }).SnapshotNumber(1);
        foreach (var number in (long[])[former.SnapshotNumber(1), later])
            voter.Keeper.Snapshots.Store(new(former.Prefix + Stream, number, new byte[1]));

        await (await StartAsync()).Consensus.JournalOpened.WaitAsync(Patience);

        Assert.Equal(later, Execute($"SELECT min(sequence_number) FROM snapshot WHERE persistence_id LIKE '%{former.Prefix}{Stream}'"));
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public async Task No_row_should_be_deleted_without_a_hold(bool hasHold, long remaining)
    {
        var voter = await StartAsync();
        var former = await AddRemovedSeatAsync(voter);
        Insert(voter, $"{former.Prefix}role", number: 1, [1]);
        using var seat = await OpenSeatAsync();
        var keeper = seat.Claim();
        await keeper.Opened.WaitAsync(Patience);
        using var store = new SeatStore(keeper);
        var thread = store.OpenTable((ExtendedActorSystem)voter.System).Thread;
        if (!hasHold)
            keeper.Lose(new JournalException("The test ends this hold."));

        store.DeleteFormerRows(["role"], NoLogger.Instance);

        // The first step is queued before this.
        await thread.RunAsync(() => Done.Instance).WaitAsync(Patience);
        thread.Close();
        Assert.Equal(remaining, Execute("SELECT count(*) FROM journal WHERE persistence_id LIKE '%/role' AND NOT deleted"));
    }
}

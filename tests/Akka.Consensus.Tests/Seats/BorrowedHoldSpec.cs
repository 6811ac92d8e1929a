using System.Collections.Concurrent;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats;
using Akka.Consensus.Serialization;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>A borrowed seat has a hold of its own (rules 4, 6 and 12).</summary>
[Trait("Tier", "gate")]
public sealed class BorrowedHoldSpec : LoanBed
{
    [Fact]
    public async Task The_end_of_a_loan_should_silence_its_node_and_leave_the_own_seat_held()
    {
        var (replica, seat, router) = await BorrowAsync();

        MayWrite.SetResult();

        await replica.UntilVotersAsync(1);
        await UntilAsync(() => replica.Keeper.Read(holder => holder.View.Table.Seats.Count(any => !any.IsFree)) == 1);
        Assert.False(Sends(replica, router));
        Assert.True(replica.Keeper.Hold.IsConfirmed);

        // Other nodes may still send to this address. The process's own roles must not get that.
        var late = new Packet(RoleAddress.Proposer(new("other")), new Core.Election.Heartbeat()).For(RoleAddress.Proposer(seat.Id));
        Assert.True(replica.Consensus.Peers.Borrowed.IsAddressed(late, out var receiver) && receiver is null);
        using var neighbor = new ProcessFiles(Path.GetDirectoryName(replica.Keeper.Folder)!, "default", process: 2);
        Assert.Empty(neighbor.FindExited([seat.Holder]));
    }

    [Fact]
    public async Task A_release_of_the_own_seat_should_silence_a_borrowed_node_before_it_frees_that_seat()
    {
        var (replica, seat, router) = await BorrowAsync();
        var sentAtRelease = new ConcurrentQueue<bool>();
        Faults.Observer = statement =>
        {
            if (statement is InsertRows { Batch: { Stream: SeatTable.Stream } row }
                && SeatTable.Parse(row.First, row.Rows[0]).Seats[seat.Index].IsFree)
                sentAtRelease.Enqueue(Sends(replica, router));
        };

        replica.Keeper.Release(limit: TimeSpan.Zero);

        await replica.Keeper.Released.WaitAsync(Patience);
        replica.Keeper.Lose(new JournalException("The process has crashed."));
        Assert.Equal([false], sentAtRelease.Distinct());
    }

    [Fact]
    public async Task A_borrowed_node_should_stop_if_its_keeper_has_crashed()
    {
        var (replica, seat, router) = await BorrowAsync();

        // Only the borrowed keeper checks these rows, because the thread of their journal waits for its write.
        Faults.Observer = statement =>
        {
            if (statement is not CheckSeats check || !check.Ranges.Any(of => of.Stream.StartsWith(seat.Prefix, StringComparison.Ordinal)))
                return;
            Faults.Observer = null;
            throw new InvalidOperationException("The driver has a defect.");
        };

        await UntilAsync(() => replica.Consensus.Peers.Borrowed.Find(seat.Id) != router);
        Assert.False(Sends(replica, router));
        Assert.True(replica.Keeper.Hold.IsConfirmed);
    }
}

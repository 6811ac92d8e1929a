using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Actors.Seats;
using Akka.Consensus.Core;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal;
using Akka.Consensus.Serialization;
using Akka.Consensus.Tests.Journal;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>A borrowed seat has a hold and a journal of its own (rules 3, 4, 6 and 12).</summary>
[Trait("Tier", "gate")]
public sealed class BorrowedHoldSpec : SeatBed
{
    // The loan lasts until this completes, because the voters cannot change without a write of the borrowed acceptor.
    private readonly TaskCompletionSource _mayWrite = new();

    [Fact]
    public async Task A_borrowed_acceptor_should_send_its_promise_only_when_it_is_stored()
    {
        var (replica, seat, router) = await BorrowAsync();
        var (other, proposer, acceptor) = (new NodeId("other"), new Receiver(replica.System), router.Local(Role.Acceptor)!);
        var neighbor = new Router(other, replica.Consensus.Peers, new JournalHold());
        neighbor.Add(Role.Proposer, proposer);
        replica.Consensus.Peers.Borrowed.Add(other, neighbor);
        var prepare = new Prepare(new Ballot(Round: 1000, other, router.Identity.Membership.Configuration));

        acceptor.Tell(new Packet(RoleAddress.Proposer(other), prepare).Local().For(RoleAddress.Acceptor(seat.Id)), proposer);

        // The acceptor takes its messages in order.
        await acceptor.Ask<ActorIdentity>(new Identify(null), Patience);
        Assert.Empty(proposer.Messages);
        _mayWrite.SetResult();
        await UntilAsync(() => proposer.Messages.OfType<Promise>().Any(promise => promise.Ballot == prepare.Ballot));
    }

    [Fact]
    public async Task The_end_of_a_loan_should_silence_its_node_and_leave_the_own_seat_held()
    {
        var (replica, seat, router) = await BorrowAsync();

        _mayWrite.SetResult();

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
    public async Task A_late_request_of_a_borrowed_role_should_reach_no_journal_after_the_release()
    {
        var replica = await StartAsync();
        await UntilIdleAsync(replica);
        var (journals, keeper) = (JournalExtension.Get(replica.System), ChosenSeat.Claim(IdOf(await ChooseSeatAsync())));
        var borrowed = journals.OpenBorrowed(new SeatStore(keeper));
        var id = $"{borrowed.Prefix}default-acceptor";
        var during = journals.Find(id);

        journals.CloseBorrowed(borrowed);

        Assert.Same(borrowed, during);
        Assert.Null(journals.Find(id));
        Assert.Throws<IOException>(() => journals.Of(id));
    }

    public override Task DisposeAsync()
    {
        _mayWrite.TrySetResult();
        return base.DisposeAsync();
    }

    /// <summary>Whether a response of a node reaches a client.</summary>
    private static bool Sends(Replica replica, Router router)
    {
        var (name, client) = (new ClientId(Guid.NewGuid().ToString("N")), new Receiver(replica.System));
        router.Learn(new Packet(RoleAddress.Client(name), new StatusQuery(name, 1)), client);
        router.Send(RoleAddress.Proposer(new("borrowed")), ActorRefs.Nobody, RoleAddress.Client(name), new Unavailable(null));
        return !client.Messages.IsEmpty;
    }

    /// <summary>Stops two of three voters, and waits until the third runs a node on one of their seats.</summary>
    private async Task<(Replica Replica, Seat Borrowed, Router Router)> BorrowAsync()
    {
        var all = await Task.WhenAll(StartAsync(), StartAsync(faults: new StatementFaults()), StartAsync(faults: new StatementFaults()));
        await Task.WhenAll(all.Select(replica => replica.UntilVotersAsync(3)));
        var (last, own) = (all[0], (await all[0].Keeper.Opened).Prefix);
        var write = Faults.DelayAsync<InsertRows>(insert => insert.Batch.Stream.EndsWith("/default-acceptor", StringComparison.Ordinal)
            && !insert.Batch.Stream.StartsWith(own, StringComparison.Ordinal), _mayWrite.Task);

        // Without a hold, they cannot hand over their votes.
        Array.ForEach(all[1..], replica => replica.Keeper.Lose(new JournalException("The test ends this hold.")));
        await Task.WhenAll(all[1..].Select(replica => replica.DisposeAsync().AsTask()));

        await write;
        var seat = last.Keeper.Read(holder => holder.Loans.Current[0].Seat);
        await UntilAsync(() => last.Consensus.Peers.Borrowed.Find(seat.Id) is { } router && Sends(last, router));
        return (last, seat, last.Consensus.Peers.Borrowed.Find(seat.Id)!);
    }

    /// <summary>It has no mailbox, so a message is here when it has been sent.</summary>
    private sealed class Receiver(ActorSystem system) : MinimalActorRef
    {
        public ConcurrentQueue<IMessage> Messages { get; } = [];

        public override ActorPath Path { get; } = ((ExtendedActorSystem)system).Provider.TempPath();

        public override IActorRefProvider Provider => ((ExtendedActorSystem)system).Provider;

        protected override void TellInternal(object message, IActorRef sender) => Messages.Enqueue(((Packet)message).Message);
    }
}

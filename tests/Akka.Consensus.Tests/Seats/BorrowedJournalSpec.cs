using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Journal;
using Akka.Consensus.Seats;
using Akka.Consensus.Serialization;
using Xunit;

namespace Akka.Consensus.Tests.Seats;

/// <summary>A borrowed seat has a journal of its own (rules 3 and 12).</summary>
[Trait("Tier", "gate")]
public sealed class BorrowedJournalSpec : LoanBed
{
    [Fact]
    public async Task A_borrowed_acceptor_should_send_its_promise_only_when_it_is_stored()
    {
        var (replica, seat, router) = await BorrowAsync();
        var (other, proposer, acceptor) = (new NodeId("other"), new Receiver(replica.System), router.Local(Role.Acceptor)!);
        var neighbor = new Router(other, replica.Consensus.Peers, new JournalHold());
        neighbor.Add(Role.Proposer, proposer);
        replica.Consensus.Peers.Borrowed.Add(other, neighbor);
        var prepare = new Prepare(new Ballot(Round: 1000, other, router.Identity.Membership.Configuration));

        await proposer.SendAsync(acceptor, new Packet(RoleAddress.Proposer(other), prepare).For(RoleAddress.Acceptor(seat.Id)));

        Assert.Empty(proposer.Messages);
        MayWrite.SetResult();
        await UntilAsync(() => proposer.Messages.OfType<Promise>().Any(promise => promise.Ballot == prepare.Ballot));
    }

    [Fact]
    public async Task A_late_request_of_a_borrowed_role_should_reach_no_journal_after_the_release()
    {
        var replica = await StartAsync();
        await UntilIdleAsync(replica);
        var journals = JournalExtension.Get(replica.System);
        var borrowed = await OpenAsync();
        var id = $"{borrowed.Prefix}default-acceptor";
        var during = journals.Find(id);

        journals.CloseBorrowed(borrowed);

        var next = await OpenAsync();
        var afterwards = journals.Find(id);
        journals.CloseBorrowed(next);
        Assert.Same(borrowed, during);
        Assert.Null(afterwards);
        Assert.Throws<IOException>(() => journals.Of(id));

        async Task<OpenJournal> OpenAsync()
        {
            var seat = await OpenSeatAsync();
            return journals.OpenBorrowed(new SeatStore(seat.Claim()) { Claimed = seat });
        }
    }
}

using Akka.Actor;
using Akka.Consensus.Actors.Peering;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Seats;
using Akka.Consensus.Journal;
using Akka.Consensus.Serialization;
using Akka.Consensus.Tests.Journal;

namespace Akka.Consensus.Tests.Seats;

/// <summary>The base of specs of a node on a borrowed seat.</summary>
public abstract class LoanBed : SeatBed
{
    /// <summary>The loan lasts until this completes, because the voters cannot change without a write of the borrowed acceptor.</summary>
    protected TaskCompletionSource MayWrite { get; } = new();

    public override Task DisposeAsync()
    {
        MayWrite.TrySetResult();
        return base.DisposeAsync();
    }

    /// <summary>Whether a response of a node reaches a client.</summary>
    private protected static bool Sends(Replica replica, Router router)
    {
        var (name, client) = (new ClientId(Guid.NewGuid().ToString("N")), new Receiver(replica.System));
        router.Learn(new Packet(RoleAddress.Client(name), new StatusQuery(name, 1)), client);
        router.Send(RoleAddress.Proposer(new("borrowed")), ActorRefs.Nobody, RoleAddress.Client(name), new Unavailable(null));
        return !client.Messages.IsEmpty;
    }

    /// <summary>Stops two of three voters, and waits until the third runs a node on one of their seats.</summary>
    private protected async Task<(Replica Replica, Seat Borrowed, Router Router)> BorrowAsync()
    {
        var all = await Task.WhenAll(StartAsync(), StartAsync(faults: new StatementFaults()), StartAsync(faults: new StatementFaults()));
        await Task.WhenAll(all.Select(replica => replica.UntilVotersAsync(3)));
        var (last, own) = (all[0], (await all[0].Keeper.Opened).Prefix);
        var write = Faults.DelayAsync<InsertRows>(insert => insert.Batch.Stream.EndsWith("/default-acceptor", StringComparison.Ordinal)
            && !insert.Batch.Stream.StartsWith(own, StringComparison.Ordinal), MayWrite.Task);

        // Without a hold, they cannot hand over their votes.
        Array.ForEach(all[1..], replica => replica.Keeper.Lose(new JournalException("The test ends this hold.")));
        await Task.WhenAll(all[1..].Select(replica => replica.DisposeAsync().AsTask()));

        await write;
        var seat = last.Keeper.Read(holder => holder.Loans.Current[0].Seat);
        await UntilAsync(() => last.Consensus.Peers.Borrowed.Find(seat.Id) is { } router && Sends(last, router));
        return (last, seat, last.Consensus.Peers.Borrowed.Find(seat.Id)!);
    }
}

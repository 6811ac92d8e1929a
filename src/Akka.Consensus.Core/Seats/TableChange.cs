using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Seats;

/// <summary>The invariants of a new row of the <see cref="SeatTable"/>. All processes trust a row once it is stored.</summary>
internal static class TableChange
{
    /// <exception cref="InvariantException">The writer must not make this change.</exception>
    public static void Check(SeatTable before, SeatTable after, long writer)
    {
        Invariant.Require(after.Number == before.Number, "a new row is not based on the last one");
        Invariant.Require(after.Seats.Length >= before.Seats.Length, "a seat disappears");
        Invariant.Require(after.Revision >= before.Revision || after.Loss?.RolledBackIn == before.Next,
            "the voters return to an older revision");
        Invariant.Require(after.Seats.Count(seat => seat.Holder == writer && !seat.IsStopping) <= 1, "a process keeps two seats");
        foreach (var (old, seat) in before.Seats.Zip(after.Seats))
        {
            if (seat.Id == old.Id)
                Invariant.Require(seat.IsRemoved || !old.IsRemoved, "a removed id returns");
            else
                Invariant.Require(seat.Generation == old.Generation + 1, "a new id does not get the next range of rows");
            if (seat.IsFree)
                continue;
            if (seat.Holder != old.Holder)
                Invariant.Require(seat.Holder == writer && seat.TakenIn == before.Next, "a seat gets a holder that does not take it");
            else if (seat.Holder != writer && old.ChallengedIn != 0)
                Invariant.Require(seat.ChallengedIn == old.ChallengedIn, "a challenge is answered for another process");
        }
    }
}

namespace Akka.Consensus.Core.Seats;

/// <summary>The primary's table of seats does not continue the one that a process knows. Immutable.</summary>
/// <param name="Found">The primary's table.</param>
/// <param name="Since">When the process first saw that.</param>
/// <param name="CheckedAt">A time after which the primary still had that table.</param>
internal sealed record Setback(SeatTable Found, TimeSpan Since, TimeSpan CheckedAt)
{
    public LossCause Cause => Found.Number == 0 ? LossCause.StreamEmptied : LossCause.LostCommits;
}

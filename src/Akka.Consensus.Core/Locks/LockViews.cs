namespace Akka.Consensus.Core.Locks;

/// <summary>Creates the views of locks.</summary>
internal static class LockViews
{
    /// <summary>The view of a held lock.</summary>
    public static LockView Of(NamedLock named)
    {
        var first = named.FirstHolder!;
        var place = first.At(named);
        return new LockView(named.Name, first.Owner, place.Token, named.Waiters.Count)
        {
            Mode = place.Mode,
            Holders = named.Holders.Count,
            Permits = named.Permits,
            Value = first.Value,
        };
    }

    /// <summary>The view of a holder or a waiter.</summary>
    public static ClaimView Of(NamedLock named, Claim claim)
    {
        var place = claim.At(named);
        return new ClaimView(claim.Owner, Math.Max(0, claim.OwnerId.Id), place.Mode, place.Count, place.Token, claim.Since, claim.Value);
    }
}

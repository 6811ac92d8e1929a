using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;

namespace Akka.Consensus.Locks;

/// <summary>Converts the cores' answers into the public types.</summary>
internal static class StatusMapping
{
    public static LockStatus Of(HeldLock held) => new(held.Name, held.Token, held.Session.Value, held.Holder, held.Waiting)
    {
        Mode = held.Mode,
        Holders = held.Holders,
        Permits = held.Permits,
        Value = held.Value,
    };

    public static LockDetails Of(QueueQueryAnswer line) =>
        new(line.Name, line.Permits, [.. line.Holders.Select(Of)], [.. line.Waiters.Select(Of)], line.Waiting)
        {
            Holding = line.Holding,
            KeptBack = [.. line.KeptBack.Select(k => new KeptBackStatus(k.Token, k.Client, k.Duration))],
        };

    public static StateMachineStatus Of(MachineReport report) => new(report.Name, report.Node.Value, report.Condition)
    {
        Problem = report.Problem.Length > 0 ? report.Problem : null,
        Bytes = report.Bytes,
        Limit = report.Limit,
        Version = report.Version,
        VersionInEffect = report.VersionInEffect,
    };

    private static ClaimStatus Of(Claimant claimant)
    {
        var claim = claimant.Claim;
        return new ClaimStatus(claim.Owner, claimant.Client, claim.OwnerId, claim.Mode,
            claim.Count,
            claim.Token.Value == 0 ? null : claim.Token, claimant.Age, claim.Value);
    }
}

using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;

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
        Label = held.Caller?.Label,
        Node = held.Caller?.Node,
    };

    public static LockDetails Of(QueueQueryAnswer line) =>
        new(line.Name, line.Permits, [.. line.Holders.Select(Of)], [.. line.Waiters.Select(Of)], line.Waiting)
        {
            Holding = line.Holding,
            KeptBack = [.. line.KeptBack.Select(k => new KeptBackStatus(k.Token, k.Client, k.Duration) { Remaining = k.Remaining })],
        };

    public static StateMachineStatus Of(MachineReport report) => new(report.Name, report.Node.Value, report.Condition)
    {
        Problem = report.Problem.Length > 0 ? report.Problem : null,
        Bytes = report.Bytes,
        Limit = report.Limit,
        Version = report.Version,
        VersionInEffect = report.VersionInEffect,
    };

    public static SessionStatus Of(ListedSession listed) =>
        new(listed.View.Session.Value, listed.View.Client.Value, listed.View.TimeToLive, listed.Requests)
        {
            Node = listed.Node,
            Examples = listed.Examples,
        };

    public static EventPage Of(EventQueryAnswer page, DateTimeOffset now) => new(page.Since, page.UpTo, page.Events, page.IsComplete)
    {
        Times = page.Events.Zip(page.Ages).Where(e => e.Second is not null).DistinctBy(e => e.First.Position)
            .ToDictionary(e => e.First.Position, e => Before(now, e.Second!.Value)),
    };

    /// <summary>An age comes from another process, and may be any.</summary>
    public static DateTimeOffset Before(DateTimeOffset now, TimeSpan age) => now - TimeSpan.FromTicks(Math.Min(age.Ticks, now.UtcTicks));

    public static ClaimStatus Of(Claimant claimant)
    {
        var claim = claimant.Claim;
        return new ClaimStatus(claim.Owner, claimant.Client, claim.OwnerId, claim.Mode,
            claim.Count,
            claim.Token.Value == 0 ? null : claim.Token, claimant.Age, claim.Value)
        {
            Label = claimant.Caller?.Label,
            TraceId = claimant.Caller?.Trace,
            Node = claimant.Caller?.Node,
            MinimumAge = claimant.MinimumAge,
            Delay = claimant.Delay,
        };
    }
}

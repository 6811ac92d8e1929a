using System.Globalization;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Inspection;

/// <summary>The lines of the commands that show locks, sessions and events.</summary>
internal static class LockLines
{
    private const int MaxPadding = 60;

    public static IEnumerable<string> Of(LockListing listing) => Columns.Lines(
    [
        ["NAME", "HOLDER", "TOKEN", "WAITING", "MODE", "HOLDERS"],
        .. listing.Items.Select(l => new[]
        {
            Words.Name(l.Name), l.Holder, l.Token.ToString(), l.Waiting.ToString(CultureInfo.InvariantCulture),
            Words.Of(l.Mode, l.Permits), l.Holders.ToString(CultureInfo.InvariantCulture),
        }),
    ]).Append($"Count: {listing.Items.Count} locks")
        .Concat(listing.Unheld.Select(l => $"Not held, with {l.Waiting} waiting, because of {Words.Of(l)}: {Words.Name(l.Name)}"));

    public static IEnumerable<string> Of(LockDetails details) => Columns.Lines(
    [
        ["STATE", "CLIENT", "SESSION", "OWNER", "MODE", "TOKEN", "FOR", "VALUE", "CALLER"],
        .. details.Holders.Select(c => Row("holds", c, details.Permits)),
        .. details.KeptBack.Select(k =>
            new[] { "kept-back", k.Client, Words.None, Words.None, Words.None, $"{k.Token}", Words.Of(k.Delay), "", Words.EndOf(k) }),
        .. details.Waiters.Select((c, i) => Row($"waits-{i + 1}", c, details.Permits)),
    ], MaxPadding).Append($"Count: {details.Holding} holders, {details.Waiting} waiting");

    public static IEnumerable<string> Of(IReadOnlyList<SessionStatus> open) => Columns.Lines(
    [
        ["SESSION", "CLIENT", "TTL", "REQUESTS", "NODE", "LOCKS"],
        .. open.Select(s =>
            new[] { $"{s.Session}", s.Client, Words.Of(s.TimeToLive), $"{s.Requests}", s.Node ?? Words.None, Words.RequestsOf(s) }),
    ]).Append($"Count: {open.Count} sessions");

    public static IEnumerable<string> Of(Contention contention) => Columns.Lines(
    [
        ["NAME", "TOKEN", "HELD", "WAITING", "WAITED", "LOCKS", "SESSION", "TRACE", "HOLDER"],
        .. contention.Blockers.Select(b => new[]
        {
            Words.Name(b.Name), b.Holder?.Token?.ToString() ?? Words.None, Words.AgeOf(b.Holder, Words.MoreThan), $"{b.Waiting}",
            Words.AtLeast(b.Waited, b.IsWaitedPartial, Words.MoreThan), $"{b.Locks.Count}",
            b.Holder?.Request.Session.ToString() ?? Words.None, b.Holder?.TraceId ?? Words.None, Diagnosis.Who(b),
        }),
    ], MaxPadding).Append($"Count: {contention.Blockers.Count} root blockers; {contention.Count} locks have waiters"
        + (contention.Count > contention.Locks.Count ? $", of which {contention.Locks.Count} were followed" : ""));

    public static IEnumerable<string> Of(LockActivity activity) =>
    [
        .. Columns.Lines(
        [
            ["PREFIX", "ACQUIRES", "WAITS", "WAITED", "MEAN-WAIT", "HELD", "LOSSES"],
            .. activity.Prefixes.Select(p => new[]
            {
                p.Prefix.Length > 0 ? p.Prefix : "(others)", $"{p.Acquires}", $"{p.Waits}", Words.Short(p.Waited),
                Words.Mean(p.Waited, p.Waits), Words.Short(p.Held), $"{p.Losses}",
            }),
        ]),
        $"Count: {activity.Prefixes.Count} prefixes in the last {Words.Of(activity.Window)}",
        .. activity.Incidents.Select(i => $"{Words.Of(i.Time)}  {Words.Of(i)}"),
    ];

    /// <summary>The time is last, so that the other columns stay where scripts find them.</summary>
    public static IEnumerable<string> Of(PastEvents past, ClientNames clients) => Columns.Lines(
    [
        ["INDEX", "EVENT", "NAME", "CLIENT", "TOKEN", "TEXT", "TIME"],
        .. past.Events.Select(string[] (e) => [.. Row(e, clients), Words.Of(past.TimeOf(e))]),
    ], MaxPadding).Append($"Count: {past.Events.Count} events"
        + (past.Since.Index == LogIndex.Zero ? "" : $"; what came after log index {past.Since.Index} is remembered"));

    public static string[] Row(LockEvent happened, ClientNames clients) =>
    [
        happened.Index.ToString(),
        Words.Of(happened.Kind),
        happened.Name.Length > 0 ? Words.Name(happened.Name) : Words.None,
        clients.Find(happened.Owner.Session)
            ?? (happened.Owner.Session == default ? Words.None : $"session-{happened.Owner.Session.Value}"),
        happened.Token.Value == 0 ? Words.None : happened.Token.ToString(),
        TextIsClient(happened) ? ""
            : happened.Kind is LockEventKind.Revoked or LockEventKind.Ended ? $"by {happened.Text}" : happened.Text ?? "",
    ];

    public static bool TextIsClient(LockEvent happened) =>
        happened.Kind is LockEventKind.Opened or LockEventKind.Closed or LockEventKind.Expired;

    private static string[] Row(string state, ClaimStatus claim, int permits) =>
    [
        state, claim.Client, $"{claim.Request.Session}", $"{claim.Owner}", Words.ModeOf(claim, permits),
        claim.Token?.ToString() ?? Words.None, Words.AgeOf(claim, Words.MoreThan), claim.Value ?? "",
        ((claim.Label ?? claim.Node) is null ? "" : Words.Who(claim)) + (claim.TraceId is { } trace ? $" trace {trace}" : ""),
    ];
}

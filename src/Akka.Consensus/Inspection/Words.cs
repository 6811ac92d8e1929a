using System.Globalization;
using System.Text.RegularExpressions;
using Akka.Consensus.Core;
using Akka.Consensus.Core.AtomicCommit;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;

namespace Akka.Consensus.Inspection;

/// <summary>Formats values of the library for tables and JSON.</summary>
internal static partial class Words
{
    public const string None = "-";

    /// <summary>Marks a lower bound in a table whose cells have no spaces.</summary>
    public const string MoreThan = ">";

    public static string Of(LockMode mode, int permits) => mode switch
    {
        LockMode.Exclusive => "exclusive",
        LockMode.Shared => "shared",
        LockMode.Upgradeable => "upgradeable",
        _ => string.Create(CultureInfo.InvariantCulture, $"permits/{permits}"),
    };

    public static string Of(LockEventKind kind) => kind switch
    {
        LockEventKind.DelayEnded => "delay-ended",
        _ => kind.ToString().ToLowerInvariant(),
    };

    public static string Of(StateMachineCondition condition) =>
        condition == StateMachineCondition.NotSaved ? "not-saved" : condition.ToString().ToLowerInvariant();

    public static string Of(CommitProtocol protocol) => protocol switch
    {
        CommitProtocol.TwoPhase => "2pc",
        CommitProtocol.ThreePhase => "3pc",
        _ => "paxos-commit",
    };

    /// <summary>The mode of a claim, or its share of a semaphore.</summary>
    public static string ModeOf(ClaimStatus claim, int permits) => claim.Count > 0 ? $"{claim.Count}/{permits}" : Of(claim.Mode, permits);

    /// <summary>The best short name of a holder or a waiter.</summary>
    public static string Who(ClaimStatus claim) => Who(claim.Label, claim.Node ?? Process(claim.Client));

    /// <summary>The best short name of a lock's first holder.</summary>
    public static string Who(LockStatus held) => Who(held.Label, held.Node ?? Process(held.Holder));

    /// <summary>A name, in quotes if it begins or ends with white space, which a table would not show.</summary>
    public static string Name(string name) => name.AsSpan().Trim().Length == name.Length ? name : $"\"{name}\"";

    /// <summary>What a session holds and waits for.</summary>
    public static string RequestsOf(SessionStatus session) => string.Join("; ", session.Examples
        .Select(e => $"{(e.IsHeld ? "holds" : "waits for")} '{e.Name}'{(e.Label is null ? "" : $" ({e.Label})")}"))
        + (session.Examples.Count > 0 && session.Requests - session.Examples.Count is > 0 and var more ? $"; and {more} more" : "");

    public static string Of(UnheldLock unheld) => unheld.IsDelayed ? "a lock delay" : "its first waiter, which waits for another lock too";

    /// <summary>When a lock delay ends; empty if that is unknown.</summary>
    public static string EndOf(KeptBackStatus kept) => kept.Remaining is { } left ? $"ends in {Of(left)}" : "";

    /// <summary>How long a claim has held or waited.</summary>
    public static string AgeOf(ClaimStatus? claim, string mark = "at least ") =>
        claim is { Age: null, MinimumAge: { } least } ? mark + Of(least) : Of(claim?.Age);

    /// <summary>A duration that may be only a lower bound.</summary>
    public static string AtLeast(TimeSpan time, bool isPartial, string mark = "at least ") => (isPartial ? mark : "") + Of(time);

    /// <summary>The machine and the process of a client.</summary>
    public static string Process(string client) => client.LastIndexOf('#') is > 0 and var end ? client[..end] : client;

    public static string Count(long count, string noun) =>
        string.Create(CultureInfo.InvariantCulture, $"{count:N0} {noun}{(count == 1 ? "" : "s")}");

    public static string Of(DateTimeOffset? time) =>
        time?.ToLocalTime().ToString("yyyy-MM-ddTHH:mm:ss.fffK", CultureInfo.InvariantCulture) ?? None;

    /// <summary>The mean of some durations, with milliseconds if it is short.</summary>
    public static string Mean(TimeSpan sum, long count) => count == 0 ? None : Short(sum / count);

    public static string Short(TimeSpan time) =>
        time.TotalSeconds >= 1 ? Of(time) : string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds:0.#}ms");

    /// <summary>A sentence without its full stop.</summary>
    public static string Of(Incident incident) => incident switch
    {
        { Kind: IncidentKind.LeaderChange } => $"{incident.Name} took over as the leader from {incident.Who}",
        { Kind: IncidentKind.Deadlock } => $"A deadlock was refused: {Digest().Replace(incident.Text, "")}",
        _ => $"{incident.Node ?? Process(incident.Who)} lost '{incident.Name}'"
            + (incident.Count > 1 ? $" and {incident.Count - 1} more" : "")
            + (incident.Text.Length > 0 ? $", force-released by {incident.Text}" : ""),
    };

    /// <summary>Formats a duration in its two largest units.</summary>
    public static string Of(TimeSpan? age) => age switch
    {
        null => None,
        { TotalDays: >= 1 } t => string.Create(CultureInfo.InvariantCulture, $"{(int)t.TotalDays}d{t.Hours}h"),
        { TotalHours: >= 1 } t => string.Create(CultureInfo.InvariantCulture, $"{(int)t.TotalHours}h{t.Minutes}m"),
        { TotalMinutes: >= 1 } t => string.Create(CultureInfo.InvariantCulture, $"{(int)t.TotalMinutes}m{t.Seconds}s"),
        { } t => string.Create(CultureInfo.InvariantCulture, $"{t.TotalSeconds:0.0}s"),
    };

    private static string Who(string? label, string place) => label is null ? place : $"{label} on {place}";

    [GeneratedRegex("#[0-9a-f]{32}")]
    private static partial Regex Digest();
}

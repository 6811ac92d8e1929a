using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Akka.Consensus.Chaos;

/// <summary>What a member reports to the driver, as one line of its standard output.</summary>
[JsonDerivedType(typeof(Started), "started")]
[JsonDerivedType(typeof(Began), "began")]
[JsonDerivedType(typeof(Stopped), "stopped")]
[JsonDerivedType(typeof(Probed), "probed")]
[JsonDerivedType(typeof(Reached), "reached")]
[JsonDerivedType(typeof(BulkReceived), "bulk")]
[JsonDerivedType(typeof(SessionLost), "lost")]
[JsonDerivedType(typeof(View), "view")]
[JsonDerivedType(typeof(Requested), "requested")]
[JsonDerivedType(typeof(Transferred), "transferred")]
[JsonDerivedType(typeof(Audited), "audited")]
[JsonDerivedType(typeof(Locked), "locked")]
[JsonDerivedType(typeof(Counted), "counted")]
[JsonDerivedType(typeof(Decided), "decided")]
[JsonDerivedType(typeof(Passed), "passed")]
internal abstract record Record
{
    public const string LineStart = "{\"$type\"";

    /// <summary>Seconds on the monotonic clock, which all processes of a Linux host share.</summary>
    public static double Now => (double)Stopwatch.GetTimestamp() / Stopwatch.Frequency;

    public double At { get; init; } = Now;

    public void Write() => Console.WriteLine(JsonSerializer.Serialize(this));
}

/// <summary>An instance of a singleton or an entity has started. The token is zero without a lease.</summary>
internal sealed record Started(string Actor, Guid Instance, long Token) : Record;

/// <summary>An instance has begun to process a message.</summary>
internal sealed record Began(Guid Instance) : Record;

internal sealed record Stopped(Guid Instance) : Record;

/// <summary>This member has sent a request to each actor. The requests carry the time of this record.</summary>
internal sealed record Probed : Record;

/// <summary>An actor has responded to a request of this member.</summary>
internal sealed record Reached(string Actor, double SentAt) : Record;

internal enum Milestone
{
    SystemStarted,
    JournalRead,
    VotersKnown,
    QuorumFound,
    Up,
    Downed,
    Removed,
    CoordinatorActive,
}

/// <summary>This member has observed a step of a start or a failover.</summary>
internal sealed record Passed(Milestone Milestone) : Record;

internal sealed record BulkReceived : Record;

/// <summary>This member has acquired a lock. The leader is the one at the time of the request.</summary>
internal sealed record Locked(string Name, string? Leader) : Record;

/// <summary>A call has returned a number that must rise from call to call, on all members.</summary>
internal sealed record Counted(string What, long Value, double BegunAt) : Record
{
    public const string Token = "token";
    public const string Counter = "counter";
}

/// <summary>This member has proposed a value for a register, and has learned the decided one.</summary>
internal sealed record Decided(string Register, string Value) : Record;

/// <summary>A caller is about to submit a transfer that changes these accounts. Other calls may repeat the transfer.</summary>
internal sealed record Requested(Guid Call, Guid Transfer, string[] Writes) : Record;

/// <summary>A call has ended. A commit reports how many entries each account had before the transfer.</summary>
internal sealed record Transferred(Guid Call, string Outcome, double BegunAt, Dictionary<string, int> Versions) : Record
{
    public const string Cancelled = nameof(Cancelled);

    /// <summary>The call had no effect, and says nothing about other calls with its id.</summary>
    public const string NotRun = nameof(NotRun);

    /// <summary>Whether the PostgreSQL participant has aborted the call as failed.</summary>
    public bool HasTableFailed { get; init; }
}

/// <summary>All transfers of this member have ended, and it has read the accounts, on request also the dormant ones.</summary>
internal sealed record Audited(Application.Statement[] Accounts, Application.Statement[]? Dormant) : Record;

/// <summary>The process has lost the lock that it acquired at its start.</summary>
internal sealed record SessionLost : Record;

/// <summary>A member's own view.</summary>
/// <param name="Up">The members that are up and reachable.</param>
/// <param name="Members">The number of all members.</param>
/// <param name="Watched">The instances that it watches, and for which it has received no <c>Terminated</c>.</param>
/// <param name="Unanswered">The number of one-time requests that are still being repeated.</param>
/// <param name="Problems">What the health checks report, unless they are healthy.</param>
/// <param name="Voters">Whether each voter is healthy, by member or seat; empty with plain Akka, and without a response.</param>
internal sealed record View(string[] Up, int Members, Guid[] Watched, int Unanswered, string[] Problems,
    Dictionary<int, bool> Voters) : Record
{
    /// <summary>Whether a readiness probe would pass: the member is up, and no check is unhealthy.</summary>
    public bool IsReady { get; init; }
}

using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Akka.Consensus.Locks;
using Akka.Consensus.Security;

namespace Akka.Consensus.Cli;

/// <summary>Formats the output of <c>--json</c>: one object.</summary>
internal static class Json
{
    private static readonly JsonContext Context = new(new JsonSerializerOptions(JsonSerializerDefaults.Web)
    {
        // The output goes to a terminal or a pipe, never into a web page, so lock names stay readable. Terminal control characters are
        // escaped below.
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    });

    public static string Text<T>(T value) =>
        Printable.Json(JsonSerializer.Serialize(value, (JsonTypeInfo<T>)Context.GetTypeInfo(typeof(T))!));
}

internal sealed record LeaderJson(string Leader, string? Address, string? Ballot, string AnsweredBy);

/// <summary>Whether one node votes and reaches a quorum. Id is null if it did not answer. Reason is null if it is healthy.</summary>
internal sealed record HealthJson(string? Id, string Address, bool Healthy, string? Leader, string? Reason, int? ToleratedFailures,
    IReadOnlyList<string> Warnings);

internal sealed record HealthsJson(int Count, bool Healthy, IReadOnlyList<HealthJson> Nodes, int? ToleratedFailures);

internal sealed record MemberJson(string Id, string? Address, string Status, string Role, string Health, bool Drained);

internal sealed record ClusterJson(string Group, string? Leader, string AnsweredBy, int Count, IReadOnlyList<MemberJson> Members,
    int Level, int ToleratedFailures, IReadOnlyList<string> StateMachinesWithProblems);

/// <summary>A state machine on one node. Problem is null if it has none.</summary>
internal sealed record StateMachineJson(
    string Name, string Node, string Condition, string? Problem, long Bytes, long Limit, int Version, int VersionInEffect);

/// <summary>Count is the number of different names.</summary>
internal sealed record StateMachinesJson(string AnsweredBy, int Count, IReadOnlyList<StateMachineJson> StateMachines);

internal sealed record MembersJson(long Configuration, string Leader, bool IsChanging, IReadOnlyList<GroupMemberJson> Members,
    IReadOnlyList<string> Removed, int ToleratedFailures);

internal sealed record GroupMemberJson(string Id, string Role, long Since, bool Answers, long Behind, string Health, string? Version,
    bool Drained);

/// <summary>A backup file. Index is the log index of its state; Registers is their number.</summary>
internal sealed record BackupJson(string File, long Index, int Epoch, long StateBytes, int Registers, IReadOnlyList<string> Voters,
    IReadOnlyList<string> OmittedMaps);

/// <summary>A restored or recovered group. Id is its only voter, and Start the command that starts it.</summary>
internal sealed record NewGroupJson(string Id, int Epoch, string Folder, string Start, bool Drill);

/// <summary>A lock with its first holder. If the lock was requested by name, also all its holders and waiters.</summary>
internal sealed record LockJson(
    string Name, string? Holder, string? Token, long? Session, int Waiting, string Mode, int Holders, int Permits, string? Value)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ClaimJson>? HeldBy { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ClaimJson>? Waiters { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<KeptBackJson>? KeptBack { get; init; }
}

/// <summary>A holder or a waiter. Seconds is how long it has held or waited. If that is unknown, it is over MinimumSeconds.</summary>
internal sealed record ClaimJson(
    string Client, long Session, long Request, long Owner, string Mode, int Permits, string? Token, double? Seconds, string? Value,
    string? Label, string? TraceId, string? Node, double? MinimumSeconds);

internal sealed record LocksJson(int Count, IReadOnlyList<LockJson> Locks)
{
    /// <summary>In a list, the locks that have only a lock delay or waiters.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<Core.Locks.UnheldLock>? Unheld { get; init; }
}

internal sealed record SessionJson(long Session, string Client, double TtlSeconds, int Requests, string? Node,
    IReadOnlyList<Core.Sessions.ListedRequest> Examples)
{
    public static SessionJson Of(SessionStatus open) =>
        new(open.Session, open.Client, open.TimeToLive.TotalSeconds, open.Requests, open.Node, open.Examples);
}

internal sealed record SessionsJson(int Count, IReadOnlyList<SessionJson> Sessions);

internal sealed record EndedSessionsJson(string By, int Count, IReadOnlyList<SessionJson> Ended);

/// <summary>An event. Time is when the node applied it; null if it was catching up. Seen is when this process received it.</summary>
internal sealed record EventJson(
    long Index, int Part, string Event, string? Name, long Session, long Request, string? Client, string? Token, string? Text,
    DateTimeOffset? Time, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] DateTimeOffset? Seen);

internal sealed record EventsJson(int Count, long Since, IReadOnlyList<EventJson> Events);

internal sealed record TakenJson(string Holder, long Session, string Token);

internal sealed record KeptBackJson(string Client, string Token, double Seconds, double? RemainingSeconds)
{
    public static KeptBackJson Of(KeptBackStatus kept) =>
        new(kept.Client, $"{kept.Token}", kept.Delay.TotalSeconds, kept.Remaining?.TotalSeconds);
}

internal sealed record ReleaseJson(string Name, string By, int Count, IReadOnlyList<TakenJson> Taken, IReadOnlyList<KeptBackJson> Freed);

/// <summary>A register. A value that is not UTF-8 is in Base64 instead. Both are null if no value is decided.</summary>
internal sealed record DecidedJson(string Name, string? Value,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] byte[]? Base64 = null)
{
    public static DecidedJson Of(string name, byte[]? value) =>
        value is not null && StoredValue.ExactTextOf(value) is { } text ? new(name, text) : new(name, Value: null, value);
}

internal sealed record TransactionJson(string Id, string Protocol, string Process, string Place, string State, double Seconds,
    string Awaited);

internal sealed record TransactionSummaryJson(string Id, string Request, string Protocol, string State, double Seconds, string Cause,
    string? At, IReadOnlyList<string> BlockedBy, int Blocks, bool RootBlocker);

internal sealed record ParticipantJson(string Name, string State);

internal sealed record ResolvedTransactionJson(string Id, string State, IReadOnlyList<ParticipantJson> Participants);

internal sealed record RefusedTransactionJson(string Id, string Reason);

internal sealed record ResolvedTransactionsJson(IReadOnlyList<ResolvedTransactionJson> Transactions,
    IReadOnlyList<RefusedTransactionJson> Refused);

internal sealed record TransactionsJson(int Count, IReadOnlyList<string> Answered, IReadOnlyList<TransactionJson> Transactions,
    IReadOnlyList<TransactionSummaryJson> Summaries, IReadOnlyList<string> Notes);

internal sealed record CopyJson(string Node, string State, long? Position);

internal sealed record CopiesJson(IReadOnlyList<CopyJson> Copies);

internal sealed record DiscardedJson(string Key, long Version, string Node, byte[] Value, bool IsRemoval);

internal sealed record DiscardedListJson(int Count, IReadOnlyList<DiscardedJson> Writes);

/// <summary>A key of a map. Value is in Base64, and null if the key is absent. Text is null also if the value is not UTF-8.</summary>
internal sealed record MapEntryJson(string Key, long Version, byte[]? Value, string? Text);

/// <summary>Version is that of the new value; if nothing was written, the key's present one.</summary>
internal sealed record MapPutJson(string Key, bool Written, long Version);

internal sealed record MapRemoveJson(string Key, bool Removed);

/// <summary>The keys as they were at Version. A watch after it reports every later change.</summary>
internal sealed record MapListJson(int Count, long Version, IReadOnlyList<MapEntryJson> Entries);

internal sealed record MapChangeJson(string Event, long Version, IReadOnlyList<MapEntryJson> Written, IReadOnlyList<string> Removed);

internal sealed record BenchJson(
    int Clients, bool Hot, double Seconds, long Pairs, double PairsPerSecond, double P50Ms, double P99Ms, long Errors)
{
    /// <summary>The time of the slowest pair.</summary>
    public double MaxMs { get; init; }

    /// <summary>Whether the second half of the run was clearly faster than the first: the code was probably still being compiled.</summary>
    public bool StillRising { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<StageJson>? Breakdown { get; init; }
}

internal sealed record StageJson(string Stage, double P50Ms, double P99Ms, double WakeUps);

internal sealed record TransactionBenchJson(
    string Protocol, int Participants, int Clients, long Transactions, double PerSecond, double P50Ms, double P99Ms);

internal sealed record TransactionsBenchJson(IReadOnlyList<TransactionBenchJson> Figures);

internal sealed record TableJson(double BytesPerLock, long SnapshotBytes, double WriteSeconds, double ReadSeconds);

internal sealed record CapacityJson(
    int Locks, int Sessions, BenchJson Empty, BenchJson Full, double FillSeconds, long MemoryBefore, long MemoryAfter, long MemoryPerLock,
    long SnapshotFileBytes, double RestartSeconds, TableJson Table);

internal sealed record FigureJson(string Name, double Value, string Expected, bool Right);

internal sealed record DemoJson(bool Right, double Seconds, IReadOnlyList<FigureJson> Figures, string? Files);

/// <summary>A cell of the table. Measured is null if there was no measurement, Slide if Barrett's table says nothing.</summary>
internal sealed record CellJson(
    string Property, string Strategy, string? Measured, string Figures, string? Slide, bool? Agrees, string? Reason);

internal sealed record CompareJson(
    bool Complete, double Seconds, int Copies, bool LosesDisk, IReadOnlyList<string> Bands, IReadOnlyList<CellJson> Cells, double DelayMs);

[JsonSerializable(typeof(LeaderJson))]
[JsonSerializable(typeof(HealthsJson))]
[JsonSerializable(typeof(ClusterJson))]
[JsonSerializable(typeof(StateMachinesJson))]
[JsonSerializable(typeof(MembersJson))]
[JsonSerializable(typeof(BackupJson))]
[JsonSerializable(typeof(NewGroupJson))]
[JsonSerializable(typeof(LocksJson))]
[JsonSerializable(typeof(SessionsJson))]
[JsonSerializable(typeof(EventJson))]
[JsonSerializable(typeof(EndedSessionsJson))]
[JsonSerializable(typeof(EventsJson))]
[JsonSerializable(typeof(ReleaseJson))]
[JsonSerializable(typeof(DecidedJson))]
[JsonSerializable(typeof(TransactionsJson))]
[JsonSerializable(typeof(ResolvedTransactionJson))]
[JsonSerializable(typeof(ResolvedTransactionsJson))]
[JsonSerializable(typeof(CopiesJson))]
[JsonSerializable(typeof(DiscardedListJson))]
[JsonSerializable(typeof(MapEntryJson))]
[JsonSerializable(typeof(MapPutJson))]
[JsonSerializable(typeof(MapRemoveJson))]
[JsonSerializable(typeof(MapListJson))]
[JsonSerializable(typeof(MapChangeJson))]
[JsonSerializable(typeof(BenchJson))]
[JsonSerializable(typeof(TransactionsBenchJson))]
[JsonSerializable(typeof(CapacityJson))]
[JsonSerializable(typeof(DemoJson))]
[JsonSerializable(typeof(CompareJson))]
internal sealed partial class JsonContext : JsonSerializerContext;

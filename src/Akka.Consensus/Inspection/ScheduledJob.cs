using System.Globalization;
using Akka.Consensus.Core.Schedules;
using Akka.Consensus.Names;

namespace Akka.Consensus.Inspection;

/// <summary>The last attempt of a scheduled job that returned or failed.</summary>
internal sealed record JobResult(RunResult Result, DateTimeOffset Due, DateTimeOffset EndedAt, TimeSpan Duration, string? Error);

/// <summary>A run of a scheduled job that has not finished.</summary>
/// <param name="Due">Its due time.</param>
/// <param name="Attempt">How many attempts have begun.</param>
/// <param name="StartedAt">When the latest began.</param>
/// <param name="IsRunning">False while it waits for its repeat.</param>
internal sealed record JobRun(DateTimeOffset Due, int Attempt, DateTimeOffset StartedAt, bool IsRunning);

/// <summary>A scheduled job, as operators see it.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Replica">The node, or the host and process id, that holds its lock; null if none does.</param>
internal sealed record ScheduledJob(string Name, string? Replica)
{
    public const string NoneKnown = "The group has no scheduled job.";

    /// <summary>Null if the job has no readable record.</summary>
    public string? Expression { get; init; }

    public string? TimeZone { get; init; }

    public DateTimeOffset? Next { get; init; }

    public JobRun? Current { get; init; }

    public JobResult? Last { get; init; }

    public string State => (Replica, Expression, Current) switch
    {
        (null, _, _) => "unowned",
        (_, null, _) => "starting",
        (_, _, null) => "idle",
        (_, _, { IsRunning: true }) => "running",
        _ => "retrying",
    };

    public static async Task<List<ScheduledJob>> ReadAsync(ConsensusInspector.Source source)
    {
        var held = (await source.SearchAllAsync(ScheduleName.Prefix).ConfigureAwait(false))
            .ToDictionary(one => one.Name[ScheduleName.Prefix.Length..], StringComparer.Ordinal);
        var records = await ScheduleMap.ListAsync(source).ConfigureAwait(false);
        return [.. records.Keys.Union(held.Keys).Order(StringComparer.Ordinal).Select(name =>
        {
            var holder = held.GetValueOrDefault(name);
            var job = new ScheduledJob(name, holder is null ? null : holder.Node ?? Words.Process(holder.Holder));
            return records.GetValueOrDefault(name) is { } record ? job.With(record, holder?.Token.Value) : job;
        })];
    }

    public static IEnumerable<string> Lines(List<ScheduledJob> all) => all.Count == 0 ? [NoneKnown] :
    [
        .. Columns.Lines(
        [
            ["JOB", "REPLICA", "STATE", "NEXT", "LAST-DUE", "LAST-RESULT", "TOOK", "ZONE", "EXPRESSION"],
            .. all.Select(job => new[]
            {
                job.Name, job.Replica ?? Words.None, job.State, TextOf(job.Next), TextOf(job.Last?.Due), TextOf(job.Last),
                job.Last is { } last ? Words.Short(last.Duration) : Words.None, job.TimeZone ?? Words.None, job.Expression ?? Words.None,
            }),
        ]),
        $"Count: {Words.Count(all.Count, "job")}, {all.Count(job => job.Last is { Result: not RunResult.Succeeded })} failing, "
            + $"{all.Count(job => job.Replica is null)} unowned",
    ];

    /// <summary>In UTC, because the zones of the job, the replica and the reader may all differ.</summary>
    public static string TextOf(DateTimeOffset? time) =>
        time?.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ssK", CultureInfo.InvariantCulture) ?? Words.None;

    public static string TextOf(JobResult? last) =>
        last is null ? Words.None : last.Result.ToString().ToLowerInvariant() + (last.Error is null ? "" : $":{last.Error}");

    private static DateTimeOffset TimeOf(long time) => DateTimeOffset.FromUnixTimeMilliseconds(time);

    private ScheduledJob With(ScheduleRecord record, long? token) => this with
    {
        Expression = record.Expression,
        TimeZone = record.TimeZone,
        Next = record.Next is { } next ? TimeOf(next) : null,
        Current = record.Open is { } open
            ? new JobRun(TimeOf(open.Due), open.Attempt, TimeOf(open.StartedAt), IsRunning: token is not null && open.Token == token)
            : null,
        Last = record.Last is { } last
            ? new JobResult(last.Result, TimeOf(last.Due), TimeOf(last.EndedAt),
                TimeSpan.FromMilliseconds(Math.Max(0, last.EndedAt - last.StartedAt)), last.Error)
            : null,
    };
}

using Akka.Consensus.Core.Schedules;
using Akka.Consensus.Inspection;
using Akka.Consensus.Names;
using Microsoft.AspNetCore.Http;
using static Akka.Consensus.WebConsole.Html;
using static Akka.Consensus.WebConsole.Parts;

namespace Akka.Consensus.WebConsole;

/// <summary>The scheduled jobs, and the action that runs one.</summary>
internal static class SchedulesPage
{
    public static Html Draw(List<ScheduledJob> all, bool mayAct) =>
        Table("Scheduled jobs", WithActions("Job|Schedule|Replica|State|Next|Last result", mayAct), all, job =>
        [
            LockLink(new ScheduleName(job.Name).Lock, job.Name),
            Of($"<code>{job.Expression ?? Words.None}</code><small>{job.TimeZone}</small>"), Who(job.Replica), StateOf(job),
            ScheduledJob.TextOf(job.Next), job.Last is { } last ? ResultOf(last) : Words.None,
            job.Replica is null ? None : Button("Run now", Url("run-job", ("name", job.Name))),
        ], ScheduledJob.NoneKnown);

    public static async Task<Plan> RunNowAsync(IReplicatedLocks locks, string job)
    {
        var name = ScheduleName.IsValid(job) ? new ScheduleName(job) : throw new BadHttpRequestException(ScheduleName.Rule);
        var replica = await ScheduleMap.FindReplicaAsync(locks, name, CancellationToken.None).ConfigureAwait(false);
        return new Plan("Run now",
        [
            $"{replica} runs '{job}' once, with the current time as its due time. If a run is under way, this one follows it.",
            "The job's schedule stays the same.",
        ], by => ScheduleMap.RequestRunAsync(locks, job, by, CancellationToken.None));
    }

    private static Html StateOf(ScheduledJob job) => $"""
        {Badge(job.Replica is null || job.Current is { IsRunning: false } ? "warn" : job.Current is null ? "plain" : "good", job.State)}{(
            job.Current is { } run
                ? Of($"<small>due {ScheduledJob.TextOf(run.Due)} · attempt {run.Attempt} at {ScheduledJob.TextOf(run.StartedAt)}</small>")
                : None)}
        """;

    private static Html ResultOf(JobResult last) => $"""
        {Badge(last.Result == RunResult.Succeeded ? "good" : "bad", ScheduledJob.TextOf(last))}
        <small>due {ScheduledJob.TextOf(last.Due)} · took {Words.Short(last.Duration)}</small>
        """;
}

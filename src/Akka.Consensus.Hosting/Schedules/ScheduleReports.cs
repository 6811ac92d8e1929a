using Akka.Consensus.Core.Schedules;
using Akka.Consensus.Inspection;
using Akka.Consensus.Partitions;
using Akka.Consensus.Security;
using Microsoft.Extensions.Logging;

namespace Akka.Consensus.Hosting.Schedules;

/// <summary>Passes what the holder of a scheduled job does to the log, the metrics and the health check. Not thread-safe.</summary>
/// <param name="job">The job's name.</param>
/// <param name="token">The holder's fencing token.</param>
/// <param name="log">The worker's log.</param>
/// <param name="instruments">The job's metrics, which this disposes of.</param>
/// <param name="problems">What the health check reports.</param>
internal sealed class ScheduleReports(string job, long token, ILogger log, ScheduleInstruments instruments, WorkerProblems problems)
    : IDisposable
{
    // More than clocks differ that are set from a time server.
    private const long MostSkew = 10 * 60 * 1000;

    // A job that is due every few seconds may well be late by some occurrences.
    private const long MostDelay = 10 * 60 * 1000;

    private readonly object _longRun = new();
    private readonly string _name = Printable.Text(job);
    private bool _isAnnounced;
    private bool _isStalled;

    /// <summary>The holder has read or written the record.</summary>
    public void Show(ScheduleRecord record, long now)
    {
        instruments.Show(record);
        if (ProblemOf(record, now) is { } problem)
            problems.Report(this, problem);
        else
            problems.Clear(this);
        _isStalled = false;
        if (!_isAnnounced)
            ScheduleLog.Taken(log, _name, token, TextOf(record.Next));
        _isAnnounced = true;
    }

    /// <summary>The holder has stored a step of the plan.</summary>
    public void Stored(ScheduleRecord before, ScheduleRecord after, string? requester, long now)
    {
        Show(after, now);
        if (before.Open is { Token: { } former } orphan && former != token)
            ScheduleLog.Unfinished(log, orphan.Attempt, _name, TextOf(orphan.Due));
        NoteAbandoned(before.Open, after);
        if (requester is not null)
            ScheduleLog.Requested(log, _name, Printable.Text(requester));
        var isSameCalendar = before.Expression == after.Expression && before.TimeZone == after.TimeZone;
        if (isSameCalendar && before.Next != after.Next && before.Next != after.Begun)
            ScheduleLog.Skipped(log, _name, TextOf(before.Next), TextOf(after.Open?.Due ?? after.Next));
    }

    /// <summary>The worker is about to be called. It has no time limit, so one that hangs would stop the job unnoticed.</summary>
    public void Begun(OpenRun attempt, long? next, Func<long> clock)
    {
        if (next is not { } due)
            return;
        var lateAt = Math.Max(due, attempt.StartedAt) + MostDelay;
        problems.Report(_longRun, $"The scheduled job '{_name}' is still in its run for {TextOf(attempt.Due)}, which holds up the one "
            + $"for {TextOf(due)}.", applies: () => clock() > lateAt);
    }

    /// <summary>The worker has returned or thrown.</summary>
    public void Ended(OpenRun attempt, Exception? failure, bool isInterrupted)
    {
        problems.Clear(_longRun);
        instruments.Ended(hasThrown: failure is not null, isInterrupted);
        if (isInterrupted)
            ScheduleLog.Interrupted(log, _name, TextOf(attempt.Due), failure is OperationCanceledException ? null : failure);
        else if (failure is not null)
            ScheduleLog.Failed(log, attempt.Attempt, _name, TextOf(attempt.Due), failure);
        else
            ScheduleLog.Succeeded(log, _name, TextOf(attempt.Due));
    }

    /// <summary>A call of the group has failed, and is repeated.</summary>
    public void Stalled(Exception failure)
    {
        problems.Report(this, $"The scheduled job '{_name}' cannot read or write its record. See the log.");
        if (!_isStalled)
            ScheduleLog.Stalled(log, _name, failure.Message);
        _isStalled = true;
    }

    public void Dispose()
    {
        instruments.Dispose();
        problems.Clear(this);
    }

    private static string TextOf(long? time) => ScheduledJob.TextOf(time is { } at ? DateTimeOffset.FromUnixTimeMilliseconds(at) : null);

    private void NoteAbandoned(OpenRun? before, ScheduleRecord after)
    {
        if (before is not null && after is { Open: null, Last.Result: RunResult.Abandoned })
            ScheduleLog.Abandoned(log, _name, TextOf(before.Due), SchedulePlan.MaxFailures);
    }

    private string? ProblemOf(ScheduleRecord record, long now) => record switch
    {
        _ when record.Begun - now > MostSkew => $"The scheduled job '{_name}' has already run for {TextOf(record.Begun)}, which is in this "
            + "replica's future. Check the replicas' clocks.",
        { Last: { Result: RunResult.Failed, Error: null } last } =>
            $"The scheduled job '{_name}' lost its replica in its run for {TextOf(last.Due)}, which is repeated.",
        { Last: { Result: RunResult.Failed } last } =>
            $"The scheduled job '{_name}' failed with {last.Error} in its run for {TextOf(last.Due)}, which is repeated.",
        { Last: { Result: RunResult.Abandoned } last } =>
            $"The scheduled job '{_name}' has abandoned its run for {TextOf(last.Due)} after {SchedulePlan.MaxFailures} failures.",
        _ => null,
    };
}

namespace Akka.Consensus.Core.Schedules;

/// <summary>
/// The rules of a scheduled job. Each step turns the stored record into the next one, which the holder of the job's lock stores with a
/// compare-and-set. It calls the job only after it has stored the beginning of the attempt. Times are Unix milliseconds.
/// </summary>
/// <remarks>
/// No clock decides whether something has run. <see cref="ScheduleRecord.Next"/> is always later than every occurrence that has begun, so
/// an occurrence becomes the open run at most once. Only the open run is attempted, and only its success or its last failure closes it.
/// The virtual members are the rules that the tests replace by mutants.
/// </remarks>
/// <param name="calendar">The occurrences, by this replica's expression.</param>
/// <param name="missed">Which missed occurrences run.</param>
/// <param name="startedAt">When this replica started.</param>
internal class SchedulePlan(ICalendar calendar, MissedOccurrences missed, long startedAt)
{
    /// <summary>A run is abandoned after this many failures.</summary>
    public const int MaxFailures = 10;

    private const long Second = 1000;
    private const long Minute = 60 * Second;

    protected ICalendar Calendar => calendar;

    /// <summary>When <see cref="Step"/> has something to do, if it has nothing now; null for never.</summary>
    public static long? WakeAt(ScheduleRecord record, long now) => PauseUntil(record, now) ?? record.Next;

    /// <summary>The first record of a job.</summary>
    public virtual ScheduleRecord Create(long now) => new(calendar.Expression, calendar.TimeZone, calendar.After(now));

    /// <summary>What to store now. If it has an open run with a token, that attempt is the caller's.</summary>
    /// <param name="record">The stored record. If an attempt has not reported its end, its holder must have lost the lock.</param>
    /// <param name="now">The caller's clock.</param>
    /// <param name="token">The caller's fencing token.</param>
    /// <param name="isRequested">Whether an operator has requested a run.</param>
    /// <returns>Null if there is nothing to do before <see cref="WakeAt"/>.</returns>
    public ScheduleRecord? Step(ScheduleRecord record, long now, long token, bool isRequested)
    {
        if (record.Open is { Token: not null } orphan)
            return Recover(record, orphan, now);
        if (record.Expression != calendar.Expression || record.TimeZone != calendar.TimeZone)
            return record with { Expression = calendar.Expression, TimeZone = calendar.TimeZone, Next = FirstAfterChange(record, now) };
        if (record.Open is { } unfinished)
            return now < PauseUntil(record, now) ? null : Attempt(record, unfinished);

        // A job may use the due time as a key, so a manual run never has that of an occurrence.
        if (isRequested)
            return Attempt(record, new OpenRun(now % Second == 0 ? now + 1 : now, IsManual: true));
        if (record.Next is not { } next || now < next)
            return null;
        return Choose(next, now) is { } due
            ? Attempt(record with { Begun = due, Next = NextAfter(due, now) }, new OpenRun(due, IsManual: false))
            : record with { Next = calendar.After(now) };

        ScheduleRecord Attempt(ScheduleRecord before, OpenRun run) =>
            before with { Open = run with { Attempt = run.Attempt + 1, Token = token, StartedAt = now } };
    }

    /// <summary>The open attempt has returned before its cancellation.</summary>
    public virtual ScheduleRecord Succeed(ScheduleRecord record, OpenRun run, long now) =>
        record with { Open = null, Last = new RunReport(run.Due, RunResult.Succeeded, run.StartedAt, now) };

    /// <summary>The open attempt has thrown.</summary>
    public virtual ScheduleRecord Fail(ScheduleRecord record, OpenRun run, long now, string error) => CountFailure(record, run, now, error);

    /// <summary>The open attempt was cancelled, by a shutdown or by the loss of the lock. That is not the job's failure.</summary>
    public virtual ScheduleRecord Interrupt(ScheduleRecord record, OpenRun run) => record with { Open = run with { Token = null } };

    /// <summary>A former holder never reported the end. That counts as a failure, because the job may be what kills its process.</summary>
    protected virtual ScheduleRecord Recover(ScheduleRecord record, OpenRun orphan, long now) =>
        CountFailure(record, orphan, now, error: null);

    /// <summary>
    /// The first occurrence of a changed expression. Its past counts only from the first occurrence that the former expression has missed,
    /// so a change neither runs the job for the past nor hides a downtime.
    /// </summary>
    protected virtual long? FirstAfterChange(ScheduleRecord record, long now) =>
        calendar.After(Math.Max(record.Begun, Math.Min(now, record.Next ?? now) - 1));

    /// <summary>The occurrence to run, of those from <paramref name="next"/> until now; null to skip them all.</summary>
    protected virtual long? Choose(long next, long now)
    {
        if (missed == MissedOccurrences.All)
            return next;
        var latest = LatestOf(next, now);
        var isMissed = latest < startedAt || now - latest > Minute;
        return missed == MissedOccurrences.None && isMissed ? null : latest;
    }

    /// <summary>The occurrence that follows one that begins now.</summary>
    protected virtual long? NextAfter(long due, long now) => calendar.After(due);

    /// <summary>
    /// The last occurrence up to now, found by bisection. A calendar's own search backwards gives other times than its search forwards when
    /// daylight saving time begins, which would run a daily job twice.
    /// </summary>
    private long LatestOf(long first, long now)
    {
        var (latest, bound) = (first, now);
        while (latest < bound && calendar.After(latest) <= now)
        {
            var middle = latest + (bound - latest) / 2;
            if (calendar.After(middle) is { } found && found <= now)
                latest = found;
            else
                bound = middle;
        }

        return latest;
    }

    /// <summary>
    /// The end of the pause after an exception: 1 s, and twice as long each time, up to a minute. It follows from the record, so that a
    /// change of the holder does not use up the attempts. A clock that is behind makes it at most a minute longer.
    /// </summary>
    private static long? PauseUntil(ScheduleRecord record, long now)
    {
        if (record.Open is not { } open)
            return null;
        if (record.Last is not { Error: not null } thrown || thrown.StartedAt != open.StartedAt || now < thrown.EndedAt - Minute)
            return now;
        return thrown.EndedAt + Math.Min(Minute, Second << (open.Failures - 1));
    }

    private static ScheduleRecord CountFailure(ScheduleRecord record, OpenRun run, long now, string? error)
    {
        var isLast = run.Failures + 1 >= MaxFailures;
        return record with
        {
            Open = isLast ? null : run with { Token = null, Failures = run.Failures + 1 },
            Last = new RunReport(run.Due, isLast ? RunResult.Abandoned : RunResult.Failed, run.StartedAt, now, error),
        };
    }
}

using Akka.Consensus.Core.Schedules;

namespace Akka.Consensus.Tests.Schedules;

public enum ScheduleMutant
{
    None,
    NewJobRunsThePast,
    SuccessLeavesTheRunOpen,
    FailureClosesTheRun,
    FailuresAreNotCounted,
    InterruptionClosesTheRun,
    CrashClosesTheRun,
    NextFollowsTheClock,
    ChangeForgetsWhatHasBegun,
    ChangeForgetsWhatWasMissed,
    CalendarMatchesTheWallClock,
}

/// <summary>The plan of a scheduled job with one rule broken.</summary>
internal sealed class ScheduleMutants(ScheduleMutant mutant, ICalendar calendar, MissedOccurrences missed, long startedAt)
    : SchedulePlan(mutant == ScheduleMutant.CalendarMatchesTheWallClock ? new HalfPastTwo(calendar) : calendar, missed, startedAt)
{
    public override ScheduleRecord Create(long now) => base.Create(mutant == ScheduleMutant.NewJobRunsThePast ? now - 120_000 : now);

    public override ScheduleRecord Succeed(ScheduleRecord record, OpenRun run, long now) =>
        mutant == ScheduleMutant.SuccessLeavesTheRunOpen && run.Attempt == 1 ? base.Interrupt(record, run) : base.Succeed(record, run, now);

    public override ScheduleRecord Fail(ScheduleRecord record, OpenRun run, long now, string error) => mutant switch
    {
        ScheduleMutant.FailureClosesTheRun => record with { Open = null },
        ScheduleMutant.FailuresAreNotCounted => base.Fail(record, run with { Failures = 0 }, now, error),
        _ => base.Fail(record, run, now, error),
    };

    public override ScheduleRecord Interrupt(ScheduleRecord record, OpenRun run) =>
        mutant == ScheduleMutant.InterruptionClosesTheRun ? record with { Open = null } : base.Interrupt(record, run);

    protected override ScheduleRecord Recover(ScheduleRecord record, OpenRun orphan, long now) =>
        mutant == ScheduleMutant.CrashClosesTheRun ? record with { Open = null } : base.Recover(record, orphan, now);

    protected override long? NextAfter(long due, long now) => Calendar.After(mutant == ScheduleMutant.NextFollowsTheClock ? now : due);

    protected override long? FirstAfterChange(ScheduleRecord record, long now) => base.FirstAfterChange(mutant switch
    {
        ScheduleMutant.ChangeForgetsWhatHasBegun => record with { Begun = 0 },
        ScheduleMutant.ChangeForgetsWhatWasMissed => record with { Next = null },
        _ => record,
    }, now);

    /// <summary>Each moment at which the zone's clocks show 02:30.</summary>
    private sealed class HalfPastTwo(ICalendar real) : ICalendar
    {
        private const long HalfHour = 1_800_000;

        public string Expression => real.Expression;

        public string TimeZone => real.TimeZone;

        public long? After(long time) => Enumerable.InfiniteSequence((time / HalfHour + 1) * HalfHour, HalfHour).First(Matches);

        private bool Matches(long time) =>
            TimeZoneInfo.ConvertTimeBySystemTimeZoneId(DateTimeOffset.FromUnixTimeMilliseconds(time), TimeZone) is { Hour: 2, Minute: 30 };
    }
}

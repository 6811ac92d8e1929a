using Microsoft.Extensions.Logging;

namespace Akka.Consensus.Hosting.Schedules;

/// <summary>The log events of scheduled jobs. They share their category, and so their ids, with <see cref="WorkerLog"/>.</summary>
internal static partial class ScheduleLog
{
    [LoggerMessage(20, LogLevel.Information, "This replica has the scheduled job '{Name}', with token {Token}. Its next time is {Next}.",
        EventName = "JobTaken")]
    public static partial void Taken(ILogger log, string name, long token, string next);

    [LoggerMessage(21, LogLevel.Debug, "The scheduled job '{Name}' has finished its run for {Due}.", EventName = "JobSucceeded")]
    public static partial void Succeeded(ILogger log, string name, string due);

    [LoggerMessage(22, LogLevel.Error, "Attempt {Attempt} of the scheduled job '{Name}' for {Due} failed.", EventName = "JobFailed")]
    public static partial void Failed(ILogger log, int attempt, string name, string due, Exception failure);

    [LoggerMessage(23, LogLevel.Error, "The scheduled job '{Name}' has abandoned its run for {Due} after {Failures} failures. "
        + "Fix the cause. The job runs again at its next time, or with `akka-consensus schedules run`.", EventName = "JobAbandoned")]
    public static partial void Abandoned(ILogger log, string name, string due, int failures);

    [LoggerMessage(24, LogLevel.Information, "The run of the scheduled job '{Name}' for {Due} was interrupted, and will be repeated.",
        EventName = "JobInterrupted")]
    public static partial void Interrupted(ILogger log, string name, string due, Exception? failure);

    [LoggerMessage(25, LogLevel.Information, "The scheduled job '{Name}' runs now, at the request of {Operator}.",
        EventName = "JobRequested")]
    public static partial void Requested(ILogger log, string name, string @operator);

    [LoggerMessage(26, LogLevel.Information, "The scheduled job '{Name}' skips its missed occurrences from {First} until before {Until}.",
        EventName = "JobSkipped")]
    public static partial void Skipped(ILogger log, string name, string first, string until);

    [LoggerMessage(27, LogLevel.Warning, "The scheduled job '{Name}' cannot read or write its record, and keeps trying. {Cause}",
        EventName = "JobStalled")]
    public static partial void Stalled(ILogger log, string name, string cause);

    [LoggerMessage(28, LogLevel.Warning, "Attempt {Attempt} of the scheduled job '{Name}' for {Due} never reported its end. Its replica "
        + "has crashed, or lost the job's lock. That counts as a failure.", EventName = "JobUnfinished")]
    public static partial void Unfinished(ILogger log, int attempt, string name, string due);
}

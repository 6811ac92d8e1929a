using Akka.Consensus.Core.Locks;

namespace Akka.Consensus.Hosting;

/// <summary>A job that runs on a schedule, in one process. See <see cref="ScheduledWorkerExtensions.AddScheduledWorker"/>.</summary>
public interface IScheduledWorker
{
    /// <summary>
    /// Does the work of one occurrence. The occurrence has finished if this returns before the token is cancelled. Otherwise, and after a
    /// crash, it is repeated with the same due time, so the work must be idempotent.
    /// </summary>
    /// <param name="run">The due time and the fencing token.</param>
    /// <param name="cancellationToken">Cancelled when the job's lock is lost, or 3 s after the host has begun to shut down.</param>
    Task RunAsync(ScheduledRun run, CancellationToken cancellationToken);
}

/// <summary>One attempt at an occurrence of a scheduled job.</summary>
/// <param name="DueTime">When the occurrence was due, in UTC. All attempts get the same value, so it can be an idempotency key.</param>
/// <param name="Token">The fencing token of the job's lock. It rises whenever the job passes to another holder.</param>
public sealed record ScheduledRun(DateTimeOffset DueTime, FencingToken Token)
{
    /// <summary>The job's time zone.</summary>
    public TimeZoneInfo TimeZone { get; init; } = TimeZoneInfo.Utc;

    /// <summary>The due time in the job's time zone, such as for the date of a report.</summary>
    public DateTimeOffset LocalDueTime => TimeZoneInfo.ConvertTime(DueTime, TimeZone);

    /// <summary>1 for the first attempt at this occurrence, 2 for its first repeat, and so on.</summary>
    public int Attempt { get; init; } = 1;

    /// <summary>Whether an operator requested this run. Its due time is then the time of its first attempt.</summary>
    public bool IsManual { get; init; }
}

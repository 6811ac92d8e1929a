namespace Akka.Consensus.Core.Schedules;

/// <summary>All that the group stores about a scheduled job. Times are Unix milliseconds.</summary>
/// <remarks>It is stored as JSON, so the names of these records' members must never change.</remarks>
/// <param name="Expression">The cron expression from which <paramref name="Next"/> was computed.</param>
/// <param name="TimeZone">The expression's time zone.</param>
/// <param name="Next">The first occurrence that has neither begun nor been skipped; null if there is none.</param>
internal sealed record ScheduleRecord(string Expression, string TimeZone, long? Next)
{
    /// <summary>The latest occurrence that has begun; 0 before the first.</summary>
    public long Begun { get; init; }

    /// <summary>The run that has begun, and has neither finished nor been abandoned.</summary>
    public OpenRun? Open { get; init; }

    /// <summary>The last attempt that returned or failed.</summary>
    public RunReport? Last { get; init; }
}

/// <summary>A run that is under way, or must be repeated.</summary>
/// <param name="Due">Its due time, which all its attempts share.</param>
/// <param name="IsManual">Whether an operator requested it.</param>
internal sealed record OpenRun(long Due, bool IsManual)
{
    /// <summary>How many attempts have begun.</summary>
    public int Attempt { get; init; }

    /// <summary>How many of them threw, or never reported their end.</summary>
    public int Failures { get; init; }

    /// <summary>The fencing token of the attempt that has not reported its end; null between two attempts.</summary>
    public long? Token { get; init; }

    /// <summary>When the latest attempt began.</summary>
    public long StartedAt { get; init; }
}

/// <summary>How an attempt ended.</summary>
/// <param name="Due">The due time of its run.</param>
/// <param name="Result">Its result.</param>
/// <param name="StartedAt">When it began.</param>
/// <param name="EndedAt">When it ended, or was found unfinished.</param>
/// <param name="Error">The type of its exception, if any. The message may hold secrets, so only the replica's log has it.</param>
internal sealed record RunReport(long Due, RunResult Result, long StartedAt, long EndedAt, string? Error = null);

/// <summary>The result of an attempt.</summary>
internal enum RunResult
{
    /// <summary>It returned before its cancellation. The run has finished.</summary>
    Succeeded,

    /// <summary>It threw, or never reported its end. The run is repeated.</summary>
    Failed,

    /// <summary>It was the last failure that a run may have. The run is not repeated.</summary>
    Abandoned,
}

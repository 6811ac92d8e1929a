namespace Akka.Consensus.Core.Schedules;

/// <summary>The occurrences of a job. Times are Unix milliseconds, and each occurrence is at a whole second.</summary>
internal interface ICalendar
{
    string Expression { get; }

    string TimeZone { get; }

    /// <summary>The first occurrence after a time; null if there is none.</summary>
    long? After(long time);
}

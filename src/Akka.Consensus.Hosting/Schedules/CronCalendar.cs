using Akka.Consensus.Core.Schedules;
using Cronos;

namespace Akka.Consensus.Hosting.Schedules;

/// <summary>The occurrences of a cron expression in a time zone.</summary>
internal sealed class CronCalendar : ICalendar
{
    private const int FieldsWithSeconds = 6;

    private readonly CronExpression _cron;

    /// <exception cref="ArgumentException">The expression or the zone is invalid.</exception>
    public CronCalendar(string job, string cron, string timeZone)
    {
        ArgumentNullException.ThrowIfNull(cron);
        ArgumentNullException.ThrowIfNull(timeZone);
        if (!TimeZoneInfo.TryFindSystemTimeZoneById(timeZone, out var zone))
        {
            throw new ArgumentException($"The time zone '{timeZone}' of the scheduled job '{job}' is unknown on this host. Use an IANA "
                + "name, such as 'Europe/Berlin'. In a container, the image needs the package tzdata.", nameof(timeZone));
        }

        var fields = cron.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        (Expression, TimeZone, Zone) = (string.Join(' ', fields), timeZone, zone);
        try
        {
            _cron = CronExpression.Parse(Expression, fields.Length >= FieldsWithSeconds ? CronFormat.IncludeSeconds : CronFormat.Standard);
        }
        catch (Exception invalid) when (invalid is CronFormatException or MissingSeedException)
        {
            var reason = invalid is CronFormatException ? invalid.Message : "The character H is not supported.";
            throw new ArgumentException($"The cron expression '{cron}' of the scheduled job '{job}' is invalid. {reason} Give five fields, "
                + "such as '0 2 * * *' for 02:00, or six with the seconds first.", nameof(cron));
        }

        if (After(time: 0) is null)
            throw new ArgumentException($"The cron expression '{cron}' of the scheduled job '{job}' matches no date.", nameof(cron));
    }

    public string Expression { get; }

    public string TimeZone { get; }

    public TimeZoneInfo Zone { get; }

    public long? After(long time) => _cron.GetNextOccurrence(DateTimeOffset.FromUnixTimeMilliseconds(time), Zone)?.ToUnixTimeMilliseconds();
}

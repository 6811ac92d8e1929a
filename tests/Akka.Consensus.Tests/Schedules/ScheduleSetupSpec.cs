using System.Text;
using Akka.Consensus.Core.Schedules;
using Akka.Consensus.Hosting;
using Akka.Consensus.Hosting.Schedules;
using Akka.Consensus.Names;
using Akka.Consensus.Serialization;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Akka.Consensus.Tests.Schedules;

/// <summary>The registration of a scheduled job, its calendar, and its stored form.</summary>
public sealed class ScheduleSetupSpec
{
    [Theory]
    [InlineData("0 2 * *", "UTC", "'0 2 * *'")]
    [InlineData("0 25 * * *", "UTC", "between 0 and 23")]
    [InlineData("0 0 2 * * ? 2030", "UTC", "Give five fields")]
    [InlineData("H 2 * * *", "UTC", "H is not supported")]
    [InlineData("", "UTC", "is invalid")]
    [InlineData("0 0 30 2 *", "Europe/Berlin", "matches no date")]
    [InlineData("0 2 * * *", "Europe/Berlim", "'Europe/Berlim'")]
    [InlineData("0 2 * * *", "", "is unknown")]
    public void An_invalid_expression_or_zone_should_be_refused_by_name(string cron, string zone, string cause)
    {
        var refused = Assert.Throws<ArgumentException>(
            () => new ServiceCollection().AddScheduledWorker<JobHistory.Worker>("nightly", cron, zone));
        Assert.Contains("job 'nightly'", refused.Message, StringComparison.Ordinal);
        Assert.Contains(cause, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_name_should_be_valid_unique_and_its_lock_reserved()
    {
        var services = new ServiceCollection().AddScheduledWorker<JobHistory.Worker>("nightly", "@daily");
        Assert.Throws<ArgumentException>(() => services.AddScheduledWorker<JobHistory.Worker>("nightly", "@hourly"));
        Assert.Throws<ArgumentException>(() => services.AddScheduledWorker<JobHistory.Worker>("", "@hourly"));
        Assert.Throws<ArgumentException>(() => services.AddScheduledWorker<JobHistory.Worker>(new string('x', 257), "@hourly"));
        Assert.Throws<ArgumentException>(() => LockNames.Check(new ScheduleName("nightly").Lock, "name"));
    }

    /// <summary>Otherwise the catch-up after a downtime could run a day's second 02:30, or miss its moved one.</summary>
    [Theory]
    [InlineData("Europe/Berlin")]
    [InlineData("America/Santiago")]
    [InlineData("America/Havana")]
    [InlineData("Australia/Lord_Howe")]
    public void The_latest_occurrence_should_be_one_that_the_job_would_have_run(string zone)
    {
        const long Step = 10 * 60_000;
        var tz = TimeZoneInfo.FindSystemTimeZoneById(zone);
        var changes = Enumerable.Range(0, 365).Select(day => new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero).AddDays(day))
            .Where(day => tz.GetUtcOffset(day) != tz.GetUtcOffset(day.AddDays(1))).ToList();
        Assert.Equal(2, changes.Count);
        foreach (var cron in ((string[])["30 2", "0 2", "45 1", "0 0", "30 23", "15,45 2,3", "0 *"]).Select(time => $"{time} * * *"))
            changes.ForEach(day => Check(new CronCalendar("job", cron, zone), day.AddDays(-2).ToUnixTimeMilliseconds()));

        static void Check(CronCalendar calendar, long start)
        {
            var plan = new SchedulePlan(calendar, MissedOccurrences.Latest, start);
            var record = plan.Create(start);
            var latest = record.Next!.Value;
            for (var now = latest; now < start + 5 * 144 * Step; now += Step)
            {
                while (calendar.After(latest) is { } next && next <= now)
                    latest = next;
                Assert.Equal(latest, plan.Step(record, now, token: 1, isRequested: false)?.Open?.Due);
            }
        }
    }

    [Fact]
    public void A_record_of_version_3_should_be_read_and_written_unchanged()
    {
        const string Stored = """
            {"expression":"0 2 * * *","timeZone":"Europe/Berlin","next":3000,"begun":2000,
            "open":{"due":2000,"isManual":false,"attempt":2,"failures":1,"token":7,"startedAt":2100},
            "last":{"due":2000,"result":"failed","startedAt":2001,"endedAt":2002,"error":"IOException"}}
            """;
        var record = new ScheduleRecord("0 2 * * *", "Europe/Berlin", 3000)
        {
            Begun = 2000,
            Open = new OpenRun(2000, IsManual: false) { Attempt = 2, Failures = 1, Token = 7, StartedAt = 2100 },
            Last = new RunReport(2000, RunResult.Failed, 2001, 2002, "IOException"),
        };
        Assert.Equal(record, ScheduleJson.TryRead(Encoding.UTF8.GetBytes(Stored)));
        Assert.Equal(Stored.ReplaceLineEndings(""), Encoding.UTF8.GetString(ScheduleJson.Write(record)));
        Assert.All((string[])["", "{}", "null", "text"], other => Assert.Null(ScheduleJson.TryRead(Encoding.UTF8.GetBytes(other))));
    }
}

using Akka.Consensus.Core.Schedules;
using Akka.Consensus.Hosting.Schedules;
using Akka.Consensus.Names;
using Akka.Consensus.Partitions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;

namespace Akka.Consensus.Hosting;

/// <summary>Adds jobs that run on a schedule.</summary>
public static class ScheduledWorkerExtensions
{
    private static readonly TimeSpan TimeToFinish = TimeSpan.FromSeconds(3);

    /// <summary>
    /// Runs a job at the times of a cron expression, in one of the processes that add this name. An occurrence that has finished never runs
    /// again. One that is interrupted or throws is repeated with the same due time, until it has failed 10 times. Runs do not overlap,
    /// except in a process that has lost the job's lock, which its fencing token shows.
    /// </summary>
    /// <remarks>The time comes from the <see cref="TimeProvider"/> among the services, if there is one.</remarks>
    /// <typeparam name="TWorker">The worker. Each attempt resolves it in a new scope.</typeparam>
    /// <param name="services">The application's services.</param>
    /// <param name="name">1 to 256 bytes of UTF-8. The group keeps the job's progress under it.</param>
    /// <param name="cron">Five fields, such as <c>0 2 * * *</c> for 02:00, or six with the seconds first.</param>
    /// <param name="timeZone">The expression's time zone, such as <c>Europe/Berlin</c>.</param>
    /// <param name="missed">Which occurrences run after a downtime, or after a run that lasted beyond them.</param>
    /// <exception cref="ArgumentException">The name is invalid or in use, or the expression or the zone is invalid.</exception>
    public static IServiceCollection AddScheduledWorker<TWorker>(this IServiceCollection services, string name, string cron,
        string timeZone = "UTC", MissedOccurrences missed = MissedOccurrences.Latest)
        where TWorker : class, IScheduledWorker
    {
        if (!Enum.IsDefined(missed))
            throw new ArgumentOutOfRangeException(nameof(missed), missed, $"The scheduled job '{name}' needs Latest, All or None.");
        return services.AddJob<TWorker>(name, cron, timeZone, (calendar, now) => new SchedulePlan(calendar, missed, now));
    }

    internal static IServiceCollection AddJob<TWorker>(this IServiceCollection services, string name, string cron, string timeZone,
        Func<ICalendar, long, SchedulePlan> newPlan)
        where TWorker : class, IScheduledWorker
    {
        ArgumentNullException.ThrowIfNull(services);
        var (names, calendar) = (ScheduleName.Checked(name), new CronCalendar(name, cron, timeZone));
        if (services.Any(service => !service.IsKeyedService && names.Equals(service.ImplementationInstance)))
            throw new ArgumentException($"A scheduled job named '{name}' was already added. Give each its own name.", nameof(name));
        services.AddSingleton(typeof(ScheduleName), names);
        services.TryAddSingleton<JobMap>();
        return services.AddWorker<TWorker>(name, (provider, locks) =>
        {
            var (time, log) = (provider.GetService<TimeProvider>() ?? TimeProvider.System, provider.GetRequiredService<ILogger<TWorker>>());
            var job = new RegisteredJob(newPlan(calendar, time.GetUtcNow().ToUnixTimeMilliseconds()), calendar.Zone, time,
                TimeToFinishIn(provider), (run, ended) => WorkerExtensions.InScopeAsync<TWorker>(provider, w => w.RunAsync(run, ended)));
            var (map, own) = (provider.GetRequiredService<JobMap>(), (ReplicatedLocks)locks);
            return stop => SpreadLocks.RunAsync(own, names.Lock, async (held, ended, move) =>
            {
                using var reports = new ScheduleReports(name, held.Token.Value, log, new(own, name), ProcessWorkers.Of(own).Problems);
                var store = new ScheduleStore(map, names, held.Runtime, reports);
                await new ScheduleTenure(job, held, store, reports, stop).RunAsync(ended, move).ConfigureAwait(false);
            }, stop);
        });
    }

    /// <summary>A cancelled job keeps most of the host's shutdown timeout, however short that is.</summary>
    private static TimeSpan TimeToFinishIn(IServiceProvider provider) =>
        RaisedTimeout.WithoutSafeStop(provider) is { Ticks: >= 0 } timeout && timeout / 4 < TimeToFinish ? timeout / 4 : TimeToFinish;
}

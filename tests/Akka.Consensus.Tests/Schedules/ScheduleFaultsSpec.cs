using System.Globalization;
using Akka.Consensus.Core.Schedules;
using Akka.Consensus.Hosting;
using Akka.Consensus.Names;
using Akka.Consensus.Serialization;
using Akka.Consensus.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Akka.Consensus.Tests.Schedules;

/// <summary>
/// A scheduled job under all faults of the TestKit, with clocks that differ and jump, exceptions, rollouts that change the expression, and
/// both changes of daylight saving time.
/// </summary>
public sealed class ScheduleFaultsSpec
{
    private const string NoneLost = "every occurrence finishes";
    private const string NoRepeat = "no finished occurrence runs again";
    private const string NoOverlap = "runs overlap only after a loss of the lock";
    private const string OnlyDue = "only the expected occurrences run";
    private const string Bounded = "a run fails at most ten times";
    private const int Seeds = 30;

    private static readonly string[] Replicas = ["a", "b", "c"];
    private static readonly DateTimeOffset Start = new SimulationOptions().StartTime;

    [Fact]
    public void A_frequent_job_should_lose_and_repeat_nothing() => ExploreFrequent(Seeds, ScheduleMutant.None);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_daily_job_should_run_once_a_day_across_a_change_of_daylight_saving_time(bool isSpring) =>
        ExploreDaily(seeds: 4, isSpring, ScheduleMutant.None);

    [Fact]
    [Trait("Tier", "long")]
    public void That_should_hold_for_many_seeds()
    {
        ExploreFrequent(seeds: 1000, ScheduleMutant.None);
        ExploreDaily(seeds: 150, isSpring: true, ScheduleMutant.None);
        ExploreDaily(seeds: 150, isSpring: false, ScheduleMutant.None);
    }

    [Theory]
    [Trait("Tier", "gate")]
    [InlineData(ScheduleMutant.NewJobRunsThePast, OnlyDue)]
    [InlineData(ScheduleMutant.SuccessLeavesTheRunOpen, NoRepeat)]
    [InlineData(ScheduleMutant.FailureClosesTheRun, NoneLost)]
    [InlineData(ScheduleMutant.FailuresAreNotCounted, Bounded)]
    [InlineData(ScheduleMutant.InterruptionClosesTheRun, NoneLost)]
    [InlineData(ScheduleMutant.CrashClosesTheRun, NoneLost)]
    [InlineData(ScheduleMutant.NextFollowsTheClock, NoneLost)]
    [InlineData(ScheduleMutant.ChangeForgetsWhatHasBegun, NoRepeat)]
    [InlineData(ScheduleMutant.ChangeForgetsWhatWasMissed, NoneLost)]
    public void A_mutant_should_be_caught(ScheduleMutant mutant, string rule) => AssertBreaks(rule, () => ExploreFrequent(Seeds, mutant));

    [Theory]
    [Trait("Tier", "gate")]
    [InlineData(true, NoneLost)]
    [InlineData(false, OnlyDue)]
    public void A_calendar_that_matches_the_wall_clock_should_be_caught(bool isSpring, string rule) =>
        AssertBreaks(rule, () => ExploreDaily(seeds: 1, isSpring, ScheduleMutant.CalendarMatchesTheWallClock));

    private static void AssertBreaks(string rule, Action explore) =>
        Assert.Contains($"'{rule}'", Assert.Throws<SimulationFailedException>(explore).Message, StringComparison.Ordinal);

    private static void ExploreFrequent(int seeds, ScheduleMutant mutant) =>
        ConsensusSimulation.Explore(new() { Seeds = seeds }, sim => RunFrequentAsync(sim, mutant));

    /// <summary>Each start of a replica has one of two expressions. The occurrences that they share must all finish.</summary>
    private static async Task RunFrequentAsync(ConsensusSimulation sim, ScheduleMutant mutant)
    {
        var poisoned = sim.Random.Next(10) == 0 ? Start.AddSeconds(60) : default;
        var (jobs, isCalm) = (new JobHistory(sim), false);
        Watch(sim, jobs, due => due >= Start.AddSeconds(-20) && due.Second % 5 == 0, () => isCalm, poisoned);
        foreach (var name in Replicas)
        {
            jobs.Start(name, services =>
                Add(services, sim.Random.Next(2) == 0 ? "*/5 * * * * *" : "*/10 * * * * *", "UTC", MissedOccurrences.All, mutant));
        }

        await sim.UntilAsync("it runs", () => jobs.Calls.Count > 0);
        sim.Sometimes("a holder loses its lock", () => sim.Losses > 0);
        sim.Sometimes("a run is repeated by another replica",
            () => jobs.Calls is [.., var one, var other] && one.Due == other.Due && one.Process != other.Process);
        for (var round = 0; round < 4; round++)
            await AttackAsync(sim, TimeSpan.FromSeconds(20), skew: TimeSpan.FromSeconds(20));
        isCalm = true;

        var shared = Enumerable.Range(2, 13).Select(tens => Start.AddSeconds(10 * tens)).Where(due => due != poisoned).ToList();
        await sim.HealAndAwaitAsync(NoneLost, () => HaveFinished(jobs, shared), TimeSpan.FromMinutes(6));
        await AssertStoredResultsAreFinalAsync(sim);
    }

    /// <summary>The faults come at each time that a calendar could take for 02:30 in Berlin, and the clocks differ by hours.</summary>
    private static void ExploreDaily(int seeds, bool isSpring, ScheduleMutant mutant)
    {
        List<DateTimeOffset> expected =
        [
            .. (isSpring ? "03-30 01:30,03-31 01:00,04-01 00:30" : "10-26 00:30,10-27 00:30,10-28 01:30").Split(',')
                .Select(time => DateTimeOffset.Parse($"2030-{time}Z", CultureInfo.InvariantCulture)),
        ];
        ConsensusSimulation.Explore(new() { Seeds = seeds, StartTime = expected[0].AddHours(-12) }, async sim =>
        {
            var (jobs, isCalm) = (new JobHistory(sim), false);
            Watch(sim, jobs, expected.Contains, () => isCalm, poisoned: default);
            foreach (var name in Replicas)
                jobs.Start(name, services => Add(services, "30 2 * * *", "Europe/Berlin", MissedOccurrences.Latest, mutant));
            var night = new DateTimeOffset(expected[1].Date, TimeSpan.Zero);
            foreach (var minutes in (int[])[30, 60, 90])
            {
                await sim.SkipAsync(night.AddMinutes(minutes).AddSeconds(-10) - sim.Time.GetUtcNow());
                await AttackAsync(sim, TimeSpan.FromSeconds(30), skew: sim.Random.Next(2) == 0 ? TimeSpan.FromHours(1.5) : default);
            }

            isCalm = true;
            await sim.SkipAsync(expected[2].AddHours(3) - sim.Time.GetUtcNow());
            await sim.UntilAsync(NoneLost, () => HaveFinished(jobs, expected), TimeSpan.FromSeconds(1));
            await AssertStoredResultsAreFinalAsync(sim);
        });
    }

    private static void Add(IServiceCollection services, string cron, string zone, MissedOccurrences missed, ScheduleMutant mutant)
    {
        if (mutant == ScheduleMutant.None)
            services.AddScheduledWorker<JobHistory.Worker>("job", cron, zone, missed);
        else
            services.AddJob<JobHistory.Worker>("job", cron, zone, (calendar, now) => new ScheduleMutants(mutant, calendar, missed, now));
    }

    /// <summary>Sets the clocks, lets faults happen, and then restarts a replica gracefully.</summary>
    private static async Task AttackAsync(ConsensusSimulation sim, TimeSpan time, TimeSpan skew)
    {
        foreach (var name in Replicas)
            sim.Process(name).ClockOffset = skew * (2 * sim.Random.NextDouble() - 1);
        await sim.RunWithFaultsAsync(time);
        sim.Heal();
        var replaced = sim.Process(Replicas[sim.Random.Next(Replicas.Length)]);
        await replaced.StopAsync();
        replaced.Restart();
    }

    private static bool HaveFinished(JobHistory jobs, List<DateTimeOffset> all) =>
        all.TrueForAll(due => jobs.Calls.Exists(call => call.Due == due && call.HasFinished));

    /// <summary>Gives the job its work, and checks each call as it begins.</summary>
    private static void Watch(ConsensusSimulation sim, JobHistory jobs, Func<DateTimeOffset, bool> isExpected, Func<bool> isCalm,
        DateTimeOffset poisoned)
    {
        var (broken, mayStillAct) = (new HashSet<string>(), new Dictionary<JobCall, Func<bool>>());
        foreach (var rule in (string[])[NoRepeat, NoOverlap, OnlyDue, Bounded])
            sim.Always(rule, () => !broken.Contains(rule));
        var thrown = 0;
        jobs.Work = async (call, time) =>
        {
            var (earlier, life) = (jobs.Calls[..^1], sim.Process(call.Process).Life);
            Require(OnlyDue, isExpected(call.Due));
            Require(NoRepeat, earlier.Where(one => one.Due == call.Due && one.HasFinished).All(one => MayBeUnrecorded(one, call, earlier)));
            Require(NoOverlap, earlier.TrueForAll(one => one.HasEnded || !mayStillAct[one]()));
            mayStillAct[call] = () => !life.IsOver && !life.Process.IsPaused && !call.Cancellation.IsCancellationRequested;

            // A failure in a shutdown or an outage may not be counted.
            if (call.Due == poisoned)
                Require(Bounded, !isCalm() || ++thrown <= SchedulePlan.MaxFailures);
            else
                await Task.Delay(TimeSpan.FromMilliseconds(sim.Random.Next(isCalm() ? 100 : 6000)), time, call.Cancellation);
            if (call.Due == poisoned || (!isCalm() && sim.Random.Next(8) == 0))
                throw new IOException("The job has failed.");
        };

        void Require(string rule, bool holds) => _ = holds || broken.Add(rule);
    }

    /// <summary>
    /// The manual excuses one repeat: the holder crashed or lost its lock after the job returned, and before the result was stored. That
    /// was then the last call with its token, and the repeat knows that it is one.
    /// </summary>
    private static bool MayBeUnrecorded(JobCall finished, JobCall repeat, List<JobCall> calls) =>
        repeat.Run.Token.Value > finished.Run.Token.Value && repeat.Run.Attempt > finished.Run.Attempt
        && ReferenceEquals(calls.FindLast(call => call.Run.Token == finished.Run.Token), finished);

    private static async Task AssertStoredResultsAreFinalAsync(ConsensusSimulation sim)
    {
        var (map, key) = (sim.Process("auditor").Map(ScheduleName.Map), new ScheduleName("job").Record);
        var (last, succeeded) = ((await map.GetAsync(key)).Version, new HashSet<long>());
        await foreach (var change in map.WatchAsync(key, after: 0))
        {
            var record = ScheduleJson.TryRead(change.Written.Single().Value)!;
            if (record.Last is { Result: RunResult.Succeeded } report)
                succeeded.Add(report.Due);
            Assert.False(record.Open is { } open && succeeded.Contains(open.Due), $"'{NoRepeat}' does not hold in the map.");
            if (change.Version >= last)
                break;
        }

        Assert.NotEmpty(succeeded);
    }
}

using System.Globalization;
using System.Text;
using Akka.Consensus.Core.Schedules;
using Akka.Consensus.Fencing;
using Akka.Consensus.Hosting;
using Akka.Consensus.Inspection;
using Akka.Consensus.Names;
using Akka.Consensus.Partitions;
using Akka.Consensus.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Akka.Consensus.Tests.Schedules;

/// <summary>What a scheduled job does in each situation that the manual names. The simulations begin on 1 January 2030.</summary>
public sealed class ScheduledWorkerSpec
{
    private const string Nightly = "0 2 * * *";
    private const string Hourly = "0 * * * *";

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    [Fact]
    public void A_nightly_job_should_run_once_each_night_and_on_time() => ConsensusSimulation.Explore(new() { Seeds = 3 }, async sim =>
    {
        var jobs = new JobHistory(sim);
        foreach (var name in (string[])["a", "b", "c"])
            jobs.Start(name, Nightly);

        await sim.SkipAsync(31 * Day);

        Assert.Equal(Enumerable.Range(0, 31).Select(day => At("01-01 02:00") + day * Day), jobs.Calls.Select(call => call.Due));
        Assert.All(jobs.Calls, call => Assert.InRange(call.StartedAt, call.Due, call.Due.AddSeconds(1)));
    });

    [Theory]
    [InlineData("Europe/Berlin", "30 2 * * *", "03-30", "03-30 01:30,03-31 01:00,04-01 00:30")]
    [InlineData("Europe/Berlin", "30 2 * * *", "10-26", "10-26 00:30,10-27 00:30,10-28 01:30")]
    [InlineData("America/New_York", "30 1 * * *", "11-02", "11-02 05:30,11-03 05:30,11-04 06:30")]
    public void Daylight_saving_time_should_neither_skip_nor_double_a_daily_job(string zone, string cron, string from, string expected) =>
        ConsensusSimulation.Run(new() { StartTime = At($"{from} 00:00") }, async sim =>
        {
            var jobs = new JobHistory(sim);
            jobs.Start("a", cron, zone);
            await sim.SkipAsync(3 * Day);
            Assert.Equal(expected.Split(',').Select(At), jobs.Finished);
            Assert.Equal(3, jobs.Calls.DistinctBy(call => call.Run.LocalDueTime.Date).Count());
        });

    [Theory]
    [InlineData(MissedOccurrences.Latest, "1,4,5")]
    [InlineData(MissedOccurrences.All, "1,2,3,4,5")]
    [InlineData(MissedOccurrences.None, "1,5")]
    public void After_a_downtime_the_chosen_occurrences_should_run(MissedOccurrences missed, string hours) => Run(async (sim, jobs) =>
    {
        var a = jobs.Start("a", Hourly, missed: missed);
        await SkipToAsync(sim, "01-01 01:30");
        await a.StopAsync();
        await SkipToAsync(sim, "01-01 04:00");
        await sim.AdvanceAsync(TimeSpan.FromSeconds(5));
        a.Restart();
        await SkipToAsync(sim, "01-01 05:30");
        Assert.Equal(hours, string.Join(',', jobs.Finished.Select(due => due.Hour)));
    });

    [Fact]
    public void A_failover_should_not_count_as_a_downtime() => Run(async (sim, jobs) =>
    {
        var a = jobs.Start("a", Hourly, missed: MissedOccurrences.None);
        await SkipToAsync(sim, "01-01 00:30");
        jobs.Start("b", Hourly, missed: MissedOccurrences.None);
        await SkipToAsync(sim, "01-01 00:59");
        await sim.AdvanceAsync(TimeSpan.FromSeconds(59));
        a.Crash();
        await SkipToAsync(sim, "01-01 01:30");
        Assert.Equal(("b", At("01-01 01:00")), jobs.Calls.Select(call => (call.Process, call.Due)).Single());
    });

    [Fact]
    public void A_new_job_should_not_run_for_the_past() => Run(async (sim, jobs) =>
    {
        await SkipToAsync(sim, "01-03 02:01");
        jobs.Start("a", Nightly, missed: MissedOccurrences.All);
        await sim.SkipAsync(Day);
        Assert.Equal([At("01-04 02:00")], jobs.Finished);
    });

    [Theory]
    [InlineData("0 3 * * *", "01-01 12:00", "01-01 12:00", "01-01 02:00,01-02 03:00")]
    [InlineData("0 2,14 * * *", "01-01 12:00", "01-01 12:00", "01-01 02:00,01-01 14:00,01-02 02:00")]
    [InlineData("0 2,20 * * *", "01-01 22:00", "01-02 02:05", "01-01 02:00,01-02 02:00")]
    public void A_changed_expression_should_neither_run_for_the_past_nor_hide_a_downtime(string cron, string stop, string start,
        string expected) => Run(async (sim, jobs) =>
    {
        var old = jobs.Start("old", Nightly, missed: MissedOccurrences.All);
        await SkipToAsync(sim, stop);
        await old.StopAsync();
        await SkipToAsync(sim, start);
        jobs.Start("new", cron, missed: MissedOccurrences.All);
        await SkipToAsync(sim, "01-02 12:00");
        Assert.Equal(expected.Split(',').Select(At), jobs.Finished);
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_interrupted_run_should_be_repeated_with_its_due_time_and_a_higher_token(bool isCrash) => Run(async (sim, jobs) =>
    {
        // The job swallows its cancellation, as a loop over IsCancellationRequested does.
        jobs.Work = (call, time) => Task.WhenAny(Task.Delay(10 * Hour, time, call.Cancellation));
        var a = jobs.Start("a", Hourly);
        await SkipToAsync(sim, "01-01 03:30");
        jobs.Start("b", Hourly);
        jobs.Work = (_, _) => Task.CompletedTask;
        if (isCrash)
            a.Crash();
        else
            await a.StopAsync();
        await SkipToAsync(sim, "01-01 03:40");

        Assert.Equal([("a", 1, 1), ("b", 1, 2), ("b", 3, 1)], jobs.Calls.Select(call => (call.Process, call.Due.Hour, call.Run.Attempt)));
        Assert.True(jobs.Calls[1].Run.Token.Value > jobs.Calls[0].Run.Token.Value);
    });

    [Fact]
    public void A_shutdown_should_let_a_short_run_finish() => Run(async (sim, jobs) =>
    {
        jobs.Work = (call, time) => Task.Delay(TimeSpan.FromSeconds(2), time, call.Cancellation);
        var a = jobs.Start("a", "* * * * *");
        await sim.UntilAsync("it runs", () => jobs.Calls.Count == 1);
        jobs.Start("b", "* * * * *");
        await a.StopAsync();
        await sim.AdvanceAsync(TimeSpan.FromSeconds(30));
        Assert.True(Assert.Single(jobs.Calls).HasFinished);
    });

    [Fact]
    public void A_run_that_finishes_in_an_outage_should_not_be_repeated() => ConsensusSimulation.Explore(new() { Seeds = 10 }, async sim =>
    {
        var jobs = new JobHistory(sim) { Work = (call, time) => Task.Delay(TimeSpan.FromSeconds(1), time, call.Cancellation) };
        jobs.Start("a", "1 * * * *");
        jobs.Start("b", "1 * * * *");
        await sim.UntilAsync("it runs", () => jobs.Calls.Count == 1);
        sim.LoseQuorum();
        await sim.AdvanceAsync(TimeSpan.FromSeconds(45));
        sim.Heal();
        await sim.AdvanceAsync(TimeSpan.FromSeconds(30));
        Assert.True(sim.Losses > 0);
        Assert.Single(jobs.Calls);
    });

    [Fact]
    public void A_job_that_always_throws_should_be_abandoned_and_run_again_at_its_next_time() => Run(async (sim, jobs) =>
    {
        jobs.Work = (_, _) => throw new TimeoutException("password=secret");
        var a = jobs.Start("a", Hourly);
        await SkipToAsync(sim, "01-01 01:30");
        Assert.Equal(Enumerable.Range(1, SchedulePlan.MaxFailures), jobs.Calls.Select(call => call.Run.Attempt));
        Assert.InRange(jobs.Calls[^1].StartedAt, At("01-01 01:04"), At("01-01 01:05"));
        var listed = string.Join('\n', await new ConsensusCommands(a.Locks).RunAsync("schedules"));
        Assert.Contains("abandoned:TimeoutException", listed, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", Encoding.UTF8.GetString((await a.Map(ScheduleName.Map).GetAsync("jobs/job")).Value.Span),
            StringComparison.Ordinal);

        jobs.Work = (_, _) => Task.CompletedTask;
        await SkipToAsync(sim, "01-01 02:30");
        Assert.Equal([At("01-01 02:00")], jobs.Finished);
    });

    [Fact]
    public void Health_should_name_a_run_that_holds_up_the_next_occurrence() => Run(async (sim, jobs) =>
    {
        jobs.Work = (call, time) => Task.Delay(call.Due.Hour == 1 ? 2.5 * Hour : Hour / 10, time, call.Cancellation);
        var a = jobs.Start("a", Hourly, missed: MissedOccurrences.All);
        await SkipToAsync(sim, "01-01 02:09");
        Assert.Null(ProblemsOf(a));
        await SkipToAsync(sim, "01-01 02:11");
        Assert.Equal("The scheduled job 'job' is still in its run for 2030-01-01T01:00:00Z, which holds up the one for "
            + "2030-01-01T02:00:00Z.", ProblemsOf(a));

        // The runs that catch up are late, but short.
        await SkipToAsync(sim, "01-01 03:33");
        Assert.Equal(2, jobs.Calls[^1].Due.Hour);
        Assert.Null(ProblemsOf(a));
        await SkipToAsync(sim, "01-01 03:59");
        Assert.Null(ProblemsOf(a));
    });

    [Fact]
    public void A_change_of_the_holder_should_not_shorten_the_pauses_between_attempts() => Run(async (sim, jobs) =>
    {
        jobs.Work = (call, _) => throw new StaleTokenException("orders", call.Run.Token, new(call.Run.Token.Value + 1), reset: "");
        jobs.Start("a", Hourly);
        jobs.Start("b", Hourly);
        await SkipToAsync(sim, "01-01 01:30");
        Assert.Equal(SchedulePlan.MaxFailures, jobs.Calls.DistinctBy(call => call.Run.Token).Count());
        Assert.InRange(jobs.Calls[^1].StartedAt, At("01-01 01:04"), At("01-01 01:06"));
    });

    [Fact]
    public void A_job_that_kills_its_process_should_be_abandoned_too() => Run(async (sim, jobs) =>
    {
        var a = jobs.Start("a", "1 0 * * *");
        jobs.Work = (call, _) => new TaskCompletionSource().Task;
        for (var calls = 1; calls <= SchedulePlan.MaxFailures; calls++)
        {
            await sim.UntilAsync("it runs", () => jobs.Calls.Count == calls);
            var listed = await new ConsensusCommands(a.Locks).RunAsync("schedules");
            Assert.Contains(calls == 1 ? "0 failing" : "1 failing", listed[^1], StringComparison.Ordinal);
            a.Restart();
        }

        await sim.SkipAsync(Hour);
        Assert.Equal(SchedulePlan.MaxFailures, jobs.Calls.Count);
    });

    [Fact]
    public void A_stale_token_should_be_replaced_before_the_repeat() => Run(async (sim, jobs) =>
    {
        jobs.Work = (call, _) => call.Run.Token == jobs.Calls[0].Run.Token
            ? throw new StaleTokenException("orders", call.Run.Token, new(call.Run.Token.Value + 1), reset: "")
            : Task.CompletedTask;
        jobs.Start("a", Hourly);
        await SkipToAsync(sim, "01-01 01:30");
        Assert.Equal([false, true], jobs.Calls.Select(call => call.HasFinished));
    });

    [Fact]
    public void A_holder_that_has_not_learned_of_its_loss_should_leave_its_successors_run_alone() => Run(async (sim, jobs) =>
    {
        var a = jobs.Start("a", "* * * * *");
        await sim.UntilAsync("it runs", () => jobs.Finished.Count == 1);
        await sim.AdvanceAsync(TimeSpan.FromSeconds(58));

        // The record as a successor would write it, and the lock gone, while nothing reaches the former holder.
        a.Pause();
        jobs.Work = (call, time) => Task.Delay(TimeSpan.FromSeconds(20), time, call.Cancellation);
        var b = jobs.Start("b", "* * * * *");
        await b.Locks.ForceReleaseAsync(new ScheduleName("job").Lock, jobs.Calls[0].Run.Token, "operator");
        await sim.UntilAsync("the successor runs", () => jobs.Calls.Count == 2);
        a.Resume();
        await sim.AdvanceAsync(TimeSpan.FromSeconds(40));
        Assert.Equal(["a", "b"], jobs.Calls.Select(call => call.Process));
    });

    [Fact]
    public void An_operator_should_run_a_job_now_without_changing_its_schedule() => Run(async (sim, jobs) =>
    {
        jobs.Start("a", Nightly);
        var commands = new ConsensusCommands(sim.Process("operator").Locks) { Operator = "ann" };
        await SkipToAsync(sim, "01-01 01:00");
        await commands.RunAsync("schedules", ["run", "job"]);
        await Assert.ThrowsAsync<OperationRefusedException>(() => commands.RunAsync("schedules", ["run", "typo"]));
        await Assert.ThrowsAsync<UnauthorizedAccessException>(
            () => new ConsensusCommands(sim.Process("operator").Locks).RunAsync("schedules", ["run", "job"]));
        await SkipToAsync(sim, "01-01 03:00");

        Assert.Equal([(true, 1), (false, 2)], jobs.Calls.Select(call => (call.Run.IsManual, call.Due.Hour)));
        var lines = await commands.RunAsync("schedules");
        Assert.Matches(@"^job +a +idle +2030-01-02T02:00:00Z +2030-01-01T02:00:00Z +succeeded +\S+ +UTC +0 2 \* \* \*$", lines[1]);
    });

    [Fact]
    public void Idle_jobs_should_add_nothing_to_the_log()
    {
        Assert.Equal(CountEntries(schedules: 0), CountEntries(schedules: 10));

        static long CountEntries(int schedules)
        {
            var entries = 0L;
            Run(async (sim, jobs) =>
            {
                var a = jobs.Start("a", services => AddMany(services, schedules, Nightly));
                await WriteAsync();
                await sim.AdvanceAsync(TimeSpan.FromMinutes(1));
                var before = await WriteAsync();
                await sim.AdvanceAsync(TimeSpan.FromMinutes(2));
                await sim.SkipAsync(Hour);
                entries = await WriteAsync() - before;

                async Task<long> WriteAsync()
                {
                    await a.Map("other").PutAsync("key", "value"u8.ToArray());
                    return a.StateMachines.Seen.Index.Value;
                }
            });
            return entries;
        }
    }

    [Fact]
    public void Jobs_should_spread_over_the_replicas_without_interrupting_a_run() => Run(async (sim, jobs) =>
    {
        jobs.Work = (call, time) => Task.Delay(Hour / 2, time, call.Cancellation);
        jobs.Start("a", AddTwelve);
        await SkipToAsync(sim, "01-01 01:10");
        jobs.Start("b", AddTwelve);
        jobs.Start("c", AddTwelve);
        await SkipToAsync(sim, "01-01 03:45");

        Assert.Equal(36, jobs.Calls.Count);
        Assert.All(jobs.Calls, call => Assert.True(call.HasFinished));
        Assert.Equal([4, 4, 4], jobs.Calls.Where(call => call.Due.Hour == 3).CountBy(call => call.Process).Select(one => one.Value));

        static void AddTwelve(IServiceCollection services) => AddMany(services, count: 12, Hourly);
    });

    [Fact]
    public void A_job_whose_record_was_removed_should_start_as_a_new_one() => Run(async (sim, jobs) =>
    {
        var a = jobs.Start("a", Hourly, missed: MissedOccurrences.All);
        a.ClockOffset = 3 * Hour;
        await SkipToAsync(sim, "01-01 01:30");
        a.ClockOffset = TimeSpan.Zero;
        await a.Map(ScheduleName.Map).RemoveAsync("jobs/job");
        await new ConsensusCommands(a.Locks) { Operator = "ann" }.RunAsync("schedules", ["run", "job"]);
        await SkipToAsync(sim, "01-01 02:30");
        Assert.Equal([4, 1, 2], jobs.Finished.Select(due => due.Hour));
    });

    private static void AddMany(IServiceCollection services, int count, string cron)
    {
        for (var number = 0; number < count; number++)
            services.AddScheduledWorker<JobHistory.Worker>($"job-{number}", cron);
    }

    private static string? ProblemsOf(SimulatedProcess process) => WorkerProblems.Of(process.Locks)!.Text;

    private static DateTimeOffset At(string time) => DateTimeOffset.Parse($"2030-{time}Z", CultureInfo.InvariantCulture);

    private static Task SkipToAsync(ConsensusSimulation sim, string time) =>
        sim.SkipAsync(TimeSpan.FromTicks(Math.Max(0, (At(time) - sim.Time.GetUtcNow()).Ticks)));

    private static void Run(Func<ConsensusSimulation, JobHistory, Task> test) =>
        ConsensusSimulation.Run(sim => test(sim, new JobHistory(sim)));
}

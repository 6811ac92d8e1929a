using Akka.Consensus.Core.Schedules;
using Akka.Consensus.Names;
using Akka.Consensus.Partitions;
using Akka.Consensus.Serialization;
using Akka.Consensus.TestKit;
using Xunit;

namespace Akka.Consensus.Tests.Schedules;

/// <summary>
/// Races that random faults rarely produce. In each test, 'a' has the job and 'b' waits for it. The second run is due in a second.
/// </summary>
public sealed class ScheduleRacesSpec
{
    private const string EachMinute = "* * * * *";

    private static readonly ScheduleName Job = new("job");
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void A_holder_should_confirm_its_lock_before_it_ends_the_attempt_of_another() => Run(async (sim, jobs) =>
    {
        // The record as a successor would write it. The holder finds it, and is cut off before it learns of its loss.
        var first = await ReadAsync(sim);
        var open = new OpenRun(first.Next!.Value, IsManual: false) { Attempt = 1, Token = long.MaxValue };
        var successors = first with { Begun = open.Due, Next = open.Due + 60_000, Open = open };
        await sim.Process("operator").Map(ScheduleName.Map).PutAsync(Job.Record, ScheduleJson.Write(successors));
        await sim.AdvanceAsync(2 * Second);
        sim.Process("b").Pause();
        sim.Process("a").Isolate();
        await ForceReleaseAsync(sim, jobs);
        await sim.AdvanceAsync(2 * Second);
        sim.Process("a").Reconnect();
        await sim.AdvanceAsync(3 * Second);

        Assert.Equal(successors, await ReadAsync(sim));
        Assert.Single(jobs.Calls);
    });

    [Fact]
    public void A_successor_should_give_the_former_holder_time_to_report_that_it_has_finished() => Run(async (sim, jobs) =>
    {
        await EndSecondRunInIsolationAsync(sim, jobs, Task.CompletedTask);
        await ForceReleaseAsync(sim, jobs);
        await sim.AdvanceAsync(Second / 4);
        sim.Process("a").Reconnect();
        await sim.AdvanceAsync(30 * Second);

        Assert.Equal(["a", "a"], jobs.Calls.Select(call => call.Process));
    });

    [Fact]
    public void A_late_report_of_the_former_holder_should_not_end_its_successors_attempt() => Run(async (sim, jobs) =>
    {
        await EndSecondRunInIsolationAsync(sim, jobs, Task.FromException(new IOException("The job has failed.")));
        jobs.Work = (call, time) => Task.Delay(20 * Second, time, call.Cancellation);
        await ForceReleaseAsync(sim, jobs);
        await sim.UntilAsync("the successor runs", () => jobs.Calls.Count == 3);
        sim.Process("a").Reconnect();
        await sim.AdvanceAsync(40 * Second);

        Assert.Equal(["a", "a", "b"], jobs.Calls.Select(call => call.Process));
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_holder_that_pauses_or_stops_while_it_stores_the_beginning_should_not_call_the_job(bool pauses) => Run(async (sim, jobs) =>
    {
        var a = sim.Process("a");
        await sim.UntilAsync("it is due", () => sim.Time.GetUtcNow().Second == 0);

        // The write has been sent, but not yet answered.
        await sim.AdvanceAsync(TimeSpan.FromMilliseconds(1.5));
        if (pauses)
            a.Pause();
        else
            await a.StopAsync();
        await sim.UntilAsync("it has finished", () => jobs.Finished.Count == 2);
        if (pauses)
            a.Resume();
        await sim.AdvanceAsync(10 * Second);

        Assert.Equal([("a", 1), ("b", 2)], jobs.Calls.Select(call => (call.Process, call.Run.Attempt)));
    });

    [Fact]
    public void A_lost_answer_should_not_count_as_a_failure_of_the_job() => Run(async (sim, jobs) =>
    {
        sim.Process("a").LoseNextAnswer();
        await sim.AdvanceAsync(30 * Second);

        Assert.Equal([1, 1], jobs.Calls.Select(call => call.Run.Attempt));
    });

    [Fact]
    public void An_exception_during_a_shutdown_should_not_count_as_a_failure_of_the_job() => Run(async (sim, jobs) =>
    {
        jobs.Work = async (call, time) =>
        {
            await Task.Delay(Second, time, call.Cancellation);
            ObjectDisposedException.ThrowIf(call.Process == "a", jobs);
        };
        await sim.UntilAsync("it runs", () => jobs.Calls.Count == 2);
        await sim.Process("a").StopAsync();
        await sim.UntilAsync("the successor runs", () => jobs.Calls.Count == 3);

        Assert.Equal(0, (await ReadAsync(sim)).Open!.Failures);
    });

    [Fact]
    public void A_record_that_cannot_be_read_should_stop_the_job_and_not_be_replaced() => Run(async (sim, jobs) =>
    {
        var map = sim.Process("operator").Map(ScheduleName.Map);
        await map.PutAsync(Job.Record, "02:00"u8.ToArray());
        await sim.AdvanceAsync(70 * Second);

        Assert.Single(jobs.Calls);
        Assert.Equal("02:00"u8.ToArray(), (await map.GetAsync(Job.Record)).Value.ToArray());
        Assert.Contains("'job'", WorkerProblems.Of(sim.Process("a").Locks)!.Text, StringComparison.Ordinal);
    });

    private static Task EndSecondRunInIsolationAsync(ConsensusSimulation sim, JobHistory jobs, Task result)
    {
        jobs.Work = (_, _) =>
        {
            sim.Process("a").Isolate();
            return result;
        };
        return sim.UntilAsync("it has ended", () => jobs.Calls is [_, { HasEnded: true }]);
    }

    private static async Task ForceReleaseAsync(ConsensusSimulation sim, JobHistory jobs) =>
        await sim.Process("operator").Locks.ForceReleaseAsync(Job.Lock, jobs.Calls[0].Run.Token, "operator");

    private static async Task<ScheduleRecord> ReadAsync(ConsensusSimulation sim) =>
        ScheduleJson.TryRead((await sim.Process("operator").Map(ScheduleName.Map).GetAsync(Job.Record)).Value)!;

    private static void Run(Func<ConsensusSimulation, JobHistory, Task> test) => ConsensusSimulation.Run(
        new() { StartTime = new SimulationOptions().StartTime + 55 * Second }, async sim =>
        {
            var jobs = new JobHistory(sim);
            jobs.Start("a", EachMinute);
            await sim.UntilAsync("it has run", () => jobs.Finished.Count == 1);
            jobs.Start("b", EachMinute);
            await sim.AdvanceAsync(59 * Second);
            await test(sim, jobs);
        });
}

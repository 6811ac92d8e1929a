using Akka.Consensus.TestKit;
using Xunit;

namespace Akka.Consensus.Tests.Kit;

/// <summary><see cref="ConsensusSimulation.SkipAsync"/>, and the wall clocks of a simulation.</summary>
public sealed class SkippedTimeSpec
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    [Fact]
    public void Each_timer_should_fire_at_its_own_time_in_a_skip_and_after_it() => ConsensusSimulation.Run(async sim =>
    {
        var (fired, start) = (new List<(string What, int Hours)>(), sim.Time.GetUtcNow());
        sim.Process("a").Run(async a =>
        {
            var begun = a.Time.GetTimestamp();
            a.System.Scheduler.Advanced.ScheduleOnce(400 * Day, () => Note("actor"));
            using var timer = new PeriodicTimer(45 * Day, a.Time);
            using var timeout = new CancellationTokenSource(46 * Day + TimeSpan.FromHours(1), a.Time);
            using var noted = timeout.Token.Register(() => Note("timeout"));
            await timer.WaitForNextTickAsync();
            Note("tick");
            Assert.Equal(45, a.Time.GetElapsedTime(begun).Days);
            await Task.Delay(Timeout.InfiniteTimeSpan, a.Time);
        });

        await sim.SkipAsync(46 * Day);
        Assert.Equal([("tick", 45 * 24)], fired);
        await sim.UntilAsync("the timeout", () => fired.Count == 2, TimeSpan.FromHours(2));
        await sim.SkipAsync(400 * Day);
        Assert.Equal([("tick", 45 * 24), ("timeout", 46 * 24 + 1), ("actor", 400 * 24)], fired);

        void Note(string what) => fired.Add((what, (int)(sim.Time.GetUtcNow() - start).TotalHours));
    });

    [Fact]
    public void No_time_should_be_skipped_during_a_call_or_a_failover() => ConsensusSimulation.Explore(new() { Seeds = 5 }, async sim =>
    {
        var (database, took) = (sim.Resource("database"), new List<TimeSpan>());
        var holder = sim.Process("holder");
        holder.Run(async process =>
        {
            await process.Locks.Get("job").AcquireAsync();
            await Task.Delay(Day, process.Time);
            took.Add(await TimeAsync(() => process.Map("jobs").PutAsync("key", "value"u8.ToArray())));
            took.Add(await TimeAsync(() => database.CallAsync("write", () => { })));
            await Task.Delay(Day, process.Time);
            sim.Process("successor").Run(async next => took.Add(await TimeAsync(() => next.Locks.Get("job").AcquireAsync())));
            process.Crash();
        });

        await sim.SkipAsync(30 * Day);
        Assert.Equal(3, took.Count);
        Assert.All(took, time => Assert.True(time < TimeSpan.FromMinutes(1), $"A call took {time} of virtual time."));

        async Task<TimeSpan> TimeAsync(Func<Task> call)
        {
            var begun = sim.Time.GetUtcNow();
            await call();
            return sim.Time.GetUtcNow() - begun;
        }
    });

    [Fact]
    [Trait("Tier", "gate")]
    public void A_skip_over_too_many_timers_should_fail_with_the_reason()
    {
        var failure = Assert.Throws<SimulationFailedException>(() => ConsensusSimulation.Run(sim =>
        {
            sim.Process("a").Run(a => Task.FromResult(a.Time.CreateTimer(_ => { }, null, TimeSpan.Zero, TimeSpan.FromSeconds(1))));
            return sim.SkipAsync(30 * Day);
        }));
        Assert.Contains("too busy to skip", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_process_should_have_its_own_offset_from_the_start_time()
    {
        var start = new DateTimeOffset(2031, 7, 1, 12, 0, 0, TimeSpan.FromHours(2));
        ConsensusSimulation.Run(new() { StartTime = start }, async sim =>
        {
            sim.Process("a").ClockOffset = -Day;
            sim.Process("a").Restart();
            await sim.AdvanceAsync(TimeSpan.FromSeconds(1));
            Assert.InRange(sim.Time.GetUtcNow(), start, start.AddMinutes(1));
            Assert.Equal(TimeSpan.Zero, sim.Time.GetUtcNow().Offset);
            Assert.Equal(sim.Time.GetUtcNow() - Day, sim.Process("a").Time.GetUtcNow());
        });
    }
}

using Akka.Actor;
using Akka.Actor.Dsl;
using Akka.Consensus.TestKit;
using Xunit;

namespace Akka.Consensus.Tests.Kit;

/// <summary>Faults and seeds reach the actors of a process, and its work on the thread pool.</summary>
public sealed class TurnsSpec
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void Seeds_should_order_concurrent_tasks_differently() => ConsensusSimulation.Explore(new() { Seeds = 10 }, async sim =>
    {
        var order = "";
        sim.Sometimes("the first task wins", () => order == "12");
        sim.Sometimes("the second task wins", () => order == "21");
        await Task.WhenAll(Task.Run(() => order += 1), Task.Run(() => order += 2));
    });

    [Fact]
    public void A_periodic_timer_of_a_crashed_process_or_an_earlier_run_should_wake_nobody() =>
        ConsensusSimulation.Explore(new() { Seeds = 2 }, async sim =>
        {
            sim.Process("a").Run(async p =>
            {
                using var timer = new PeriodicTimer(Second, p.Time);
                while (true)
                    Assert.True(await timer.WaitForNextTickAsync());
            });
            await sim.AdvanceAsync(2 * Second);
            sim.Process("a").Restart();
            await sim.AdvanceAsync(2 * Second);

            GC.Collect();
            GC.WaitForPendingFinalizers();
        });

    [Theory]
    [InlineData(false, "actor stopped task")]
    [InlineData(true, "")]
    public void A_pause_should_delay_actors_and_tasks_and_a_crash_should_end_them(bool crashes, string expected) =>
        ConsensusSimulation.Run(async sim =>
        {
            var (a, signal, seen) = (sim.Process("a"), new TaskCompletionSource(), new SortedSet<string>());
            var actor = a.System.ActorOf(act =>
            {
                act.ReceiveAny((_, _) => seen.Add("actor"));
                act.OnPostStop = _ => seen.Add("stopped");
            });
            a.Run(async _ =>
            {
                await signal.Task.ConfigureAwait(false);
                seen.Add("task");
            });
            await sim.AdvanceAsync(Second);

            a.Pause();
            actor.Tell(1);
            signal.SetResult();
            await sim.AdvanceAsync(Second);
            Assert.Empty(seen);
            if (crashes)
                a.Crash();
            a.Resume();
            await sim.AdvanceAsync(Second);
            await a.StopAsync();

            Assert.Equal(expected, string.Join(' ', seen));
        });
}

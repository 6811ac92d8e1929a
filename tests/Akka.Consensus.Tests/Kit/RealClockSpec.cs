using System.Diagnostics;
using Akka.Actor;
using Akka.Consensus.TestKit;
using Akka.Streams;
using Akka.Streams.Dsl;
using Xunit;

namespace Akka.Consensus.Tests.Kit;

/// <summary>A timeout by the real clock never expires in a simulation, so the test would pass without reaching it.</summary>
public sealed class RealClockSpec
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void A_deadline_should_be_refused() => Refuses("RealClockSpec.TryUntilDeadlineAsync .* DateTime.UtcNow", TryUntilDeadlineAsync);

    [Fact]
    public void A_stopwatch_should_be_refused() => Refuses("Stopwatch.Elapsed", async process =>
    {
        for (var watch = Stopwatch.StartNew(); watch.Elapsed.TotalSeconds < (process.Name == "a" ? 5 : 6);)
            await Task.Delay(Second, process.Time);
    });

    [Fact]
    public void A_clock_behind_a_property_of_an_actor_should_be_refused() =>
        Refuses("Expiring.OnReceive .* DateTimeOffset.Now", process => Task.FromResult(process.System.ActorOf(Props.Create<Expiring>())));

    [Fact]
    public void Arithmetic_with_a_nullable_time_should_be_refused() => Refuses("DateTime.UtcNow", process =>
    {
        DateTime? last = process.Name == "a" ? DateTime.UnixEpoch : null;
        return Task.FromResult(DateTime.UtcNow - last > Second);
    });

    [Fact]
    public void A_refused_test_should_not_affect_the_next_one()
    {
        Refuses("Environment.TickCount64", _ => Task.FromResult(Math.Abs(Environment.TickCount64) > 5));

        Assert.Null(Record.Exception(() => Run(_ => Task.FromResult(Stopwatch.GetTimestamp() != 0))));
    }

    [Fact]
    public void A_fallback_in_another_branch_should_pass() => Assert.Null(Record.Exception(() => Run(process =>
    {
        DateTimeOffset now;
        if (process.Time is { } time)
            now = time.GetUtcNow();
        else
            now = DateTimeOffset.UtcNow;
        return Task.FromResult(now > DateTimeOffset.UnixEpoch);
    })));

    [Fact]
    public void A_comparison_can_be_allowed() =>
        Assert.Null(Record.Exception(() => Run(TryUntilDeadlineAsync, new() { AllowRealClock = true })));

    [Fact]
    public void Timestamps_and_an_unused_fallback_should_pass()
    {
        var log = new List<string>();

        Run(async process =>
        {
            var (watch, end) = (Stopwatch.StartNew(), process.Time.GetUtcNow() + Second / 2);
            while ((process.Time?.GetUtcNow() ?? DateTimeOffset.UtcNow) < end)
            {
                await Task.Delay(Second, process.Time!);
                log.Add($"{DateTime.UtcNow:O}, after {watch.ElapsedMilliseconds} ms");
            }
        });

        Assert.Equal(2, log.Count);
    }

    [Fact]
    public void Two_runs_of_a_throttled_stream_should_show_their_difference_and_its_cause()
    {
        var runs = 0;

        var refusal = Assert.Throws<NotReplayableException>(() => ConsensusSimulation.Explore(new() { Seeds = 1 }, sim =>
        {
            _ = Source.Repeat(1).Throttle(1, Second, 1, ThrottleMode.Shaping);
            sim.Note($"run {++runs}");
            return Task.CompletedTask;
        }));

        Assert.Matches("first: .* run 1\n.*second: .* run 2\nAkka.Streams' Throttle reads the real clock", refusal.Message);
    }

    private static async Task TryUntilDeadlineAsync(SimulatedProcess process)
    {
        var deadline = DateTime.UtcNow + 5 * Second;
        while (await process.Locks.Get("x").TryAcquireAsync() is null && DateTime.UtcNow < deadline)
            await Task.Delay(Second, process.Time);
    }

    private static void Refuses(string pattern, Func<SimulatedProcess, Task> program) =>
        Assert.Matches(pattern, Assert.Throws<NotReplayableException>(() => Run(program)).Message);

    private static void Run(Func<SimulatedProcess, Task> program, SimulationOptions? options = null) =>
        ConsensusSimulation.Run(options ?? new(), sim =>
        {
            sim.Process("a").Run(program);
            sim.Process("b").Run(program);
            return sim.AdvanceAsync(10 * Second);
        });

    private sealed class Expiring : UntypedActor
    {
        private static DateTimeOffset Now => DateTimeOffset.Now;

        protected override void OnReceive(object message) => Sender.Tell(Now > (message as DateTimeOffset?));
    }
}

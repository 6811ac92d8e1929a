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

    private readonly List<string> _output = [];

    [Fact]
    public void Each_read_should_be_one_warning_with_its_place()
    {
        ConsensusSimulation.Explore(new() { Seeds = 2, Output = _output.Add }, sim =>
        {
            sim.Process("a").Run(TryUntilDeadlineAsync);
            return sim.AdvanceAsync(Second);
        });

        var source = File.ReadAllLines(Path.Combine(Repository.Root, "tests", "Akka.Consensus.Tests", "Kit", "RealClockSpec.cs"));
        var first = Array.FindLastIndex(source, line => line.Contains("var deadline", StringComparison.Ordinal)) + 1;
        Assert.Collection(_output,
            warning => Assert.Matches($"RealClockSpec.TryUntilDeadlineAsync reads DateTime.UtcNow .*RealClockSpec.cs:{first}", warning),
            warning => Assert.Matches($"RealClockSpec.cs:{first + 1}", warning));
    }

    [Fact]
    public void Logging_a_slow_call_should_pass_with_a_warning() => Warns("Stopwatch.ElapsedMilliseconds", async process =>
    {
        var watch = Stopwatch.StartNew();
        await Task.Delay(Second, process.Time);
        if (watch.ElapsedMilliseconds > 5000)
            Trace.WriteLine("slow");
    });

    [Fact]
    public void A_read_in_a_local_function_should_be_found() => Warns("DateTime.UtcNow", _ =>
    {
        return Task.FromResult(IsLate());

        static bool IsLate() => IsAfterEpoch(DateTime.UtcNow);
        static bool IsAfterEpoch(DateTime time) => time > DateTime.UnixEpoch;
    });

    [Fact]
    public void A_read_in_a_static_delegate_should_be_found() => Warns("Environment.TickCount64", _ => Task.FromResult(Ticks.Read()));

    [Fact]
    public void A_read_in_a_helper_from_outside_the_simulation_should_be_found()
    {
        var clock = new WallClock();

        Warns("WallClock.GetUtcNow reads TimeProvider.System", _ => Task.FromResult(clock.GetUtcNow()));
    }

    [Fact]
    public void A_read_in_a_property_of_an_actor_should_be_found() =>
        Warns("Expiring.Now reads DateTimeOffset.Now", process => Task.FromResult(process.System.ActorOf(Props.Create<Expiring>())));

    [Fact]
    public void A_failed_test_should_have_its_warnings_too()
    {
        Assert.Throws<SimulationFailedException>(() => Run(_ => throw new TimeoutException($"{DateTime.Now}"), new()));

        Assert.Matches("DateTime.Now", Assert.Single(_output));
    }

    [Fact]
    public void An_option_should_fail_only_a_test_that_can_read_the_real_clock()
    {
        var strict = new SimulationOptions { FailOnRealClock = true };

        var refusal = Assert.Throws<NotReplayableException>(() => Run(_ => Task.FromResult(DateTime.UtcNow), strict));
        Run(process => Task.FromResult(process.Time.GetUtcNow()), strict);

        Assert.Matches("DateTime.UtcNow .*RealClockSpec.cs", refusal.Message);
    }

    [Fact]
    public void An_allowed_read_should_be_neither_a_warning_nor_a_failure()
    {
        Run(TryUntilDeadlineAsync, new() { AllowRealClock = true, FailOnRealClock = true });

        Assert.Empty(_output);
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

    private void Warns(string pattern, Func<SimulatedProcess, Task> program)
    {
        Run(program, new());
        Assert.Matches(pattern, Assert.Single(_output));
    }

    private void Run(Func<SimulatedProcess, Task> program, SimulationOptions options) =>
        ConsensusSimulation.Run(options with { Output = _output.Add }, sim =>
        {
            sim.Process("a").Run(program);
            sim.Process("b").Run(program);
            return sim.AdvanceAsync(10 * Second);
        });

    private static class Ticks
    {
        public static readonly Func<long> Read = () => Environment.TickCount64;
    }

    private sealed class WallClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => System.GetUtcNow();
    }

    private sealed class Expiring : UntypedActor
    {
        private static DateTimeOffset Now => DateTimeOffset.Now;

        protected override void OnReceive(object message) => Sender.Tell(Now > (message as DateTimeOffset?));
    }
}

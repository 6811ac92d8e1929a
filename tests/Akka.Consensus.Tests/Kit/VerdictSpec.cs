using Akka.Consensus.TestKit;
using Xunit;

namespace Akka.Consensus.Tests.Kit;

/// <summary>A simulation fails a test that is wrong, and gives no verdict on code that it does not control.</summary>
public sealed class VerdictSpec
{
    private static readonly SimulationOptions Few = new() { Seeds = 3 };

    private static readonly Dictionary<string, Func<SimulatedProcess, Task>> Escapes = new()
    {
        ["Task.Delay"] = _ => Task.Delay(TimeSpan.FromHours(1)),
        ["socket"] = async _ =>
        {
            using var listener = new System.Net.Sockets.TcpListener(System.Net.IPAddress.Loopback, 0);
            listener.Start();
            var accepted = listener.AcceptSocketAsync();
            listener.Stop();
            await accepted;
        },
        ["thread"] = _ =>
        {
            var other = new Thread(() => { });
            other.Start();
            other.Join();
            return Task.CompletedTask;
        },
        ["Wait"] = process =>
        {
            process.Locks.Get("x").AcquireAsync().Wait();
            return Task.CompletedTask;
        },
    };

    [Theory(DisplayName = "Code that escapes should be reported with the reason, also if the test would have failed")]
    [InlineData("Task.Delay", "real timer(?s:.*)VerdictSpec")]
    [InlineData("socket", "a socket(?s:.*)VerdictSpec")]
    [InlineData("thread", "another thread")]
    [InlineData("Wait", "blocks(?s:.*)VerdictSpec")]
    public void An_escape_should_be_reported(string how, string reason)
    {
        var refusal = Assert.Throws<NotReplayableException>(() => ConsensusSimulation.Explore(Few, async sim =>
        {
            sim.Process("a").Run(Escapes[how]);
            await sim.UntilAsync("the impossible", () => false);
        }));

        Assert.Matches(reason, refusal.Message);
    }

    [Fact(DisplayName = "A timer that a library starts once in a process should not cost the first test its verdict")]
    public void A_timer_of_a_type_initializer_should_be_no_escape() => ConsensusSimulation.Run(async sim =>
    {
        using var timer = Library.Housekeeping;

        await using var held = await sim.Process("a").Locks.Get("x").AcquireAsync();

        Assert.False(held.Lost.IsCancellationRequested);
    });

    [Fact(DisplayName = "A test whose state outlives a run should be reported, instead of a failure that does not come again")]
    public void State_between_runs_should_be_reported()
    {
        var runs = 0;

        var refusal = Assert.Throws<NotReplayableException>(() => ConsensusSimulation.Explore(Few, sim =>
        {
            sim.Always("it is not the third run", () => runs != 3);
            runs++;
            return Task.CompletedTask;
        }));

        Assert.Contains("two runs of seed 2 differ", refusal.Message, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "An exception of a process should fail the test, even if the test ends while the process releases its lock")]
    public void An_exception_of_a_process_should_fail_the_test()
    {
        var failure = Assert.Throws<SimulationFailedException>(() => ConsensusSimulation.Run(async sim =>
        {
            var hasBegun = false;
            sim.Process("a").Run(async process =>
            {
                await using var held = await process.Locks.Get("x").AcquireAsync();
                hasBegun = true;
                throw new FormatException("no such order");
            });
            await sim.UntilAsync("it begins", () => hasBegun);
        }));

        Assert.IsType<FormatException>(failure.InnerException);
        Assert.Contains("a     throws FormatException", failure.Timeline, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A test that waits for ever should fail, and the timeline should say for what")]
    public void An_endless_wait_should_fail_the_test()
    {
        var failure = Assert.Throws<SimulationFailedException>(() => ConsensusSimulation.Run(async sim =>
        {
            await sim.Process("a").Locks.Get("x").AcquireAsync();
            await sim.Process("b").Locks.Get("x").AcquireAsync();
        }));

        Assert.Matches("b +has waited .* for 'x'", failure.Message);
    }

    [Fact]
    public void A_condition_that_no_seed_reaches_should_fail_the_test()
    {
        var failure = Assert.Throws<SimulationFailedException>(() => ConsensusSimulation.Explore(
            Few with { Faults = SimulatedFaults.None }, async sim =>
            {
                await sim.Process("a").Locks.Get("x").AcquireAsync();
                sim.Sometimes("a lock is lost", () => sim.Losses > 0);
                await sim.RunWithFaultsAsync(TimeSpan.FromMinutes(1));
            }));

        Assert.StartsWith("'a lock is lost' never happened in 3 seeds", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Bad_options_should_be_refused()
    {
        Assert.Throws<ArgumentOutOfRangeException>(() => Explore(new SimulationOptions { Voters = 0 }));
        Assert.Throws<ArgumentOutOfRangeException>(() => Explore(new SimulationOptions { Seeds = 0 }));
        Assert.Throws<ArgumentException>(() => Explore(new SimulationOptions { Replay = "seed 7" }));
        Assert.Throws<ConsensusConfigurationException>(() => Explore(new SimulationOptions { Hocon = "akka.consensus.ttl = 1s" }));

        static void Explore(SimulationOptions options) => ConsensusSimulation.Explore(options, _ => Task.CompletedTask);
    }

    private static class Library
    {
        public static Timer Housekeeping { get; } = new(_ => { }, null, TimeSpan.FromHours(1), TimeSpan.FromHours(1));
    }
}

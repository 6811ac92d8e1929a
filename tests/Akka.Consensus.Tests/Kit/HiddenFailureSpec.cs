using Akka.Actor;
using Akka.Actor.Dsl;
using Akka.Consensus.Replication;
using Akka.Consensus.TestKit;
using Xunit;

namespace Akka.Consensus.Tests.Kit;

/// <summary>Failures that reach no caller fail the test, and a failure names its cause.</summary>
public sealed class HiddenFailureSpec
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly SimulationOptions Few = new() { Seeds = 5, Hocon = "akka.consensus.maps.stock.strategy = paxos" };

    private static readonly Dictionary<string, Action<ConsensusSimulation, SimulatedProcess>> Hidden = new()
    {
        ["task"] = (sim, p) => _ = FailAsync(p),
        ["Task.Run"] = (sim, p) => _ = Task.Run(() => FailAsync(p)),
        ["pool"] = (_, _) => ThreadPool.QueueUserWorkItem(_ => throw new FormatException()),
        ["resource"] = (sim, p) => _ = sim.Resource("database").CallAsync("write", () => Assert.Fail("twice")),
        ["actor"] = (_, p) => p.System.ActorOf(act => act.ReceiveAny((_, _) => Assert.Fail("twice"))).Tell(1),
    };

    [Theory]
    [InlineData("task", "nobody awaits threw FormatException")]
    [InlineData("Task.Run", "nobody awaits threw FormatException")]
    [InlineData("pool", "FormatException was thrown")]
    [InlineData("resource", "an assertion failed.*twice")]
    [InlineData("actor", "an assertion failed.*twice")]
    public void An_exception_that_reaches_nobody_should_fail_the_test(string where, string message) => Fails(message, sim =>
    {
        sim.Process("a").Run(p => Task.Run(() => Hidden[where](sim, p)));
        return sim.AdvanceAsync(3 * Second);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_failed_task_that_would_be_awaited_later_should_not_fail_the_test(bool crashes) => ConsensusSimulation.Run(async sim =>
    {
        var (a, hasFailed) = (sim.Process("a"), false);
        a.Run(async p =>
        {
            var first = FailAsync(p);
            await Task.Delay(2 * Second, p.Time);
            hasFailed = first.IsFaulted;
            await Task.Delay(2 * Second, p.Time);
            await Assert.ThrowsAsync<FormatException>(() => first);
        });
        await sim.UntilAsync("the task fails", () => hasFailed);
        a.Pause();
        await sim.AdvanceAsync(5 * Second);
        if (crashes)
            a.Crash();
    });

    [Fact]
    public void A_failed_task_that_is_kept_and_never_awaited_should_fail_the_test() => Fails("nobody awaits threw FormatException", sim =>
    {
        sim.Process("a").Run(p => Task.WhenAll(FailAsync(p), Task.Delay(Timeout.Infinite, p.Stopping)));
        return sim.AdvanceAsync(7 * Second);
    });

    [Fact]
    public void A_test_that_awaits_nothing_should_fail() => Fails("before the code of 'a' ran.* only while the test awaits", sim =>
    {
        sim.Process("a").Run(FailAsync);
        return Task.CompletedTask;
    });

    [Fact]
    public void A_wait_on_the_real_clock_should_be_named() => Fails("DateTime.UtcNow.* the real clock is the likely cause", sim =>
    {
        var due = DateTime.UtcNow.AddHours(1);
        return sim.UntilAsync("it is due", () => DateTime.UtcNow > due, 5 * Second);
    });

    [Fact]
    public void The_timeline_should_show_a_lost_update() => Fails("(?s)with token .* .2 of 3 permits.*proposes a for register 'first': "
        + "decided as a(.*reads 'apples' in map 'stock': absent, version 0){2}(.*writes 'apples' = 1 in map 'stock': version){2}",
        async sim =>
    {
        await sim.Process("a").Locks.GetSemaphore("seats", permits: 3, count: 2).AcquireAsync();
        await sim.Process("a").Registers.DecideAsync("first", "a");
        TypedMap<int>[] maps = [new(sim.Process("a").Map("stock")), new(sim.Process("b").Map("stock"))];
        var read = await Task.WhenAll(maps.Select(map => map.GetAsync("apples")));
        await Task.WhenAll(maps.Zip(read, (map, old) => map.PutAsync("apples", old.Value + 1)));
        Assert.Equal(2, (await maps[0].GetAsync("apples")).Value);
    });

    [Fact]
    public void The_timeline_should_show_the_commands_of_a_state_machine() => Assert.Contains("applies 5 to 'sum': 5",
        Assert.Throws<SimulationFailedException>(() => ConsensusSimulation.Run(new() { StateMachines = { ["sum"] = () => new Sum() } },
            async sim => Assert.Equal(0, await sim.Process("a").StateMachines.Get<int, int>("sum").ApplyAsync(5)))).Timeline,
        StringComparison.Ordinal);

    private static void Fails(string message, Func<ConsensusSimulation, Task> test) =>
        Assert.Matches(message, Assert.Throws<SimulationFailedException>(() => ConsensusSimulation.Explore(Few, test)).Message);

    private static async Task FailAsync(SimulatedProcess process)
    {
        await Task.Delay(Second, process.Time);
        throw new FormatException();
    }

    private sealed class Sum() : ReplicatedStateMachine<int, int, int>(0)
    {
        protected override (int State, int Answer) Apply(int state, int command) => (state + command, state + command);
    }
}

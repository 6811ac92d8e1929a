using Akka.Consensus.Inspection;
using Akka.Consensus.Locks;
using Akka.Consensus.Replication;
using Akka.Consensus.Simulation;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.TestKit;
using Xunit;

namespace Akka.Consensus.Tests.StateMachines;

/// <summary>Calls that begin at any moment of a group's first start, in virtual time.</summary>
public sealed class FirstStartSpec
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(2);

    private static readonly SimulationOptions Options = new()
    {
        Hocon = "akka.consensus.maps.m.strategy = paxos",
        StateMachines = { ["sum"] = () => new Sum() },
    };

    [Theory]
    [InlineData(0)]
    [InlineData(300)]
    [InlineData(1500)]
    public void Each_call_with_enough_time_should_succeed(int writeMilliseconds) => ConsensusSimulation.Run(Options, async sim =>
    {
        var calls = await CallDuringStartAsync(sim, writeMilliseconds, process =>
        [
            new TypedMap<int>(process.Map("m")).MirrorAsync("").GetAsyncEnumerator().MoveNextAsync().AsTask(),
            process.Map("m").ListAsync(timeout: Long),
            process.Map("m").ListAsync(consistency: Consistency.Eventual, timeout: Long),
            process.StateMachines.Get<int, int>("sum").QueryAsync(0, timeout: Long),
            process.StateMachines.WithVersion(2).Get<int, int>("sum").QueryAsync(0, timeout: Long),
        ]);

        await Task.WhenAll(calls);
    });

    [Fact]
    public void A_call_that_runs_out_of_time_should_not_blame_the_configuration() =>
        ConsensusSimulation.Run(Options, async sim =>
        {
            var calls = await CallDuringStartAsync(sim, writeMilliseconds: 300, process =>
            [
                process.Map("m").GetAsync("a"), process.Map("m").PutAsync("a", default), process.Map("m").IncrementAsync("b"),
                process.StateMachines.Get<int, int>("sum").ApplyAsync(1),
                process.StateMachines.WithVersion(2).Get<int, int>("sum").ApplyAsync(1),
                new ConsensusInspector(process.Locks).GetContentionAsync(),
            ]);

            Assert.All(calls.Where(call => call.IsFaulted).Select(call => call.Exception!.InnerException), failure =>
                Assert.True(failure is ConsensusUnavailableException or ConsensusOverloadedException or OutcomeUnknownException,
                    $"{failure}"));
            Assert.Contains(calls, call => call.IsFaulted);
        });

    [Fact]
    public void What_the_voters_lack_should_still_be_reported() => ConsensusSimulation.Run(Options, async sim =>
    {
        var machines = sim.Process("caller").StateMachines;

        var unknown = await Assert.ThrowsAsync<StateMachineException>(() => machines.QueryAsync("other", default, timeout: Long));
        var tooNew = await Assert.ThrowsAsync<StateMachineException>(() => machines.WithVersion(3).ApplyAsync("sum", default, Long));

        Assert.Contains("no state machine 'other'", unknown.Message, StringComparison.Ordinal);
        Assert.Contains("Version 3 of the state machine 'sum' is not in effect", tooNew.Message, StringComparison.Ordinal);
    });

    /// <summary>Replaces the group by a new one, whose last voter starts late. Returns when all calls have ended.</summary>
    private static async Task<List<Task>> CallDuringStartAsync(ConsensusSimulation sim, int writeMilliseconds,
        Func<SimulatedProcess, Task[]> call)
    {
        foreach (var node in sim.Voters.Nodes)
        {
            node.Crash();
            node.Wipe();
            foreach (var role in node.Roles)
                role.Disk.EachWriteTakes = writeMilliseconds * Schedule.Millisecond;
        }

        var (process, calls) = (sim.Process("caller"), new List<Task>());
        for (var moment = 0; moment < 100; moment++)
        {
            if (moment % 15 == 0 && sim.Voters.Nodes.ElementAtOrDefault(moment / 15) is { } next)
                next.Start();
            calls.AddRange(call(process));
            await sim.AdvanceAsync(TimeSpan.FromSeconds(0.3));
        }

        await sim.UntilAsync("all calls end", () => calls.TrueForAll(pending => pending.IsCompleted));
        return calls;
    }

    private sealed class Sum() : ReplicatedStateMachine<int, int, int>(0), IVersionedStateMachine
    {
        public int Version => 2;

        public int VersionInEffect { get; set; }

        protected override (int, int) Apply(int state, int command) => (state + command, state + command);
    }
}

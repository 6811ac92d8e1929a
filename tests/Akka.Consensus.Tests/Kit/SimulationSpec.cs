using Akka.Consensus.Locks;
using Akka.Consensus.Replication;
using Akka.Consensus.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Akka.Consensus.Tests.Kit;

/// <summary>What each fault of a simulation does to the application's code.</summary>
public sealed class SimulationSpec
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact(DisplayName = "A group that loses a voter in a test's first line should have the current level")]
    public void A_test_should_begin_at_the_current_level() => ConsensusSimulation.Run(async sim =>
    {
        sim.CrashLeader();
        await using var held = await sim.Process("a").Locks.Get("x").AcquireAsync();

        Assert.Equal(Core.Members.Versions.Current, (await sim.Process("a").Locks.GetStatusAsync()).Level);
    });

    [Fact(DisplayName = "A suspended lock should be held again when the process is connected in time")]
    public void A_suspension_should_pass() => ConsensusSimulation.Run(async sim =>
    {
        var a = sim.Process("a");
        await using var held = await a.Locks.Get("x").AcquireAsync();
        await using var states = held.StatesAsync().GetAsyncEnumerator();
        await states.MoveNextAsync();

        await a.SuspendAsync();
        Assert.True(await states.MoveNextAsync() && states.Current == LockState.Suspended);
        a.Reconnect();

        Assert.True(await states.MoveNextAsync() && states.Current == LockState.Held);
        var watchers = Task.WhenAll(LastStateAsync(held), LastStateAsync(held));
        await held.ReleaseAsync();
        Assert.Equal([LockState.Released, LockState.Released], await watchers);
    });

    [Fact(DisplayName = "No code of a paused process should run, and afterwards it should find its lock lost")]
    public void A_pause_should_stop_all_code() => ConsensusSimulation.Run(async sim =>
    {
        var (a, rounds, isLost) = (sim.Process("a"), 0, false);
        a.Run(async process =>
        {
            await using var held = await process.Locks.Get("x").AcquireAsync();
            for (; !(isLost = held.Lost.IsCancellationRequested); rounds++)
                await Task.Delay(Second, process.Time);
        });
        await sim.UntilAsync("a works", () => rounds == 1);

        sim.Heal();
        a.Pause();
        await using var taken = await sim.Process("b").Locks.Get("x").AcquireAsync();
        Assert.Equal((1, false), (rounds, isLost));
        a.Resume();

        await sim.UntilAsync("a notices", () => isLost, within: TimeSpan.FromMilliseconds(1));
    });

    [Fact(DisplayName = "A crash should run no finally block and keep the lock until the session expires; a restart should run the code")]
    public void A_crash_should_end_all_code() => ConsensusSimulation.Run(async sim =>
    {
        var (a, service) = (sim.Process("a"), new Holder.Counts());
        a.RunService(process => new Holder(process, service));
        await sim.UntilAsync("a holds", () => service.Grants == 1);

        a.Crash();
        Assert.Null(await sim.Process("b").Locks.Get("x").TryAcquireAsync(3 * Second));
        a.Restart();

        await sim.UntilAsync("a holds again", () => service.Grants == 2);
        Assert.Equal(0, service.Ends);
    });

    [Fact(DisplayName = "A process that stops should end its service, and free its lock at once")]
    public void A_stop_should_be_orderly() => ConsensusSimulation.Run(async sim =>
    {
        var (a, service) = (sim.Process("a"), new Holder.Counts());
        a.RunService(process => new Holder(process, service));
        await sim.UntilAsync("a holds", () => service.Grants == 1);

        await a.StopAsync();

        Assert.Equal(1, service.Ends);
        Assert.NotNull(await sim.Process("b").Locks.Get("x").TryAcquireAsync());
    });

    [Fact(DisplayName = "A write whose answer is lost should have an unknown outcome, happen once, and cost no lock")]
    public void A_lost_answer_should_leave_the_outcome_unknown() => ConsensusSimulation.Run(
        new SimulationOptions { Hocon = "akka.consensus.maps.m.strategy = paxos" }, async sim =>
        {
            var a = sim.Process("a");
            using var services = new ServiceCollection().AddSimulatedConsensus(a).BuildServiceProvider();
            var map = services.GetRequiredKeyedService<IReplicatedMap>("m");
            await using var held = await services.GetRequiredService<IReplicatedLocks>().Get("x").AcquireAsync();
            await map.IncrementAsync("n");

            a.LoseNextAnswer();
            await Assert.ThrowsAsync<OutcomeUnknownException>(() => map.IncrementAsync("n"));

            Assert.Equal(3, (await map.IncrementAsync("n")).Value);
            Assert.Equal(LockState.Held, held.State);
        });

    [Theory(DisplayName = "Without a quorum a lock should be lost and nothing granted; without only the leader, all should go on")]
    [InlineData(3)]
    [InlineData(4)]
    public void Voters_should_crash(int voters) => ConsensusSimulation.Run(new SimulationOptions { Voters = voters }, async sim =>
    {
        var locks = sim.Process("a").Locks;
        await using var held = await locks.Get("x").AcquireAsync();
        sim.CrashLeader();
        await sim.AdvanceAsync(30 * Second);
        Assert.Equal(LockState.Held, held.State);

        sim.LoseQuorum();
        await Assert.ThrowsAsync<ConsensusUnavailableException>(() => locks.Get("y").AcquireAsync(30 * Second));
        Assert.Equal((LockState.Lost, 1), (held.State, sim.Losses));

        sim.Heal();
        Assert.True((await locks.Get("x").AcquireAsync()).Token.Value > held.Token.Value);
    });

    [Fact(DisplayName = "Time should pass exactly, and code with ConfigureAwait(false) or a semaphore should stay in the simulation")]
    public void Time_should_be_virtual() => ConsensusSimulation.Run(async sim =>
    {
        var (begun, ticks) = (sim.Time.GetUtcNow(), 0);
        using var gate = new SemaphoreSlim(0);
        sim.Process("a").Run(async process =>
        {
            await gate.WaitAsync();
            await Task.Yield();
            using var timer = new PeriodicTimer(Second, process.Time);
            await using var held = await process.Locks.Get("x").AcquireAsync().ConfigureAwait(false);
            while (await timer.WaitForNextTickAsync().ConfigureAwait(false))
                ticks++;
        });
        await Task.Delay(700 * Second, sim.Time);

        gate.Release();
        await sim.AdvanceAsync(60.5 * Second);

        Assert.Equal((60, 760.5), (ticks, Math.Round((sim.Time.GetUtcNow() - begun).TotalSeconds, 3)));
    });

    private static async Task<LockState> LastStateAsync(LockHandle held)
    {
        var last = LockState.Held;
        await foreach (var state in held.StatesAsync())
            last = state;
        return last;
    }

    private sealed class Holder(SimulatedProcess process, Holder.Counts counts) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            await process.Locks.Get("x").AcquireAsync(cancellationToken: stoppingToken);
            counts.Grants++;
            try
            {
                await Task.Delay(Timeout.InfiniteTimeSpan, process.Time, stoppingToken);
            }
            finally
            {
                counts.Ends++;
            }
        }

        public sealed class Counts
        {
            public int Grants { get; set; }

            public int Ends { get; set; }
        }
    }
}

using System.Diagnostics;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Inspection;
using Akka.Consensus.TestKit;
using Xunit;

namespace Akka.Consensus.Tests.Inspection;

/// <summary>What operators are told about contention, in virtual time.</summary>
public sealed class InspectorSpec
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact(DisplayName = "Root blockers should be ranked by the waiting that they cause, also through other holders, standbys aside")]
    public void Root_blockers_should_be_ranked() => Run(async (sim, locks, inspector) =>
    {
        var middle = new LockOptions { Owner = new LockOwner() };
        await locks.Get("root", new LockOptions { Label = "export" }).AcquireAsync();
        await locks.Get("middle", middle).AcquireAsync();
        await locks.Get("other").AcquireAsync();
        await locks.Get("quiet").AcquireAsync();
        _ = locks.Get("quiet").RunWhileHeldAsync((_, _) => Task.CompletedTask, CancellationToken.None);
        _ = locks.Get("root", middle).AcquireAsync();
        foreach (var name in (string[])["middle", "middle", "other", "other"])
            _ = locks.Get(name).AcquireAsync();
        await sim.AdvanceAsync(10 * Second);

        var contention = (await inspector.GetContentionAsync()).Value;

        Assert.Equal([("root", "export", 3), ("other", null, 2)], contention.Blockers.Select(b => (b.Name, b.Holder!.Label, b.Waiting)));
        Assert.InRange(contention.Blockers[0].Waited, 29 * Second, 31 * Second);
        Assert.Equal(3, contention.Count);
    });

    [Fact(DisplayName = "A waiter for several locks should count once, behind the holder of the one that is not free")]
    public void A_waiter_for_several_locks_should_count_once() => Run(async (sim, locks, inspector) =>
    {
        var held = await locks.Get("b").AcquireAsync();
        var both = locks.GetAll([new LockDemand("a"), new LockDemand("b")]).AcquireAsync();
        var last = locks.Get("a").AcquireAsync();
        await sim.AdvanceAsync(Second);

        var blocker = Assert.Single((await inspector.GetContentionAsync()).Value.Blockers);
        await held.ReleaseAsync();
        await (await both).ReleaseAsync();
        await last;

        Assert.Equal(("b", 2), (blocker.Name, blocker.Waiting));
        Assert.Equal(0, (await inspector.GetContentionAsync()).Value.Count);
    });

    [Fact(DisplayName = "Two traces that wait for each other without naming owners should be shown as one deadlock")]
    public void A_cycle_of_traces_should_be_shown() => Run(async (sim, locks, inspector) =>
    {
        var (one, two) = (ActivityTraceId.CreateRandom(), ActivityTraceId.CreateRandom());
        await Task.WhenAll(Acquire(one, "a"), Acquire(two, "b"));
        _ = Task.WhenAll(Acquire(one, "b"), Acquire(two, "a"));
        await sim.AdvanceAsync(Second);

        var blocker = Assert.Single((await inspector.GetContentionAsync()).Value.Blockers);

        Assert.Equal((true, 2, one.ToHexString()), (blocker.IsInCycle, blocker.Waiting, blocker.Holder!.TraceId));

        Task Acquire(ActivityTraceId trace, string name)
        {
            using var activity = new Activity("work").SetParentId(trace, ActivitySpanId.CreateRandom()).Start();
            return locks.Get(name).AcquireAsync();
        }
    });

    [Fact(DisplayName = "Waits, holds, losses and changes of leader should be counted and timed, and the counts should age out")]
    public void Activity_should_be_counted() => Run(async (sim, locks, inspector) =>
    {
        var (held, begun) = (await locks.Get("orders/1").AcquireAsync(), sim.Time.GetUtcNow());
        var waiter = locks.Get("orders/1").AcquireAsync();
        await sim.AdvanceAsync(5 * Second);
        await locks.ForceReleaseAsync("orders/1", held.Token, "ada");
        await waiter;
        await sim.AdvanceAsync(Second); // a follower times an event when it hears that it is chosen
        sim.CrashLeader();
        await sim.AdvanceAsync(10 * Second);

        var (activity, events) = ((await inspector.GetActivityAsync()).Value, await locks.ListEventsAsync(name: "orders/1"));

        var orders = Assert.Single(activity.Prefixes, p => p.Prefix == "orders/");
        Assert.Equal((2, 1, 1), (orders.Acquires, orders.Waits, orders.Losses));
        Assert.All([orders.Waited, orders.Held], time => Assert.InRange(time, 4 * Second, 6 * Second));
        Assert.Equal([(IncidentKind.LeaderChange, ""), (IncidentKind.Loss, "ada")], activity.Incidents.Select(i => (i.Kind, i.Text)));
        Assert.InRange(events.Times[events.Events[^1].Position] - begun, 4 * Second, 6 * Second);
        await sim.AdvanceAsync(TimeSpan.FromMinutes(5));
        Assert.Empty((await inspector.GetActivityAsync()).Value.Prefixes);
    });

    [Fact(DisplayName = "Without a quorum, status should say so, and still name the blocker, marked as unconfirmed")]
    public void Status_should_answer_without_a_quorum() => Run(async (sim, locks, _) =>
    {
        var commands = new ConsensusCommands(locks);
        await locks.Get("a\u001b[2J").AcquireAsync();
        var waiter = locks.Get("a\u001b[2J").AcquireAsync();
        await sim.AdvanceAsync(Second);
        Assert.Matches("3 of 3 voters.* 1 more failure", (await commands.RunAsync("status"))[0]);
        sim.LoseQuorum();
        await sim.AdvanceAsync(3 * Second);

        var lines = await commands.RunAsync("status");

        Assert.Contains("no quorum", lines[0], StringComparison.Ordinal);
        Assert.Contains("at 'a\uFFFD[2J'", lines[^2], StringComparison.Ordinal);
        Assert.StartsWith("No quorum has confirmed this", lines[^1], StringComparison.Ordinal);
        Assert.False(waiter.IsCompleted);
    });

    [Fact(DisplayName = "After a restart of all voters, no earlier event should have the time of the restart")]
    public void A_restart_should_not_make_events_young() => Run(async (sim, locks, _) =>
    {
        await locks.Get("old").AcquireAsync();
        await sim.AdvanceAsync(Second / 10);
        sim.CrashLeader();
        sim.LoseQuorum();
        var crashed = sim.Time.GetUtcNow();
        await sim.AdvanceAsync(3 * Second);
        sim.Heal();
        await sim.AdvanceAsync(3 * Second);

        var page = await locks.ListEventsAsync(name: "old");

        Assert.Equal(LockEventKind.Granted, page.Events[0].Kind);
        Assert.True(page.Times.GetValueOrDefault(page.Events[0].Position) < crashed + Second);
    });

    [Fact]
    public void A_reading_during_a_failover_should_not_show_the_dead_leader_as_up() => Run(async (sim, locks, inspector) =>
    {
        var (dead, reads) = ((await locks.GetStatusAsync()).Leader, 0);

        var reading = await inspector.ReadAsync(async source =>
        {
            if (reads++ == 0)
                sim.CrashLeader();
            return await ConsensusInspector.SummarizeAsync(source);
        }, CancellationToken.None);

        Assert.True(reading.IsConfirmed);
        Assert.NotEqual(dead, reading.AnsweredBy);
        Assert.NotEqual("up", HealthWords.Of(reading.Value.Status.Members.Single(m => m.Id == dead)));
    });

    [Fact]
    public void The_list_of_locks_and_a_deadlock_should_name_labels() => Run(async (sim, locks, inspector) =>
    {
        var export = new LockOptions { Owner = new LockOwner(), Label = "export" };
        var import = new LockOptions { Owner = new LockOwner(), Label = "import" };
        await locks.Get("a", export).AcquireAsync();
        await locks.Get("b", import).AcquireAsync();
        _ = locks.Get("b", export).AcquireAsync();
        await sim.AdvanceAsync(Second);
        await Assert.ThrowsAnyAsync<Exception>(() => locks.Get("a", import).AcquireAsync());

        var deadlock = (await inspector.GetActivityAsync()).Value.Incidents.Single(i => i.Kind == IncidentKind.Deadlock);

        Assert.Matches("import on .+ waits for 'a', which needs export on ", Words.Of(deadlock));
        Assert.Equal(["export", "import"], (await locks.ListAsync()).Select(held => held.Label));
    });

    [Fact(DisplayName = "Every named command should run, and any other should be refused")]
    public void Every_command_should_run() => Run(async (_, locks, _) =>
    {
        var commands = new ConsensusCommands(locks);

        foreach (var name in ConsensusCommands.Names)
            Assert.NotEmpty(await commands.RunAsync(name, name == "history" ? ["first"] : []));
        Assert.Equal(ConsensusCommands.Names.Order(), ConsensusCommands.Descriptions.Keys.Order());
        await Assert.ThrowsAsync<ArgumentException>(() => commands.RunAsync("release", ["first"]));
    });

    private static void Run(Func<ConsensusSimulation, IReplicatedLocks, ConsensusInspector, Task> test) =>
        ConsensusSimulation.Run(async sim =>
    {
        var locks = sim.Process("a").Locks;
        await (await locks.Get("first").AcquireAsync()).ReleaseAsync();
        await sim.AdvanceAsync(5 * Second);
        await test(sim, locks, new ConsensusInspector(locks));
    });
}

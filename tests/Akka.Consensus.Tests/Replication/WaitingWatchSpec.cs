using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Replication;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.TestKit;
using Xunit;

namespace Akka.Consensus.Tests.Replication;

/// <summary>Watches and observers that wait at a member, with the real clients and cores in virtual time.</summary>
public sealed class WaitingWatchSpec
{
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(20);

    [Fact]
    public void A_change_should_arrive_without_a_poll() => ConsensusSimulation.Run(Options(), async sim =>
    {
        var (seen, leaders, writer) = (await WatchAsync(sim), await ObserveAsync(sim), sim.Process("writer"));
        var late = 0;
        for (var i = 0; i < 20; i++)
        {
            // The watched write may be chosen while the watch is being checked for the other one.
            var other = PutAsync(writer, "other");
            await sim.AdvanceAsync(TimeSpan.FromMicroseconds(100 * i));
            var version = await PutAsync(writer, "k");
            await sim.AdvanceAsync(Soon / 4);
            late += seen[^1] == version ? 0 : 1;
            await sim.UntilAsync("the write is seen", () => seen[^1] == version, 4 * Soon);
            await other;
            await using var leadership = await writer.Locks.GetElection("e").CampaignAsync($"{i}");
            await sim.UntilAsync("the leader is seen", () => leaders[^1] == $"{i}", Soon);
        }

        // The simulator makes a few of a map's jobs slow.
        Assert.InRange(late, 0, 3);
    });

    [Fact]
    public void An_idle_watch_should_ask_once_in_five_seconds_beside_busy_keys() => ConsensusSimulation.Run(Options(), async sim =>
    {
        var (seen, leaders, writer) = (await WatchAsync(sim), await ObserveAsync(sim), sim.Process("writer"));
        await sim.AdvanceAsync(Soon);
        var (queries, end) = (new QueryCounter(), sim.Time.GetUtcNow().AddSeconds(12));
        sim.Voters.Group.Observers.Add(queries);

        // More than the history holds, within one wait.
        for (var i = 0; i < 300; i++)
            await writer.Map("m").PutAsync("other", new byte[16 * 1024]);
        while (sim.Time.GetUtcNow() < end)
        {
            await using var held = await writer.Locks.Get("other").AcquireAsync();
            await PutAsync(writer, "other");
            await sim.AdvanceAsync(10 * Soon);
        }

        Assert.Equal((2 + 2, 1, 1), (queries.Count, seen.Count, leaders.Count));
    });

    [Fact]
    public void A_query_that_cannot_be_held_should_be_repeated() => ConsensusSimulation.Run(Options("max-watches = 1"), async sim =>
    {
        await ObserveAsync(sim);
        await sim.AdvanceAsync(Soon);
        List<long>[] watches = [await WatchAsync(sim), await WatchAsync(sim), await WatchAsync(sim)];
        var queries = new QueryCounter();
        sim.Voters.Group.Observers.Add(queries);
        await sim.AdvanceAsync(TimeSpan.FromSeconds(1));
        Assert.InRange(queries.Count, 8, 12);

        var version = await PutAsync(sim.Process("writer"), "k");

        await sim.UntilAsync("all see the write", () => watches.All(seen => seen[^1] == version), 10 * Soon);
    });

    [Theory]
    [InlineData(true, 2)]
    [InlineData(false, 1)]
    public void A_watch_should_leave_a_failed_leader(bool crashes, int seconds) => ConsensusSimulation.Run(Options(), async sim =>
    {
        var (seen, leader) = (await WatchAsync(sim), sim.Voters.Leader!);
        await sim.AdvanceAsync(Soon);
        if (crashes)
            sim.CrashLeader();
        foreach (var other in sim.Voters.Nodes.Where(node => node != leader))
        {
            leader.World.Conditions.Cut(leader.Number, other.Number, Node.Forever);
            leader.World.Conditions.Cut(other.Number, leader.Number, Node.Forever);
        }

        var version = await PutAsync(sim.Process("writer"), "k");

        await sim.UntilAsync("the write is seen", () => seen[^1] == version, TimeSpan.FromSeconds(seconds));
    });

    [Fact]
    public void A_watch_should_report_each_change_once_under_faults() => ConsensusSimulation.Explore(Options(), async sim =>
    {
        var (seen, written) = (0L, 0L);
        sim.Process("watcher").Run(async process =>
        {
            await foreach (var change in process.Map("m").WatchAsync("k", seen, cancellationToken: process.Stopping))
                Assert.Equal((MapChangeKind.Changed, ++seen), (change.Kind, change.Version));
        });
        sim.Process("writer").Run(async process =>
        {
            while (written < 30)
            {
                await Task.Delay(25 * Soon, process.Time, process.Stopping);
                await Record.ExceptionAsync(async () => written = await PutAsync(process, "k"));
            }
        });

        await sim.RunWithFaultsAsync(TimeSpan.FromSeconds(15));

        await sim.HealAndAwaitAsync("all writes are seen", () => written >= 30 && seen >= written);
    });

    [Theory]
    [InlineData(5, 1)]
    [InlineData(6, 6)]
    public void Forgotten_events_should_be_a_gap_only_if_they_were_not_checked(int forgotten, int reported)
    {
        var (held, effects) = (new HeldQueries(new()), new Effects());
        var query = held.Admit(Soon, new EventQuery(new ClientId("c"), 1, At(1), "e", IsLinearizable: true) { MayWait = true }, effects)!;
        held.Answer(query, new EventQueryAnswer(1, At(0), At(5), [], IsComplete: true), effects);

        var next = Assert.Single(held.TakeDue(Soon, new LogIndex(9), _ => new LogIndex(9)));
        held.Answer(next, new EventQueryAnswer(1, At(forgotten), At(9), [], IsComplete: true), effects);
        held.Release(effects);

        Assert.Equal(At(reported), Assert.IsType<EventQueryAnswer>(effects.Items[^1].Message).Since);
    }

    [Fact]
    public void An_entry_that_is_applied_during_a_check_should_cause_another_check()
    {
        var (held, effects, applied) = (new HeldQueries(new()), new Effects(), new LogIndex(6));
        var query = held.Admit(Soon, new EventQuery(new ClientId("c"), 1, At(1), "e", IsLinearizable: true) { MayWait = true }, effects)!;
        Assert.Empty(held.TakeDue(Soon, applied, _ => applied));

        held.Answer(query, new EventQueryAnswer(1, At(0), At(5), [], IsComplete: true) { Applied = new LogIndex(5) }, effects);

        Assert.True(held.IsBehind(applied));
        Assert.Single(held.TakeDue(Soon, applied, _ => applied));
    }

    [Fact]
    public void A_node_should_hold_only_the_latest_query_of_a_feed()
    {
        var (held, effects) = (new HeldQueries(new()), new Effects());
        var query = new EventQuery(new ClientId("c"), 2, At(1), "e", IsLinearizable: true) { MayWait = true, Feed = 7 };
        held.Answer(held.Admit(Soon, query, effects)!, new EventQueryAnswer(2, At(0), At(5), [], IsComplete: true), effects);
        effects.Clear();

        foreach (var other in (Query[])[query, query with { Id = 1 }, query with { Id = 3, Feed = 8 }])
            held.Supersede(other, effects);
        Assert.False(held.Admit(Soon, query with { Id = 1 }, effects)!.MayWait);
        Assert.Empty(effects.Items);

        held.Supersede(query with { Id = 3 }, effects);
        Assert.Equal(At(5), Assert.IsType<EventQueryAnswer>(Assert.Single(effects.Items).Message).UpTo);
    }

    private static EventPosition At(int index) => EventPosition.After(new LogIndex(index));

    private static SimulationOptions Options(string setting = "") =>
        new() { Hocon = $"akka.consensus {{\n maps.m.strategy = paxos\n {setting}\n }}", Seeds = 5 };

    private static Task<long> PutAsync(SimulatedProcess writer, string key) => writer.Map("m").PutAsync(key, new byte[1]);

    private static Task<List<long>> WatchAsync(ConsensusSimulation sim) =>
        FollowAsync(sim, process => process.Map("m").WatchAsync("k"), change => change.Version);

    private static Task<List<string?>> ObserveAsync(ConsensusSimulation sim) =>
        FollowAsync(sim, process => process.Locks.GetElection("e").ObserveAsync(), change => change.Leader?.Value);

    private static async Task<List<T>> FollowAsync<TChange, T>(ConsensusSimulation sim,
        Func<SimulatedProcess, IAsyncEnumerable<TChange>> follow, Func<TChange, T> select)
    {
        List<T> seen = [];
        sim.Process("watcher").Run(async process =>
        {
            await foreach (var item in follow(process))
                seen.Add(select(item));
        });
        await sim.UntilAsync("it has started", () => seen.Count > 0);
        return seen;
    }

    private sealed class QueryCounter : Observer
    {
        public int Count { get; private set; }

        public override void Received(RoleHost to, RoleAddress from, IMessage message) =>
            Count += message is Query { IsForwarded: false } ? 1 : 0;
    }
}

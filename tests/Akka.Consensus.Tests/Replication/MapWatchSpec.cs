using Akka.Consensus.Replication;
using Akka.Consensus.TestKit;
using Manual;
using Xunit;

namespace Akka.Consensus.Tests.Replication;

/// <summary>Watches of a Paxos map, in virtual time.</summary>
public sealed class MapWatchSpec
{
    private static readonly SimulationOptions Options = new() { Hocon = "akka.consensus.maps.m.strategy = paxos", Seeds = 10 };

    [Fact]
    public void A_watch_of_a_new_map_should_report_its_first_writes() => ConsensusSimulation.Explore(Options, async sim =>
    {
        var changes = new List<(MapChangeKind, long)>();
        sim.Process("watcher").Run(async process =>
        {
            await foreach (var change in process.Map("m").WatchPrefixAsync("", after: 0))
                changes.Add((change.Kind, change.Version));
        });

        var map = new TypedMap<int>(sim.Process("writer").Map("m"));
        foreach (var key in (string[])["a", "b", "c"])
            await map.PutAsync(key, 1);
        await sim.AdvanceAsync(TimeSpan.FromSeconds(5));

        Assert.Equal([(MapChangeKind.Changed, 1), (MapChangeKind.Changed, 2), (MapChangeKind.Changed, 3)], changes);
    });

    [Fact]
    public void A_mirror_should_never_set_a_key_back() => ConsensusSimulation.Run(Options, async sim =>
    {
        var (map, seen) = (new TypedMap<string>(sim.Process("writer").Map("m")), new List<int>());
        for (var i = 0; i < 20; i++)
            await map.PutAsync($"billing/{i}", new string('x', 16_000));
        sim.Process("watcher").Run(process =>
            Samples.FollowAsync(process.Map("m"), all => seen.Add(all.GetValueOrDefault("billing/z", "").Length), process.Stopping));

        for (var i = 1; i <= 50; i++)
            await map.PutAsync("billing/z", new string('x', i));

        await sim.UntilAsync("the last value arrives", () => seen is [.., 50]);
        Assert.Equal(seen.Order(), seen);
    });

    [Fact]
    public void The_loop_of_the_manual_should_survive_an_outage_during_its_list() => ConsensusSimulation.Run(Options, async sim =>
    {
        // Each value fills a page, so the list takes many requests.
        const int Keys = 20;
        var map = new TypedMap<string>(sim.Process("writer").Map("m"));
        for (var i = 0; i < Keys; i++)
            await map.PutAsync($"billing/{i}", new string('x', 16_000));
        var (watcher, routed) = (sim.Process("watcher"), 0);
        await watcher.Map("m").ListAsync(count: 1);
        watcher.Run(process => Samples.FollowAsync(process.Map("m"), all => routed = all.Count, process.Stopping));
        for (var i = 0; i < Keys / 4; i++)
            await watcher.Map("m").ListAsync(count: 1);

        sim.LoseQuorum();
        await sim.AdvanceAsync(TimeSpan.FromMinutes(1));
        Assert.Equal(0, routed);

        await sim.HealAndAwaitAsync("all addresses are routed", () => routed == Keys);
    });
}

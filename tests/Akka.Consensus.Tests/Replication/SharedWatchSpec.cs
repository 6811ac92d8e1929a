using Akka.Consensus.Core;
using Akka.Consensus.Locks;
using Akka.Consensus.Replication;
using Akka.Consensus.Simulation.Kit;
using Akka.Consensus.TestKit;
using Xunit;
using Report = Akka.Consensus.Replication.MapChange<System.ReadOnlyMemory<byte>>;

namespace Akka.Consensus.Tests.Replication;

/// <summary>The watches and observers of a process share their queries. With the real clients and cores, in virtual time.</summary>
public sealed class SharedWatchSpec
{
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(50);
    private static readonly byte[] Large = new byte[16 * 1024];

    [Fact]
    public void Many_quiet_watches_should_cost_one_query_beside_busy_names() => ConsensusSimulation.Run(Options(), async sim =>
    {
        const int Count = 1500;
        var (watcher, writer, reports) = (sim.Process("watcher"), sim.Process("writer"), 0);
        watcher.Run(process => Task.WhenAll(Enumerable.Range(0, Count).SelectMany(i => (Task[])
        [
            CountAsync(i % 2 == 0 ? process.Map("m").WatchAsync($"k/{i}") : process.Map("m").WatchPrefixAsync($"k/{i}/")),
            CountAsync(process.Locks.GetElection($"e{i}").ObserveAsync()),
        ])));
        await sim.UntilAsync("all have started", () => reports == 2 * Count);

        // After its first report, each observer still reads the events up to the shared query's position.
        await sim.AdvanceAsync(4 * Soon);
        var (traffic, end) = (Traffic.Of(sim), sim.Time.GetUtcNow().AddSeconds(9));

        while (sim.Time.GetUtcNow() < end)
        {
            await using var held = await writer.Locks.GetElection("e-other").CampaignAsync("");
            await writer.Map("m").PutAsync("k/1", default);
            await sim.AdvanceAsync(4 * Soon);
        }

        Assert.Equal((2, 2 * Count), (traffic.Queries, reports));
        await writer.Map("m").PutAsync("k/1400", default);
        await writer.Map("m").PutAsync("k/1401/a", default);
        await using var leadership = await writer.Locks.GetElection("e1400").CampaignAsync("");
        await sim.UntilAsync("each change is reported", () => reports == 2 * Count + 3, 4 * Soon);

        async Task CountAsync<T>(IAsyncEnumerable<T> all)
        {
            await foreach (var _ in all)
                reports++;
        }
    });

    [Fact]
    public void Watches_should_take_no_slot_of_a_read() => ConsensusSimulation.Run(Options("client.max-queries = 1"), async sim =>
    {
        const int Count = 200;
        var (process, reports) = (sim.Process("watcher"), 0);
        await process.Map("m").PutAsync("k", "1"u8.ToArray());
        var traffic = Traffic.Of(sim);

        // Each of them has to read by itself before it can share.
        process.Run(p => Task.WhenAll(Enumerable.Range(0, Count).SelectMany(i => (Task[])
        [
            CountAsync(p.Map("m").WatchAsync("k", after: 0)),
            CountAsync(new TypedMap<int>(p.Map("m")).MirrorAsync("")),
            CountAsync(p.Locks.GetElection($"e{i}").ObserveAsync()),
        ])));
        while (reports < 3 * Count)
            await process.Map("m").GetAsync("k");

        Assert.InRange(traffic.MostUnanswered, 64, 2 * (64 + 2) + 1);

        async Task CountAsync<T>(IAsyncEnumerable<T> all)
        {
            await foreach (var _ in all)
                reports++;
        }
    });

    [Fact]
    public void Watches_that_come_and_go_should_not_fill_a_node() => ConsensusSimulation.Run(Options("max-watches = 1"), async sim =>
    {
        var map = sim.Process("watcher").Map("m");
        await using var kept = await StartAsync(map.WatchAsync("kept"));
        for (var i = 0; i < 20; i++)
        {
            await using var passing = await StartAsync(map.WatchAsync($"{i}"));
            await sim.AdvanceAsync(Soon);
        }

        var traffic = Traffic.Of(sim);
        await sim.AdvanceAsync(TimeSpan.FromSeconds(2));

        Assert.Equal(0, traffic.Queries);
    });

    [Fact]
    public void A_process_should_stop_receiving_what_it_no_longer_watches() => ConsensusSimulation.Run(Options(), async sim =>
    {
        var (map, writer) = (sim.Process("watcher").Map("m"), sim.Process("writer").Map("m"));
        var kept = await StartAsync(map.WatchAsync("kept"));
        await (await StartAsync(map.WatchAsync("busy"))).DisposeAsync();
        await sim.AdvanceAsync(TimeSpan.FromSeconds(6));
        var traffic = Traffic.Of(sim);

        for (var i = 0; i < 20; i++)
            await writer.PutAsync("busy", default);
        await kept.DisposeAsync();
        await sim.AdvanceAsync(TimeSpan.FromSeconds(20));

        Assert.Equal(0, traffic.Queries);
    });

    [Fact]
    public void A_new_watch_should_not_make_a_quiet_one_miss_changes() => ConsensusSimulation.Run(Options(), async sim =>
    {
        var (map, writer) = (sim.Process("watcher").Map("m"), sim.Process("writer").Map("m"));
        await using var quiet = await StartAsync(map.WatchAsync("quiet"));

        // More than the history holds, within one wait.
        for (var i = 0; i < 300; i++)
            await writer.PutAsync("other", Large);
        await using var added = await StartAsync(map.WatchAsync("added"));
        var version = await writer.PutAsync("quiet", default);

        await quiet.MoveNextAsync();
        Assert.Equal((version - 1, MapChangeKind.Changed, version), (added.Current.Version, quiet.Current.Kind, quiet.Current.Version));
    });

    [Theory]
    [InlineData(100, false)]
    [InlineData(300, true)]
    public void A_slow_watch_should_delay_none_and_keep_little(int writes, bool misses) => ConsensusSimulation.Run(Options(), async sim =>
    {
        var (map, writer) = (sim.Process("watcher").Map("m"), sim.Process("writer").Map("m"));
        await using var slow = await StartAsync(map.WatchAsync("k"));
        await using var fast = await StartAsync(map.WatchAsync("k"));
        for (var i = 0; i < writes; i++)
        {
            var version = await writer.PutAsync("k", Large);
            await fast.MoveNextAsync();
            Assert.Equal((MapChangeKind.Changed, version), (fast.Current.Kind, fast.Current.Version));
        }

        var reports = new List<Report>();
        while (slow.Current.Version < writes && await slow.MoveNextAsync())
            reports.Add(slow.Current);

        // The process has kept eight changes. The others come from the map's history, if that still has them.
        var changes = reports.Where(report => report.Kind == MapChangeKind.Changed).Select(report => (int)report.Version);
        Assert.Equal(Enumerable.Range(1, misses ? 8 : writes), changes);
        Assert.Equal(misses ? MapChangeKind.Missed : MapChangeKind.Changed, reports[^1].Kind);
    });

    [Fact]
    public void A_busy_watch_should_not_make_a_quiet_one_miss_changes() => ConsensusSimulation.Run(Options(), async sim =>
    {
        var (watcher, writer) = (sim.Process("watcher"), sim.Process("writer").Map("m"));
        var (written, reports) = (new List<(MapChangeKind, long)>(), new List<(MapChangeKind, long)>());
        await using var quiet = await StartAsync(watcher.Map("m").WatchAsync("quiet"));
        watcher.Run(async process =>
        {
            await foreach (var change in process.Map("m").WatchAsync("busy"))
                Assert.Empty(change.Removed);
        });

        // A page has room for one of these values, so the writes outrun the reads by more than the history holds.
        for (var i = 0; i < 30; i++)
        {
            var busy = Task.WhenAll(Enumerable.Range(0, 24).Select(_ => writer.PutAsync("busy", Large)));
            written.Add((MapChangeKind.Changed, await writer.PutAsync("quiet", default)));
            await busy;
        }

        while (quiet.Current.Version < written[^1].Item2 && await quiet.MoveNextAsync())
            reports.Add((quiet.Current.Kind, quiet.Current.Version));
        Assert.Equal(written, reports);
    });

    [Fact]
    public void Watches_of_one_busy_key_should_keep_sharing_their_query() => ConsensusSimulation.Run(Options(), async sim =>
    {
        const int Watches = 10, Writes = 24;
        var (watcher, writer, reports) = (sim.Process("watcher"), sim.Process("writer").Map("m"), 0);
        watcher.Run(process => Task.WhenAll(Enumerable.Range(0, Watches).Select(async _ =>
        {
            await foreach (var change in process.Map("m").WatchAsync("busy"))
                reports++;
        })));
        await sim.UntilAsync("all have started", () => reports == Watches);
        var traffic = Traffic.Of(sim);

        await Task.WhenAll(Enumerable.Range(0, Writes).Select(_ => writer.PutAsync("busy", Large)));
        await sim.UntilAsync("all is reported", () => reports == Watches * (1 + Writes));

        Assert.InRange(traffic.Queries, 1, 2 * Writes);
    });

    [Theory]
    [InlineData(0)]
    [InlineData(100)]
    public void Watches_that_fall_behind_should_share_what_they_read(int stagger) => ConsensusSimulation.Run(Options(), async sim =>
    {
        const int Watches = 20, Writes = 40;
        var (map, writer) = (sim.Process("watcher").Map("m"), sim.Process("writer").Map("m"));
        var watches = await Task.WhenAll(Enumerable.Range(0, Watches).Select(_ => StartAsync(map.WatchAsync("busy"))));
        var traffic = Traffic.Of(sim);
        await Task.WhenAll(Enumerable.Range(0, Writes).Select(_ => writer.PutAsync("busy", Large)));
        await sim.AdvanceAsync(TimeSpan.FromSeconds(1));

        await Task.WhenAll(watches.Select(async (watch, number) =>
        {
            await sim.AdvanceAsync(TimeSpan.FromMilliseconds(number * stagger));
            for (var version = 1; version <= Writes && await watch.MoveNextAsync(); version++)
                Assert.Equal((MapChangeKind.Changed, version), (watch.Current.Kind, watch.Current.Version));
        }));

        Assert.InRange(traffic.Queries, Writes, 2 * Writes + 2 * Watches);
    });

    [Fact]
    public void A_causal_watch_should_start_with_its_token() => ConsensusSimulation.Run(Options(), async sim =>
    {
        var (map, writer) = (sim.Process("watcher").Map("m"), sim.Process("writer").Map("m"));
        await using var first = await StartAsync(map.WatchAsync("a", consistency: Consistency.Sequential));
        var (version, traffic) = (await writer.PutAsync("b", default), Traffic.Of(sim));

        await using var second = await StartAsync(map.WatchAsync("b", consistency: Consistency.Causal(writer.Seen)));

        Assert.Equal((version, writer.Seen.Index), (second.Current.Version, traffic.First!.AtLeast));
    });

    [Fact]
    public void Watches_that_come_go_and_stall_should_report_each_change_once_under_faults() =>
        ConsensusSimulation.Explore(Options(), async sim =>
        {
            // Each write has one of the keys and the key "all", so its version says which watches must report it.
            const int Keys = 3, Writes = 90;
            Consistency[] levels = [Consistency.Linearizable, Consistency.Sequential, Consistency.Eventual];
            var (seen, written) = (new long[Keys * levels.Length], 0L);
            sim.Process("watcher").Run(process => Task.WhenAll(seen.Select((_, number) => FollowAsync(process, number))));
            sim.Process("writer").Run(async process =>
            {
                while (written < Writes)
                {
                    await Task.Delay(3 * Soon, process.Time, process.Stopping);
                    await Record.ExceptionAsync(async () => written = (await process.Map("m").TransactAsync([new("all", written)],
                        [new("all", default), new($"k/{written % Keys}", Large)])).Version);
                }
            });

            await sim.RunWithFaultsAsync(TimeSpan.FromSeconds(15));

            await sim.HealAndAwaitAsync("all writes are seen", () => seen.All(version => version > Writes - Keys));

            async Task FollowAsync(SimulatedProcess process, int number)
            {
                var (key, level) = (number % Keys, levels[number / Keys]);
                while (true)
                {
                    await foreach (var change in process.Map("m").WatchAsync($"k/{key}", seen[number], level, process.Stopping))
                    {
                        var next = seen[number] == 0 ? key + 1 : seen[number] + Keys;
                        Assert.Equal((MapChangeKind.Changed, next), (change.Kind, change.Version));
                        seen[number] = change.Version;
                        if (sim.Random.Next(12) == 0)
                            await Task.Delay(TimeSpan.FromSeconds(sim.Random.Next(7)), process.Time, process.Stopping);
                        if (sim.Random.Next(8) == 0)
                            break;
                    }
                }
            }
        });

    [Fact]
    public void Observers_should_each_get_the_changes_of_their_election() => ConsensusSimulation.Run(Options(), async sim =>
    {
        var (locks, candidate) = (sim.Process("watcher").Locks, sim.Process("candidate").Locks);
        await using var slow = await StartAsync(locks.GetElection("a").ObserveAsync());
        await using var other = await StartAsync(locks.GetElection("b").ObserveAsync());
        var values = Enumerable.Range(0, 200).Select(i => $"{i}".PadRight(1000)).ToList();

        foreach (var value in values)
            await (await candidate.GetElection("a").CampaignAsync(value)).DisposeAsync();
        sim.CrashLeader();
        await using var leadership = await candidate.GetElection("b").CampaignAsync("b");

        await other.MoveNextAsync();
        Assert.Equal((LeaderChangeKind.Elected, "b"), (other.Current.Kind, other.Current.Leader?.Value));
        foreach (var expected in values.SelectMany(value => (string?[])[value, null]))
        {
            await slow.MoveNextAsync();
            Assert.Equal((expected is null ? LeaderChangeKind.Resigned : LeaderChangeKind.Elected, expected),
                (slow.Current.Kind, slow.Current.Leader?.Value));
        }
    });

    private static SimulationOptions Options(string setting = "") =>
        new() { Hocon = $"akka.consensus {{\n maps.m.strategy = paxos\n {setting}\n }}", Seeds = 10 };

    private static async Task<IAsyncEnumerator<T>> StartAsync<T>(IAsyncEnumerable<T> watch)
    {
        var reports = watch.GetAsyncEnumerator();
        Assert.True(await reports.MoveNextAsync());
        return reports;
    }

    /// <summary>The queries that clients send.</summary>
    private sealed class Traffic : Observer
    {
        private readonly HashSet<long> _unanswered = [];

        public int Queries { get; private set; }

        public Query? First { get; private set; }

        /// <summary>Has a meaning only with one client.</summary>
        public int MostUnanswered { get; private set; }

        public static Traffic Of(ConsensusSimulation sim)
        {
            var traffic = new Traffic();
            sim.Voters.Group.Observers.Add(traffic);
            return traffic;
        }

        public override void Received(RoleHost to, RoleAddress from, IMessage message)
        {
            if (message is not Query { IsForwarded: false } query)
                return;
            (Queries, First) = (Queries + 1, First ?? query);
            _unanswered.Add(query.Id);
            MostUnanswered = Math.Max(MostUnanswered, _unanswered.Count);
        }

        public override void Sent(RoleHost from, RoleAddress to, IMessage message)
        {
            if (message is IQueryAnswer answer)
                _unanswered.Remove(answer.Id);
        }
    }
}

using System.Reflection;
using Akka.Consensus.Replication;
using Akka.Consensus.Replication.Paxos;
using Akka.Consensus.TestKit;
using Xunit;

namespace Akka.Consensus.Tests.Replication;

/// <summary>Each report of a mirror is a state that existed, and a slow consumer gets the latest one. In virtual time.</summary>
public sealed class MirrorSpec
{
    private static readonly SimulationOptions Options = new() { Hocon = "akka.consensus.maps.m.strategy = paxos", Seeds = 5 };

    // It fills a page.
    private static readonly string Large = new('x', 16_000);

    [Fact]
    public void A_slow_consumer_should_get_the_latest_state() => ConsensusSimulation.Run(Options, async sim =>
    {
        var (writer, mirrored) = (new TypedMap<int>(sim.Process("writer").Map("m")), new TypedMap<int>(sim.Process("mirror").Map("m")));
        await using var mirror = mirrored.MirrorAsync("").GetAsyncEnumerator();
        await mirror.MoveNextAsync();
        var first = mirror.Current;

        await Task.WhenAll(Enumerable.Range(1, 100).Select(i => writer.PutAsync($"{i}", i)));
        await sim.AdvanceAsync(TimeSpan.FromSeconds(1));
        await mirror.MoveNextAsync();

        Assert.Equal((0, 100), (first.Count, mirror.Current.Count));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_large_mirror_should_start_with_whole_transactions(bool isDecorated) => ConsensusSimulation.Explore(Options, async sim =>
    {
        await FillAndKeepMovingAsync(sim, pages: 6, pause: TimeSpan.Zero);
        var map = sim.Process("mirror").Map("m");

        for (var i = 0; i < 8; i++)
        {
            await using var mirror = new TypedMap<string>(isDecorated ? Decorator.Of(map) : map).MirrorAsync("k/").GetAsyncEnumerator();
            for (var reports = 0; reports < 3 && await mirror.MoveNextAsync(); reports++)
                AssertWhole(mirror.Current, pages: 6);
        }
    });

    [Fact]
    public void A_list_for_the_CLI_should_have_whole_transactions() => ConsensusSimulation.Run(Options, async sim =>
    {
        await FillAndKeepMovingAsync(sim, pages: 6, pause: TimeSpan.Zero);

        for (var i = 0; i < 20; i++)
        {
            var all = await ((PaxosMap)sim.Process("cli").Map("m")).ListWholeAsync("k/", default);
            Assert.Equal(all.Version, Assert.Single(all.Entries, entry => entry.Key is "k/a" or "k/z").Version);
        }
    });

    [Theory]
    [InlineData(false, 400)]
    [InlineData(true, 6)]
    public void A_large_mirror_should_start_while_other_keys_change(bool isDecorated, int pages) =>
        ConsensusSimulation.Run(Options, async sim =>
        {
            var (writer, map) = (new TypedMap<string>(sim.Process("writer").Map("m")), sim.Process("mirror").Map("m"));
            for (var i = 0; i < pages; i++)
                await writer.PutAsync($"k/{i}", Large);

            // During the longer list, this is more than the history holds.
            sim.Process("writer").Run(async _ =>
            {
                while (true)
                    await Task.WhenAll(Enumerable.Range(0, 2).Select(_ => writer.PutAsync("other", Large)));
            });
            await using var mirror = new TypedMap<string>(isDecorated ? Decorator.Of(map) : map).MirrorAsync("k/").GetAsyncEnumerator();
            await mirror.MoveNextAsync();
            Assert.Equal(pages, mirror.Current.Count);
            await writer.RemoveAsync("k/0");
            await mirror.MoveNextAsync();

            Assert.Equal(pages - 1, mirror.Current.Count);
        });

    [Fact]
    public void A_mirror_that_has_missed_changes_should_continue_with_whole_transactions() => ConsensusSimulation.Run(Options, async sim =>
    {
        var (process, reports) = (sim.Process("mirror"), 0);
        var writer = await FillAndKeepMovingAsync(sim, pages: 6, pause: TimeSpan.Zero);
        process.Run(async p =>
        {
            await foreach (var all in new TypedMap<string>(p.Map("m")).MirrorAsync("k/"))
            {
                AssertWhole(all, pages: 6);
                reports++;
            }
        });

        for (var round = 0; round < 4; round++)
        {
            var before = reports;
            await sim.UntilAsync("it reports", () => reports > before + 3);
            process.Pause();
            await Task.WhenAll(Enumerable.Range(0, 270).Select(_ => writer.PutAsync("other", Large)));
            process.Resume();
        }
    });

    [Fact]
    public void A_mirror_should_report_whole_transactions_under_faults() => ConsensusSimulation.Explore(Options, async sim =>
    {
        var reports = 0;
        await FillAndKeepMovingAsync(sim, pages: 4, pause: TimeSpan.FromMilliseconds(30));
        sim.Process("mirror").Run(async process =>
        {
            while (true)
            {
                await foreach (var all in new TypedMap<string>(process.Map("m")).MirrorAsync("k/", process.Stopping))
                {
                    AssertWhole(all, pages: 4);
                    if (++reports % 8 == 0)
                        break;
                }
            }
        });

        await sim.RunWithFaultsAsync(TimeSpan.FromSeconds(15));

        var before = reports;
        await sim.HealAndAwaitAsync("it reports again", () => reports > before + 8);
    });

    [Fact]
    public void A_cancelled_mirror_should_throw_and_report_no_more() => ConsensusSimulation.Run(Options, async sim =>
    {
        using var stop = new CancellationTokenSource();
        var map = new TypedMap<int>(sim.Process("mirror").Map("m"));
        await using var mirror = map.MirrorAsync("").GetAsyncEnumerator(stop.Token);
        await mirror.MoveNextAsync();
        await map.PutAsync("a", 1);
        await sim.AdvanceAsync(TimeSpan.FromSeconds(1));

        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await mirror.MoveNextAsync());
    });

    private static void AssertWhole(IReadOnlyDictionary<string, string> all, int pages)
    {
        Assert.NotEqual(all.ContainsKey("k/a"), all.ContainsKey("k/z"));
        Assert.Equal(pages + 1, all.Count);
    }

    /// <summary>Transactions move a value between the first page and the last.</summary>
    private static async Task<TypedMap<string>> FillAndKeepMovingAsync(ConsensusSimulation sim, int pages, TimeSpan pause)
    {
        var writer = new TypedMap<string>(sim.Process("writer").Map("m"));
        await writer.PutAsync("k/a", "");
        for (var i = 0; i < pages; i++)
            await writer.PutAsync($"k/m{i}", Large);
        sim.Process("writer").Run(async process =>
        {
            var map = new TypedMap<string>(process.Map("m"));
            for (var (from, to) = ("k/a", "k/z"); ; (from, to) = (to, from))
            {
                await Record.ExceptionAsync(() => map.TransactWithRemovalsAsync([], [(to, "")], [from]));
                await Task.Delay(pause, process.Time, process.Stopping);
            }
        });
        return writer;
    }

    /// <summary>Another implementation of a map, which passes each call on.</summary>
    [System.Diagnostics.CodeAnalysis.SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives from it.")]
    private class Decorator : DispatchProxy
    {
        private IReplicatedMap? _inner;

        public static IReplicatedMap Of(IReplicatedMap inner)
        {
            var map = Create<IReplicatedMap, Decorator>();
            ((Decorator)map)._inner = inner;
            return map;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => targetMethod!.Invoke(_inner, args);
    }
}

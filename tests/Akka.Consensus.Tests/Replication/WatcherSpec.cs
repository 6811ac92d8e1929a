using System.Collections.Concurrent;
using Akka.Consensus.Feeds;
using Akka.Consensus.Locks;
using Akka.Consensus.Maps;
using Akka.Consensus.Replication;
using Akka.Consensus.Replication.Paxos;
using Xunit;
using static Akka.Consensus.Tests.Replication.MapMachine;

namespace Akka.Consensus.Tests.Replication;

/// <summary>A watch, with voters that forget, lag, fail, or are restored from a backup.</summary>
/// <remarks>These voters ignore filters and feeds. They answer a query that may wait only when the test lets them.</remarks>
public sealed class WatcherSpec : IDisposable
{
    private readonly ConcurrentQueue<Func<MapAnswer>> _next = [];
    private readonly SemaphoreSlim _answers = new(0);
    private readonly SemaphoreSlim _held = new(0);
    private readonly Watcher _watcher;
    private MapMachine _map = new();
    private int _epoch;

    public WatcherSpec() =>
        _watcher = new(AskAsync, new FeedClient(ClientRuntime.Real, TimeSpan.FromMilliseconds(1), () => _epoch, () => 1));

    public void Dispose()
    {
        _answers.Dispose();
        _held.Dispose();
    }

    [Fact(DisplayName = "A watcher that is too far behind should be told so, and then get every later change")]
    public async Task A_watcher_that_is_behind_should_be_told()
    {
        _map.Limit = 16 * 50;
        await using var watch = Watch(after: null);
        Assert.Equal((MapChangeKind.Started, 0), await NextAsync(watch));

        for (var i = 0; i < 3; i++)
            _map.Write(Put("a", "1"));
        _answers.Release();
        Assert.Equal((MapChangeKind.Missed, 3), await NextAsync(watch));
        _map.Write(Remove("a"), Put("b", "2"));
        _answers.Release();

        Assert.Equal((MapChangeKind.Changed, 4), await NextAsync(watch));
        Assert.Equal(("a", "b"), (Assert.Single(watch.Current.Removed), Assert.Single(watch.Current.Written).Key));
    }

    [Fact(DisplayName = "A watcher should neither miss nor repeat a change when a voter lags or the cluster is unavailable")]
    public async Task A_watcher_should_outlast_lag_and_outages()
    {
        _map.Write(Put("a", "1"));
        await using var watch = Watch(after: 0, Consistency.Eventual);
        Assert.Equal((MapChangeKind.Changed, 1), await NextAsync(watch));
        _map.Write(Put("a", "2"));

        _next.Enqueue(() => throw new ConsensusUnavailableException("no quorum"));
        _next.Enqueue(() => new MapMachine().ChangesAfter(1));
        _answers.Release(3);

        Assert.Equal((MapChangeKind.Changed, 2), await NextAsync(watch));
    }

    [Fact(DisplayName = "A watcher should be told of a version that the map does not have, and of a restore from a backup")]
    public async Task A_watcher_should_be_told_of_another_map()
    {
        _map.Write(Put("a", "1"));
        await using var watch = Watch(after: 5);
        Assert.Equal((MapChangeKind.Missed, 1), await NextAsync(watch));

        (_map, _epoch) = (new MapMachine(), 1);
        _map.Write(Put("b", "1"));
        _map.Write(Put("b", "2"));

        Assert.Equal((MapChangeKind.Missed, 2), await NextAsync(watch));
    }

    [Fact]
    public async Task Each_waiting_watch_should_be_told_of_a_restore_that_reaches_the_same_version()
    {
        _map.Write(Put("a", "1"));
        await using var first = await StartAsync("a");
        await using var second = await StartAsync("b");
        Task<(MapChangeKind, long)>[] reports = [NextAsync(first), NextAsync(second)];

        _epoch = 1;
        _answers.Release();

        Assert.Equal([(MapChangeKind.Missed, 1), (MapChangeKind.Missed, 1)], await Task.WhenAll(reports));
    }

    [Fact]
    public async Task A_watch_that_begins_after_a_restore_should_not_hide_it_from_an_earlier_one()
    {
        await using var first = await StartAsync("a");
        var report = NextAsync(first);

        _epoch = 1;
        await using var second = await StartAsync("b");
        _map.Write(Put("b", "1"));
        _answers.Release();

        Assert.Equal(MapChangeKind.Missed, (await report).Item1);
        Assert.Equal((MapChangeKind.Changed, 1), await NextAsync(second));
    }

    [Fact]
    public async Task A_voter_that_ignores_the_filter_should_not_make_a_watch_report_other_keys()
    {
        await using var first = await StartAsync("a");
        await using var second = await StartAsync("b");

        foreach (var key in (string[])["ab", "b", "c", "a"])
            _map.Write(Put(key, "1"));
        _answers.Release();

        Assert.Equal(((MapChangeKind.Changed, 4), (MapChangeKind.Changed, 2)), (await NextAsync(first), await NextAsync(second)));
    }

    [Fact]
    public async Task A_watch_should_start_at_the_present_while_the_others_are_pages_behind()
    {
        await using var first = await StartAsync("a");
        for (var i = 0; i < 5; i++)
            _map.Write(Put("a", new string('x', 16_000)));

        await using var second = await StartAsync("a");

        Assert.Equal(5, second.Current.Version);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_change_that_the_held_query_and_a_later_one_both_return_should_be_reported_once(bool isHeldFurther)
    {
        await using var first = await StartAsync("a");
        _map.Write(Put("a", "1"));
        var shorter = _map.ChangesAfter(0);
        _map.Write(Put("a", "2"));
        var (partial, held) = isHeldFurther ? (shorter, _map.ChangesAfter(0)) : (_map.ChangesAfter(0), shorter);
        partial.Page.IsLast = false;

        // A new watch makes the feed read one page and then a gap, so it falls back to the held query.
        _next.Enqueue(() => partial);
        _next.Enqueue(() =>
        {
            _answers.Release();
            return new MapAnswer { Position = 2 };
        });
        _next.Enqueue(() => held);
        await using var second = await StartAsync("b");

        Assert.Equal((MapChangeKind.Changed, 1), await NextAsync(first));
        Assert.Single(first.Current.Written);
        Assert.Equal((MapChangeKind.Changed, 2), await NextAsync(first));
        Assert.Single(first.Current.Written);
    }

    [Fact]
    public async Task A_watch_should_not_report_what_it_had_kept_of_the_group_before_a_restore()
    {
        await using var watch = await StartAsync("a");
        for (var i = 0; i < 2; i++)
        {
            _map.Write(Put("a", "former"));
            _answers.Release();
            Assert.True(await _held.WaitAsync(Patience));
        }

        (_map, _epoch) = (new MapMachine(), 1);

        Assert.Equal((MapChangeKind.Missed, 0), await NextAsync(watch));
    }

    [Fact]
    public async Task A_failure_should_end_each_watch_and_not_prevent_later_ones()
    {
        await using var first = await StartAsync("a");
        _next.Enqueue(() => throw new ConsensusConfigurationException("The map is retired."));
        _answers.Release();

        await Assert.ThrowsAsync<ConsensusConfigurationException>(() => NextAsync(first));

        await using var second = await StartAsync("a");
    }

    /// <summary>Starts a watch of a key, and waits until the query for it is held.</summary>
    private async Task<IAsyncEnumerator<MapChange<ReadOnlyMemory<byte>>>> StartAsync(string key)
    {
        var watch = _watcher.RunAsync(new Topic(key, IsPrefix: false), after: null, default, default).GetAsyncEnumerator();
        Assert.Equal(MapChangeKind.Started, (await NextAsync(watch)).Item1);
        Assert.True(await _held.WaitAsync(Patience));
        return watch;
    }

    private async Task<MapAnswer> AskAsync(MapQuery query, Consistency consistency, long feed, bool mayWait, CancellationToken token)
    {
        if (mayWait)
        {
            _held.Release();
            await _answers.WaitAsync(token);
        }

        query.Filter = Google.Protobuf.ByteString.Empty;
        return _next.TryDequeue(out var answer) ? answer() : _map.Query(query);
    }

    private static async Task<(MapChangeKind, long)> NextAsync(IAsyncEnumerator<MapChange<ReadOnlyMemory<byte>>> watch)
    {
        Assert.True(await watch.MoveNextAsync().AsTask().WaitAsync(Patience));
        return (watch.Current.Kind, watch.Current.Version);
    }

    private IAsyncEnumerator<MapChange<ReadOnlyMemory<byte>>> Watch(long? after, Consistency consistency = default) =>
        _watcher.RunAsync(new Topic("", IsPrefix: true), after, consistency, default).GetAsyncEnumerator();
}

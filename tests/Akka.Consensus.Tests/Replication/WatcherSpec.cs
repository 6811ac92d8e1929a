using Akka.Consensus.Locks;
using Akka.Consensus.Replication;
using Akka.Consensus.Replication.Paxos;
using Akka.Consensus.Replication.Wire;
using Xunit;
using static Akka.Consensus.Tests.Replication.MapMachine;

namespace Akka.Consensus.Tests.Replication;

/// <summary>A watch, with voters that forget, lag, fail, or are restored from a backup.</summary>
public sealed class WatcherSpec
{
    private readonly Queue<Func<MapAnswer>> _next = [];
    private MapMachine _map = new();
    private int _epoch;

    [Fact(DisplayName = "A watcher that is too far behind should be told so, and then get every later change")]
    public async Task A_watcher_that_is_behind_should_be_told()
    {
        _map.Limit = 16 * 50;
        await using var watch = Watch(after: null);
        Assert.Equal((MapChangeKind.Started, 0), await NextAsync(watch));

        for (var i = 0; i < 3; i++)
            _map.Write(Put("a", "1"));
        Assert.Equal((MapChangeKind.Missed, 3), await NextAsync(watch));
        _map.Write(Remove("a"), Put("b", "2"));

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

    private static async Task<(MapChangeKind, long)> NextAsync(IAsyncEnumerator<MapChange<ReadOnlyMemory<byte>>> watch)
    {
        Assert.True(await watch.MoveNextAsync().AsTask().WaitAsync(Patience));
        return (watch.Current.Kind, watch.Current.Version);
    }

    private IAsyncEnumerator<MapChange<ReadOnlyMemory<byte>>> Watch(long? after, Consistency consistency = default) =>
        new Watcher((version, _, _) => Task.FromResult(_next.TryDequeue(out var answer) ? answer() : _map.ChangesAfter(version)),
            () => _epoch, consistency, TimeSpan.FromMilliseconds(1), ClientRuntime.Real).RunAsync(after, default).GetAsyncEnumerator();
}

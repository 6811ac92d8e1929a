using Akka.Consensus.Replication;
using Manual;
using Xunit;

namespace Akka.Consensus.Tests.Replication;

/// <summary>What only a Paxos map has: lists, watches, ephemeral keys and increments.</summary>
[Collection(nameof(AllMaps))]
public sealed class PaxosMapSpec(AllMaps cluster)
{
    [Fact(DisplayName = "A list should have the keys of its prefix, in pages that end at a count or a size")]
    public async Task A_list_should_come_in_pages()
    {
        var map = new TypedMap<string>(cluster.OfMember("paxos"));
        foreach (var key in new[] { "list", "list/c", "list/a", "list/b", "list0" })
            await map.PutAsync(key, new string(key[^1], 12_000), Patience);

        var first = await map.ListAsync("list/", timeout: Patience);
        var second = await map.ListAsync("list/", first.Next, timeout: Patience);

        Assert.Equal(["list/a", "list/b"], first.Entries.Select(e => e.Key));
        Assert.Equal(('c', null), (Assert.Single(second.Entries).Value[0], second.Next));
        Assert.Equal("list/a", (await map.ListAsync("list/", count: 1, timeout: Patience)).Next);
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>("count", () => map.ListAsync(count: 0));
        await Assert.ThrowsAsync<ArgumentException>("prefix", () => map.ListAsync("\ud800"));
    }

    [Fact(DisplayName = "A watch should report each change of its keys once, a transaction as one, and end when it is cancelled")]
    public async Task A_watch_should_report_each_change()
    {
        var (writer, reader) = (new TypedMap<int>(cluster[0, "paxos"]), new TypedMap<int>(cluster.OfMember("paxos")));
        using var stop = new CancellationTokenSource(Patience);
        await using var prefix = reader.WatchPrefixAsync("watch/").GetAsyncEnumerator(stop.Token);
        var started = await NextAsync(prefix);

        var put = await writer.PutAsync("watch/a", 1, Patience);
        await writer.PutAsync("watched", 2, Patience);
        var moved = await writer.TransactWithRemovalsAsync([], [("watch/ab", 3)], ["watch/a"], Patience);

        Assert.Equal(MapChangeKind.Started, started.Kind);
        Assert.Equal([new("watch/a", 1, put)], (await NextAsync(prefix)).Written);
        Assert.Equal([new("watch/ab", 3, moved.Version)], (await NextAsync(prefix)).Written);
        Assert.Equal(["watch/a"], prefix.Current.Removed);
        await using var key = reader.WatchAsync("watch/a", put, cancellationToken: stop.Token).GetAsyncEnumerator();
        Assert.Equal((moved.Version, 0), ((await NextAsync(key)).Version, key.Current.Written.Count));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => NextAsync(prefix));
    }

    [Fact(DisplayName = "Concurrent increments should each count once, and fail on what is not a number or too large")]
    public async Task Increments_should_each_count_once()
    {
        var map = cluster[0, "paxos"];

        var sums = await Task.WhenAll(Enumerable.Range(0, 30).Select(i => cluster[i % 3, "paxos"].IncrementAsync("visits", 2, Patience)));
        await map.PutAsync("name", "ada");

        Assert.Equal(Enumerable.Range(1, 30).Select(i => 2L * i), sums.Select(s => s.Value).Order());
        Assert.Equal((60, sums.Max(s => s.Version)), await new TypedMap<long>(map).GetAsync("visits", timeout: Patience));
        await Assert.ThrowsAsync<OverflowException>(() => map.IncrementAsync("visits", long.MaxValue, Patience));
        await Assert.ThrowsAsync<InvalidOperationException>(() => map.IncrementAsync("name", timeout: Patience));
    }

    [Fact(DisplayName = "The manual's service should be found, be registered again after its session has ended, and go with its process")]
    public async Task An_ephemeral_key_should_end_with_its_session()
    {
        var (service, operators) = (cluster.Outsider(), ReplicatedLocks.Get(cluster.System(0)));
        var found = System.Threading.Channels.Channel.CreateUnbounded<int>();
        using var stop = new CancellationTokenSource(Patience);
        using var stopService = new CancellationTokenSource(Patience);
        var following = Samples.FollowAsync(cluster[1, "paxos"], addresses => found.Writer.TryWrite(addresses.Count), stop.Token);
        Assert.Equal(0, await found.Reader.ReadAsync(stop.Token));

        var registering = Samples.RegisterAsync(ReplicatedMaps.Get(service).Get("paxos"), stopService.Token);
        Assert.Equal(1, await found.Reader.ReadAsync(stop.Token));
        var session = ((ReplicatedLocks)ReplicatedLocks.Get(service)).Client.Current.Lease!.Session.Value;
        Assert.False((await cluster[0, "paxos"].PutEphemeralAsync("billing/host-7", default, expected: 0, Patience)).IsWritten);
        await operators.EndSessionAsync(session, "a test", Patience);
        Assert.Equal((0, 1), (await found.Reader.ReadAsync(stop.Token), await found.Reader.ReadAsync(stop.Token)));

        await stopService.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => registering);
        await ReplicatedLocks.Get(service).CloseAsync();
        Assert.Equal(0, await found.Reader.ReadAsync(stop.Token));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => following);
    }

    private static async Task<MapChange<int>> NextAsync(IAsyncEnumerator<MapChange<int>> watch)
    {
        Assert.True(await watch.MoveNextAsync());
        return watch.Current;
    }
}

using Akka.Consensus.Replication;
using dotnet_etcd;
using Etcdserverpb;
using Google.Protobuf;

namespace Akka.Consensus.Benchmarks.Breadth;

/// <summary>The rows of a map with the strategy <c>paxos</c>.</summary>
internal sealed class MapRows(IReplicatedMap map, EtcdClient etcd)
{
    public const string Name = "keys";
    public const string Listed = "listed/";

    private const int UsualBytes = 64;
    private const int KeysOfTransaction = 100;

    private int _listed;

    public IEnumerable<Row> All =>
    [
        new("a put, with n callers", 1, 64,
            (meter, n) => meter.MeasureEachAsync(i => PutAsync(i), n),
            (meter, n) => meter.MeasureEachAsync(i => etcd.PutAsync(EtcdPut(KeyOf(i))), n)),
        new("a linearizable get, with n callers", 1, 64,
            (meter, n) => meter.MeasureEachAsync(i => map.GetAsync(KeyOf(i)), n),
            (meter, n) => meter.MeasureEachAsync(i => etcd.GetAsync(KeyOf(i)), n)),
        new("a linearizable get, with n callers", 100, 1000,
            (meter, n) => meter.MeasureEachAsync(i => map.GetAsync(KeyOf(i)), n),
            (meter, n) => meter.MeasureEachAsync(i => etcd.GetAsync(KeyOf(i)), n)),
        new("a put of n bytes", 1600, 16_000,
            (meter, n) => meter.MeasureEachAsync(i => PutAsync(i, n)),
            (meter, n) => meter.MeasureEachAsync(i => etcd.PutAsync(EtcdPut(KeyOf(i), n)))),
        new("an increment, with n callers", 1, 64, (meter, n) => meter.MeasureEachAsync(_ => map.IncrementAsync("counter"), n)),
        new("a put, beside n watches of other keys", 100, 1000, PutBesideWatchesAsync),
    ];

    /// <summary>Adds or removes keys until both systems have so many with the prefix <see cref="Listed"/>.</summary>
    public async Task ResizeAsync(int count)
    {
        for (; _listed < count; _listed += KeysOfTransaction)
        {
            var keys = ListedFrom(_listed);
            await Task.WhenAll(
                map.TransactAsync([], [.. keys.Select(key => new KeyValue(key, new byte[UsualBytes]))]),
                etcd.TransactionAsync(new TxnRequest { Success = { keys.Select(key => new RequestOp { RequestPut = EtcdPut(key) }) } }));
        }

        if (_listed == count)
            return;
        for (; _listed > count; _listed -= KeysOfTransaction)
            await map.TransactWithRemovalsAsync([], [], ListedFrom(_listed - KeysOfTransaction));

        // Without the compaction, etcd's snapshot would contain the removed keys.
        var removed = await etcd.DeleteAsync(new DeleteRangeRequest
        {
            Key = ByteString.CopyFromUtf8(ListedFrom(count)[0]),
            RangeEnd = ByteString.CopyFromUtf8($"{Listed}~"),
        });
        await etcd.CompactAsync(new CompactionRequest { Revision = removed.Header.Revision, Physical = true });
        await etcd.DefragmentAsync(new DefragmentRequest());
    }

    private static List<string> ListedFrom(int first) => [.. Enumerable.Range(first, KeysOfTransaction).Select(i => $"{Listed}{i:d7}")];

    private static string KeyOf(int number) => $"key/{number % 100}";

    private static PutRequest EtcdPut(string key, int bytes = UsualBytes) =>
        new() { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFrom(new byte[bytes]) };

    private Task<long> PutAsync(int number, int bytes = UsualBytes) => map.PutAsync(KeyOf(number), new byte[bytes]);

    private async Task PutBesideWatchesAsync(Meter meter, int count)
    {
        using var end = new CancellationTokenSource();
        var watches = Enumerable.Range(0, count)
            .Select(i => map.WatchAsync($"quiet/{i}", cancellationToken: end.Token).GetAsyncEnumerator(end.Token)).ToList();

        // The first report is the key's present state.
        await Meter.RepeatAsync(count, callers: 64, i => watches[i].MoveNextAsync().AsTask());
        Task waiting = Task.WhenAll(watches.Select(watch => watch.MoveNextAsync().AsTask()));
        await meter.MeasureEachAsync(i => PutAsync(i));
        await end.CancelAsync();
        await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}

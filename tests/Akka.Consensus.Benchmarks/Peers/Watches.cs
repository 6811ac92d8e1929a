using System.Diagnostics;
using Akka.Consensus.Benchmarks.StateMachines;
using Akka.Consensus.Cli.Lab.Bench;
using Akka.Consensus.Replication;
using dotnet_etcd;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Net.Client;

namespace Akka.Consensus.Benchmarks.Peers;

/// <summary>Measures how soon one client's watch reports the write of another client.</summary>
internal static class Watches
{
    private const string Key = "watched";

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(6);

    public static async Task MeasureOursAsync(int seconds, int? basePort, Action<string, double> report, CancellationToken stop)
    {
        await using var cluster = new MachineCluster(basePort: basePort);
        var (writer, watcher) = (Connect(), Connect());
        await using var changes = watcher.WatchAsync(Key, cancellationToken: stop).GetAsyncEnumerator(stop);
        await MeasureAsync(() => writer.PutAsync(Key, new byte[1], null, stop), () => changes.MoveNextAsync().AsTask(), seconds, report);

        IReplicatedMap Connect() => ReplicatedMaps.Get(cluster.Connect()).Get(MachineCluster.Map);
    }

    public static async Task MeasureEtcdAsync(int seconds, int? basePort, Action<string, double> report, CancellationToken stop)
    {
        using var etcd = new Etcd(basePort);
        await etcd.StartAsync(stop);

        // Our watch waits at the leader too.
        var leader = await etcd.LeaderUrlAsync(stop);
        using var writer = new EtcdClient(leader);
        using var channel = GrpcChannel.ForAddress(leader);
        using var watch = new Watch.WatchClient(channel).Watch(cancellationToken: stop);
        await watch.RequestStream.WriteAsync(new WatchRequest { CreateRequest = new() { Key = ByteString.CopyFromUtf8(Key) } }, stop);
        await MeasureAsync(() => writer.PutAsync(Key, "1", null, null, stop), () => watch.ResponseStream.MoveNext(stop), seconds, report);
    }

    private static async Task MeasureAsync(Func<Task> write, Func<Task> nextReport, int seconds, Action<string, double> report)
    {
        // The first report says that the watch has started.
        await nextReport();
        var (clock, samples) = (Stopwatch.StartNew(), new List<(TimeSpan Start, TimeSpan Acknowledged, TimeSpan Seen)>());
        while (samples.Count == 0 || clock.Elapsed < WarmUp + TimeSpan.FromSeconds(seconds))
        {
            var seen = EndOfAsync(nextReport());
            await Task.Delay(Random.Shared.Next(5, 25));
            var sample = (Start: clock.Elapsed, await EndOfAsync(write()), await seen);
            if (sample.Start >= WarmUp)
                samples.Add(sample);
        }

        Report("watch, from a write's acknowledgement, p50 ms", samples.Select(s => s.Seen - s.Acknowledged));
        Report("watch, from a write's start, p50 ms", samples.Select(s => s.Seen - s.Start));

        // A watcher may have the change before the writer has its acknowledgement.
        void Report(string name, IEnumerable<TimeSpan> times) =>
            report(name, Math.Max(0, PairBench.At([.. times.Select(t => t.TotalMilliseconds).Order()], 0.5)));

        async Task<TimeSpan> EndOfAsync(Task task)
        {
            await task;
            return clock.Elapsed;
        }
    }
}

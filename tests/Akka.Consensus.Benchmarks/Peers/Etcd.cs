using Akka.Consensus.Cli;
using Akka.Consensus.Cli.Lab.Bench;
using dotnet_etcd;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using V3Lockpb;

namespace Akka.Consensus.Benchmarks.Peers;

/// <summary>Three etcd members with default settings. Clients use the gRPC lock service, with one lease each.</summary>
internal sealed class Etcd(int? basePort = null) : LockService, IRestartable
{
    public const string Packages = "etcd-server etcd-client";

    private readonly int _port = basePort ?? FreePorts.Take(6);

    public static bool IsInstalled => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':')
        .Any(folder => File.Exists($"{folder}/etcd") && File.Exists($"{folder}/etcdctl"));

    public override string[] LockCommand => ["etcdctl", "--endpoints", Endpoints, "lock", "x", "true"];

    public override int WarmUp => 2;

    private string Endpoints => $"{Url(0)},{Url(1)},{Url(2)}";

    public async Task<string> LeaderUrlAsync(CancellationToken stop) => Url(await LeaderIndexAsync(stop));

    public override async Task<BenchJson> MeasureAsync(Load load, CancellationToken stop)
    {
        var connections = Enumerable.Range(0, load.Apart ? load.Clients : 1).Select(_ => new EtcdClient(Endpoints)).ToList();
        try
        {
            return await MeasureAsync(connections, load, stop);
        }
        finally
        {
            connections.ForEach(connection => connection.Dispose());
        }
    }

    public async Task UntilHealthyAsync(int member, CancellationToken stop)
    {
        using var http = new HttpClient();
        while (!await IsHealthyAsync())
            await Task.Delay(ColdStart.PollInterval, stop);

        async Task<bool> IsHealthyAsync()
        {
            try
            {
                return (await http.GetStringAsync($"{Url(member)}/health", stop)).Contains("true", StringComparison.Ordinal);
            }
            catch (HttpRequestException)
            {
                return false;
            }
        }
    }

    private static async Task<BenchJson> MeasureAsync(List<EtcdClient> connections, Load load, CancellationToken stop)
    {
        var (clients, _, hot, _) = load;
        var run = Guid.NewGuid();

        // A single client measures failover, so it retries as soon as our client does. Many clients have to wait for each other.
        var timeout = TimeSpan.FromSeconds(clients == 1 ? 0.4 : 30);
        var pairs = await Task.WhenAll(Enumerable.Range(0, clients).Select(async Task<Func<Task>> (client) =>
        {
            var etcd = connections[client % connections.Count];
            var lease = await Retry(by => etcd.LeaseGrantAsync(new LeaseGrantRequest { TTL = 3600 }, null, by, stop));
            var request = new LockRequest { Name = ByteString.CopyFromUtf8($"{run}-{(hot ? 0 : client)}"), Lease = lease.ID };
            return async () =>
            {
                var held = await Retry(by => etcd.LockAsync(request, null, by, stop));
                await Retry(by => etcd.UnlockAsync(new UnlockRequest { Key = held.Key }, null, by, stop));
            };
        }));
        return await PairBench.MeasureAsync(pairs, load.ToExtent(), hot, stop);

        async Task<T> Retry<T>(Func<DateTime, Task<T>> call)
        {
            while (true)
            {
                try
                {
                    return await call(DateTime.UtcNow + timeout);
                }
                catch (RpcException)
                {
                    await Task.Delay(10, stop);
                }
            }
        }
    }

    protected override IEnumerable<string[]> Configure() => Enumerable.Range(0, 3).Select(i => new[]
    {
        "etcd", $"--name={i}", $"--data-dir={Folder}/{i}", $"--listen-client-urls={Url(i)}", $"--advertise-client-urls={Url(i)}",
        $"--listen-peer-urls={Url(3 + i)}", $"--initial-advertise-peer-urls={Url(3 + i)}",
        $"--initial-cluster=0={Url(3)},1={Url(4)},2={Url(5)}",
    });

    protected override async Task<int?> FindLeaderAsync(CancellationToken stop)
    {
        using var http = new HttpClient();
        try
        {
            var metrics = await Task.WhenAll(Enumerable.Range(0, 3).Select(i => http.GetStringAsync($"{Url(i)}/metrics", stop)));
            var leader = Array.FindIndex(metrics, m => m.Contains("\netcd_server_is_leader 1", StringComparison.Ordinal));
            return leader < 0 ? null : leader;
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    private string Url(int offset) => $"http://{Host}:{_port + offset}";
}

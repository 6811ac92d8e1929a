using Akka.Consensus.Benchmarks.StateMachines;
using Akka.Consensus.Replication;
using dotnet_etcd;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace Akka.Consensus.Benchmarks.Peers;

/// <summary>A key-value store of three members, with one client that writes and another that watches.</summary>
internal interface IWatchedStore
{
    Task PutAsync(string key, CancellationToken stop);

    /// <summary>Runs one watch for each key, until it is cancelled. Calls an action when each has started, and for each change.</summary>
    Task WatchAsync(IEnumerable<string> keys, Action reported, CancellationToken stop);

    /// <summary>The processor time that the members use while a task runs.</summary>
    Task<double> CpuMsOfAsync(Task work);
}

/// <summary>A Paxos map.</summary>
internal sealed class WatchedMap(MachineCluster cluster) : IWatchedStore
{
    private readonly IReplicatedMap _writer = ReplicatedMaps.Get(cluster.Connect()).Get(MachineCluster.Map);
    private readonly IReplicatedMap _watcher = ReplicatedMaps.Get(cluster.Connect()).Get(MachineCluster.Map);

    public Task PutAsync(string key, CancellationToken stop) => _writer.PutAsync(key, new byte[1], null, stop);

    public Task WatchAsync(IEnumerable<string> keys, Action reported, CancellationToken stop) => Task.WhenAll(keys.Select(async key =>
    {
        await foreach (var _ in _watcher.WatchAsync(key, cancellationToken: stop))
            reported();
    }));

    public async Task<double> CpuMsOfAsync(Task work)
    {
        var before = cluster.CpuMs;
        await work;
        return cluster.CpuMs - before;
    }
}

/// <summary>etcd. Its watches share one stream to the leader, where our query waits too.</summary>
internal sealed class WatchedEtcd(Etcd etcd, string leader) : IWatchedStore, IDisposable
{
    private readonly EtcdClient _writer = new(leader);
    private readonly GrpcChannel _channel = GrpcChannel.ForAddress(leader, new() { ThrowOperationCanceledOnCancellation = true });

    public Task PutAsync(string key, CancellationToken stop) => _writer.PutAsync(key, "1", null, null, stop);

    public async Task WatchAsync(IEnumerable<string> keys, Action reported, CancellationToken stop)
    {
        using var watch = new Watch.WatchClient(_channel).Watch(cancellationToken: stop);
        var reading = ReadAsync();
        foreach (var key in keys)
            await watch.RequestStream.WriteAsync(new WatchRequest { CreateRequest = new() { Key = ByteString.CopyFromUtf8(key) } }, stop);
        await reading;

        async Task ReadAsync()
        {
            await foreach (var _ in watch.ResponseStream.ReadAllAsync(stop))
                reported();
        }
    }

    public async Task<double> CpuMsOfAsync(Task work) => (await etcd.CostOfAsync(work)).CpuMs;

    public void Dispose()
    {
        _writer.Dispose();
        _channel.Dispose();
    }
}

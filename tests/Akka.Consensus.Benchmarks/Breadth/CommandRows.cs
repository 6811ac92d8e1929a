using Akka.Consensus.Benchmarks.Peers;
using Akka.Consensus.Core.Locks;

namespace Akka.Consensus.Benchmarks.Breadth;

/// <summary>The rows of the CLI, beside <c>etcdctl</c>. A figure is that of a whole command, so a growth of up to 10 is expected.</summary>
internal sealed class CommandRows(AkkaConsensus ours, string etcdLeader, IReplicatedLocks locks, MapRows map, CancellationToken stop)
{
    // A session may have only 16,384 requests.
    private const int LocksOfRequest = 10;

    private List<LockHandle> _held = [];

    public IEnumerable<Row> All =>
    [
        new("CLI: locks, with n locks", 10_000, 100_000, Ours("locks"), Etcd("get", "--prefix", MapRows.Listed)),
        new("CLI: locks --json, with n locks", 10_000, 100_000, Ours("locks", "--json")),
        new("CLI: map list, with n keys", 10_000, 100_000, Ours("map", "list", MapRows.Name), Etcd("get", "--prefix", MapRows.Listed)),
        new("CLI: backup, with n locks and keys", 10_000, 100_000, Ours("backup", "backup"), Etcd("snapshot", "save", "snapshot")),
    ];

    private Workload Ours(params string[] arguments) => Command([AkkaConsensus.Tool, .. arguments, .. ours.Contacts]);

    private Workload Etcd(params string[] arguments) =>
        Command(["etcdctl", "--endpoints", etcdLeader, "--command-timeout=60s", .. arguments]);

    private Workload Command(string[] command) => async (meter, size) =>
    {
        await ResizeAsync(size);
        var folder = Directory.CreateTempSubdirectory("akka-consensus-").FullName;
        try
        {
            await meter.MeasureAsync(1, () =>
                LockService.RunAsync(["/bin/sh", "-c", "cd \"$0\" && exec \"$@\" >output", folder, .. command], stop));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    };

    private async Task ResizeAsync(int size)
    {
        await Task.WhenAll(_held.Skip(size / LocksOfRequest).Select(handle => handle.ReleaseAsync()));
        _held = [.. _held.Take(size / LocksOfRequest)];
        _held.AddRange(await Task.WhenAll(Enumerable.Range(_held.Count, size / LocksOfRequest - _held.Count).Select(request =>
            locks.GetAll(Enumerable.Range(0, LocksOfRequest).Select(i => new LockDemand($"orders/{request}{i}"))).AcquireAsync())));
        await map.ResizeAsync(size);
    }
}

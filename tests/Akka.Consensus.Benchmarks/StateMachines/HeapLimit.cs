using Akka.Consensus.Replication;

namespace Akka.Consensus.Benchmarks.StateMachines;

/// <summary>Fills a map until it refuses, on voters with a small heap. Then it writes all keys twice more.</summary>
internal static class HeapLimit
{
    // What .NET allows in a container of 512 MiB.
    private const long HeapBytes = 384 * 1024 * 1024;

    public static async Task RunAsync(int valueBytes, int keysInWrite, CancellationToken stop)
    {
        await using var cluster = new MachineCluster(HeapBytes);
        var map = ReplicatedMaps.Get(cluster.Connect()).Get(MachineCluster.Map);
        var writes = 0;
        while (await TryWriteAsync(writes))
            writes++;
        var options = new ParallelOptions { MaxDegreeOfParallelism = 8, CancellationToken = stop };
        await Parallel.ForAsync(0, 2 * writes, options, async (i, _) => await WriteAsync(i % writes));
        Console.WriteLine($"a heap of {HeapBytes >> 20} MiB: full with {writes * keysInWrite} values of {valueBytes} bytes; "
            + $"peak memory {cluster.PeakMemory} MiB; a voter ran out of memory: {cluster.HasLogged(nameof(OutOfMemoryException))}");

        Task WriteAsync(int write) => map.TransactAsync([],
            [.. Enumerable.Range(write * keysInWrite, keysInWrite).Select(key => new KeyValue($"{key}", new byte[valueBytes]))],
            cancellationToken: stop);

        async Task<bool> TryWriteAsync(int write)
        {
            try
            {
                await WriteAsync(write);
                return true;
            }
            catch (MapFullException)
            {
                return false;
            }
        }
    }
}

using Akka.Consensus.Hosting;

namespace Akka.Consensus.Chaos.Application;

/// <summary>
/// The worker of a partition. It records an instance for the partition, and one for each of its keys. A key is judged like a singleton,
/// also while the number of partitions changes.
/// </summary>
internal sealed class PartitionRecorder(Layout layout) : IPartitionedWorker
{
    public const string Name = "partition";

    public static string Prefix(int count) => $"{Name}/{count}:";

    public async Task RunAsync(WorkPartition partition, CancellationToken cancellationToken)
    {
        var keys = Enumerable.Range(0, layout.PartitionKeys).Where(key => partition.Contains(key)).Select(key => $"key:{key}");
        var starts = keys.Prepend($"{Prefix(partition.Count)}{partition.Index}")
            .Select(actor => new Started(actor, Guid.NewGuid(), partition.Token.Value)).ToList();
        starts.ForEach(start => start.Write());
        if (layout.PartitionKeys == 0)
            await Task.Delay(Timeout.Infinite, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (!cancellationToken.IsCancellationRequested)
        {
            // The second record of a round can follow the cancellation, so a release that does not wait for the worker would show.
            starts.ForEach(start => new Began(start.Instance).Write());
            await Task.Delay(400, CancellationToken.None);
            starts.ForEach(start => new Began(start.Instance).Write());
        }

        starts.ForEach(start => new Stopped(start.Instance).Write());
    }
}

using Akka.Consensus.Hosting;
using Microsoft.Extensions.Hosting;

namespace Akka.Consensus.Chaos.Application;

/// <summary>
/// The worker of a partition. It records an instance for the partition, and one for each of its keys. A key is judged like a singleton,
/// also while the number of partitions changes.
/// </summary>
internal sealed class PartitionRecorder(Layout layout, IHostApplicationLifetime host) : IPartitionedWorker
{
    public const string Name = "partition";

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(400);

    public static string Prefix(int count) => $"{Name}/{count}:";

    public async Task RunAsync(WorkPartition partition, CancellationToken cancellationToken)
    {
        var keys = Enumerable.Range(0, layout.PartitionKeys).Where(key => partition.Contains(key)).Select(key => $"key:{key}");
        var starts = keys.Prepend($"{Prefix(partition.Count)}{partition.Index}")
            .Select(actor => new Started(actor, Guid.NewGuid(), partition.Token.Value)).ToList();
        starts.ForEach(start => start.Write());
        var pause = layout.PartitionKeys > 0 ? Step : Timeout.InfiniteTimeSpan;
        while (!cancellationToken.IsCancellationRequested)
        {
            starts.ForEach(start => new Began(start.Instance).Write());
            await Task.Delay(pause, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        // After a loss, work must end immediately. In a graceful stop it may take its time, and the successor must wait.
        if (layout.PartitionKeys > 0 && host.ApplicationStopping.IsCancellationRequested)
        {
            await Task.Delay(Step, CancellationToken.None);
            starts.ForEach(start => new Began(start.Instance).Write());
        }

        starts.ForEach(start => new Stopped(start.Instance).Write());
    }
}

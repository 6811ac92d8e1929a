using Akka.Consensus.Core.Partitions;
using Akka.Consensus.Partitions;

namespace Akka.Consensus;

/// <summary>Spreads work over the processes that run it.</summary>
public static class PartitionExtensions
{
    /// <summary>
    /// Runs this process's share of the partitions, until it is cancelled. The shares of all processes that call this with the same name
    /// differ by at most one. Each partition is a lock, which is released only after its work has ended.
    /// </summary>
    /// <remarks>
    /// While other processes use the name with another number of partitions, this one runs none. It begins when they have all stopped.
    /// </remarks>
    /// <param name="locks">The locks of an ActorSystem, or of the TestKit.</param>
    /// <param name="name">1 to 256 bytes of UTF-8, without '#'.</param>
    /// <param name="partitions">The number of partitions: 1 to <see cref="WorkPartition.MaxCount"/>.</param>
    /// <param name="work">Called for each partition that this process gets. Its token is cancelled when the partition moves or is lost. If
    /// it throws, it is called again after a back-off. If it returns, the process keeps the partition.</param>
    /// <param name="cancellationToken">Stops all work, and passes the partitions on.</param>
    /// <exception cref="InvalidOperationException">One replica could not hold the partitions of all workers of this process.</exception>
    /// <exception cref="OperationCanceledException">The caller cancelled. The work has stopped, and the locks are released.</exception>
    /// <exception cref="ObjectDisposedException">The client was closed, or the ActorSystem has terminated.</exception>
    public static Task RunPartitionsAsync(this IReplicatedLocks locks, string name, int partitions,
        Func<WorkPartition, CancellationToken, Task> work, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        var own = PartitionLocks.Of(locks, name, partitions);
        own.Workers.Budget.Reserve(name, WorkerBudget.LocksOf(partitions));
        return RunAsync(own, work, cancellationToken);
    }

    private static async Task RunAsync(PartitionLocks locks, Func<WorkPartition, CancellationToken, Task> work, CancellationToken stop)
    {
        try
        {
            var runner = new PartitionRunner(locks, new PartitionPlan(locks.Count), work, locks.Client.Log.At);
            await runner.RunAsync(stop).ConfigureAwait(false);
        }
        finally
        {
            locks.Workers.Budget.Return(WorkerBudget.LocksOf(locks.Count));
        }
    }
}

namespace Akka.Consensus.Hosting;

/// <summary>Work that runs only while its process holds a lock. See <see cref="WorkerExtensions.AddLockedWorker"/>.</summary>
public interface ILockedWorker
{
    /// <summary>Does the work. Called once for each grant. If it returns uncancelled, this process does not queue again.</summary>
    /// <param name="held">The lock. It is released when the work has completed.</param>
    /// <param name="cancellationToken">Cancelled when the lock is lost or moves, or the host or the ActorSystem shuts down.</param>
    Task RunAsync(LockHandle held, CancellationToken cancellationToken);
}

/// <summary>Work that is spread over all processes. See <see cref="WorkerExtensions.AddPartitionedWorker"/>.</summary>
public interface IPartitionedWorker
{
    /// <summary>
    /// Does the work of one partition. Called when this process gets the partition, and again after an exception. If it returns, the
    /// process keeps the partition, and the work runs again only after a move or a loss.
    /// </summary>
    /// <param name="partition">The partition, with its fencing token.</param>
    /// <param name="cancellationToken">Cancelled when the partition moves, its lock is lost, or the host shuts down.</param>
    Task RunAsync(WorkPartition partition, CancellationToken cancellationToken);
}

/// <summary>Work that runs only while its process leads an election. See <see cref="WorkerExtensions.AddLeaderWorker"/>.</summary>
public interface ILeaderWorker
{
    /// <summary>Does the work. Called once for each term. If it returns without a loss, this process does not campaign again.</summary>
    /// <param name="leadership">The term. The leader resigns when the work has completed.</param>
    /// <param name="cancellationToken">Cancelled when the leadership is lost, or the host or the ActorSystem shuts down.</param>
    Task RunAsync(Leadership leadership, CancellationToken cancellationToken);
}

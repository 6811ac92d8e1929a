using Akka.Consensus.Clustering.Leases;

namespace Akka.Consensus.Lease;

/// <summary>An acquire in progress.</summary>
internal sealed class LeaseAttempt
{
    /// <summary>The answer, shared by all calls that acquire while this is in progress.</summary>
    public TaskCompletionSource<bool> Result { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The callback for a loss.</summary>
    public Action<Exception>? OnLost { get; set; }

    /// <summary>The singleton or shard for which it asks until the lease is granted; null if it asks once.</summary>
    public LeaseOwner? RepeatsFor { get; init; }

    /// <summary>Completes when the lease is no longer wanted. It is then released when granted.</summary>
    public TaskCompletionSource Abandoned { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>A singleton's manager may stop without a release.</summary>
    public bool IsWanted => !Abandoned.Task.IsCompleted && RepeatsFor is not { HasStopped: true };

    /// <summary>Completes, and never fails, when the attempt is over and an unwanted grant has been released.</summary>
    public Task Ended { get; set; } = Task.CompletedTask;
}

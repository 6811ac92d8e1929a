using System.Runtime.CompilerServices;
using Akka.Consensus.Client;
using Akka.Consensus.Core.Partitions;

namespace Akka.Consensus.Partitions;

/// <summary>What all workers of one session share. Thread-safe.</summary>
internal sealed class ProcessWorkers(ReplicatedLocks locks)
{
    private static readonly ConditionalWeakTable<ReplicatedLocks, ProcessWorkers> All = [];

    public WorkerBudget Budget { get; } = new(locks.Client.Settings);

    public WorkerProblems Problems { get; } = new(locks.Client.Runtime);

    public Balancer Balancer { get; } = new(locks.Client);

    public LockReader Reader { get; } = new(locks);

    /// <summary>For the requests of partitions, so that the application's own do not wait behind a takeover of many workers.</summary>
    public ConcurrencyLimit Acquires { get; } = new(locks.Client.Runtime, PartitionPlan.MaxRequests);

    public static ProcessWorkers Of(ReplicatedLocks locks) => All.GetValue(locks, static own => new(own));
}

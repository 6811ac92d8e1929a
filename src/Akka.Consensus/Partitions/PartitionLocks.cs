using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Partitions;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Names;

namespace Akka.Consensus.Partitions;

/// <summary>The replicas of a partitioned worker at one moment.</summary>
/// <param name="Replicas">The tokens of their locks.</param>
/// <param name="OtherCount">Their number of partitions, if it is not this replica's.</param>
/// <param name="Owned">The number of partitions that have an owner.</param>
/// <param name="Line">Their order; null if it need not be balanced.</param>
internal sealed record ReplicaView(IReadOnlyList<FencingToken> Replicas, int? OtherCount, int Owned, Line? Line = null);

/// <summary>Acquires and reads the locks of one partitioned worker. Thread-safe.</summary>
/// <remarks>
/// Each lock is acquired together with one permit of the worker's semaphore, whose size encodes the number of partitions. The group refuses
/// another size while a permit is held, so partitions of two different numbers are never owned at the same time. The semaphore also has an
/// event for each change of any of these locks, so following it is enough.
/// </remarks>
internal class PartitionLocks(ReplicatedLocks locks, PartitionName name, int count)
{
    public string Name => name.Worker;

    public int Count => count;

    public SessionClient Client => locks.Client;

    public ProcessWorkers Workers { get; } = ProcessWorkers.Of(locks);

    /// <exception cref="ArgumentException">An argument is invalid.</exception>
    public static PartitionLocks Of(IReplicatedLocks locks, string name, int partitions)
    {
        ArgumentNullException.ThrowIfNull(locks);
        WorkPartition.CheckCount(partitions, nameof(partitions));
        var own = locks as ReplicatedLocks ?? throw new ArgumentException(
            "Partitions need this library's own IReplicatedLocks. In a test, use the TestKit or development mode.", nameof(locks));
        return new PartitionLocks(own, PartitionName.Checked(name), partitions);
    }

    public Task<AcquireResult> JoinAsync(CancellationToken stop) =>
        TryAcquireAsync(name.OfReplica(Client.Runtime.Random.NextInt64()), stop);

    public Task<AcquireResult> TryAcquireAsync(int partition, CancellationToken stop) => TryAcquireAsync(name.OfPartition(partition), stop);

    /// <summary>The partitions that have an owner. Outlasts an outage.</summary>
    public async Task<HashSet<int>> ListOwnedAsync(CancellationToken stop) =>
        [.. (await ListAsync(name.Start, isLong: true, stop).ConfigureAwait(false)).Held
            .Select(held => PartitionName.PartitionOf(held.Name)).OfType<int>()];

    /// <summary>Reports the replicas now, and again after each change of the worker's locks. Ends only with an exception.</summary>
    public Task FollowAsync(Action reading, Action<ReplicaView> report, CancellationToken stop) =>
        Workers.Reader.FollowAsync(name.Semaphore, async () =>
        {
            reading();
            var (held, applied) = await ListAsync(name.AfterPartitions, isLong: false, stop).ConfigureAwait(false);
            report(ViewOf(held));
            return applied;
        }, stop);

    /// <summary>The permits with which this replica requests the semaphore.</summary>
    protected virtual int Permits => PartitionName.PermitsFor(count);

    private Task<AcquireResult> TryAcquireAsync(string lockName, CancellationToken stop)
    {
        var request = new Acquire(lockName, Waits: false)
        {
            Others = [new LockDemand(name.Semaphore, LockMode.Permits) { Count = 1, Permits = Permits }],
        };
        return Workers.Acquires.RunAsync(() => Client.AcquireAsync(request, LockOptions.Default, TimeSpan.Zero, queued: null, stop), stop);
    }

    private ReplicaView ViewOf(List<HeldLock> held)
    {
        var announcements = held.Where(one => name.IsReplica(one.Name)).OrderBy(one => one.Token).ToList();
        List<FencingToken> replicas = [.. announcements.Select(one => one.Token)];
        if (held.Find(one => one.Name == name.Semaphore) is not { } semaphore)
            return new ReplicaView(replicas, OtherCount: null, Owned: 0);
        var owned = semaphore.Holders - replicas.Count;
        return semaphore.Permits != Permits
            ? new ReplicaView(replicas, PartitionName.CountFor(semaphore.Permits), owned)
            : new ReplicaView(replicas, OtherCount: null, owned,
                Line.OfPartitions(name.Semaphore, count, [.. announcements.Select(one => one.Session)]));
    }

    /// <summary>The worker's held locks after a name, and a log index that all pages include.</summary>
    /// <remarks>A node of 2.0 fills the last page with other locks, so a short list gets small pages.</remarks>
    private async Task<(List<HeldLock> Held, LogIndex Applied)> ListAsync(string after, bool isLong, CancellationToken stop)
    {
        var (found, start) = (new List<HeldLock>(), name.Start);
        LogIndex? applied = null;
        while (true)
        {
            var page = await Workers.Reader.AskAsync<LockQueryAnswer>(
                id => new LockQuery(default, id, Name: null, after, IsLinearizable: true) { IsCompact = isLong, Prefix = start }, stop)
                .ConfigureAwait(false);
            applied ??= page.Applied;
            found.AddRange(page.Locks.Where(held => held.Name.StartsWith(start, StringComparison.Ordinal)));
            if (page.IsComplete || !page.UpTo.StartsWith(start, StringComparison.Ordinal))
                return (found, applied.Value);
            after = page.UpTo;
        }
    }
}

using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Locks;
using Akka.Consensus.Locks.Session;
using Akka.Consensus.Names;

namespace Akka.Consensus.Partitions;

/// <summary>The replicas of a partitioned worker at one moment.</summary>
/// <param name="Replicas">The tokens of their locks.</param>
/// <param name="OtherCount">Their number of partitions, if it is not this replica's.</param>
/// <param name="Owned">The number of partitions that have an owner.</param>
internal sealed record ReplicaView(IReadOnlyList<FencingToken> Replicas, int? OtherCount, int Owned);

/// <summary>Acquires and reads the locks of one partitioned worker. Thread-safe.</summary>
/// <remarks>
/// Each lock is acquired together with one permit of the worker's semaphore, whose size encodes the number of partitions. The group refuses
/// another size while a permit is held, so partitions of two different numbers are never owned at the same time. The semaphore also has an
/// event for each change of any of these locks, so one waiting query follows them all.
/// </remarks>
internal class PartitionLocks(ReplicatedLocks locks, PartitionName name, int count)
{
    // Many workers that end one by one must not cause a reading each.
    private static readonly TimeSpan ReadInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan LongestDelay = TimeSpan.FromSeconds(1);

    public string Name => name.Worker;

    public int Count => count;

    public SessionClient Client => locks.Client;

    private ClientRuntime Runtime => Client.Runtime;

    /// <exception cref="ArgumentException">An argument is invalid.</exception>
    public static PartitionLocks Of(IReplicatedLocks locks, string name, int partitions)
    {
        ArgumentNullException.ThrowIfNull(locks);
        WorkPartition.CheckCount(partitions, nameof(partitions));
        var own = locks as ReplicatedLocks ?? throw new ArgumentException(
            "Partitions need this library's own IReplicatedLocks. In a test, use the TestKit or development mode.", nameof(locks));
        return new PartitionLocks(own, PartitionName.Checked(name), partitions);
    }

    public Task<AcquireResult> JoinAsync(CancellationToken stop) => TryAcquireAsync(name.OfReplica(Runtime.Random.NextInt64()), stop);

    public Task<AcquireResult> TryAcquireAsync(int partition, CancellationToken stop) => TryAcquireAsync(name.OfPartition(partition), stop);

    /// <summary>The partitions that have an owner. Outlasts an outage.</summary>
    public async Task<HashSet<int>> ListOwnedAsync(CancellationToken stop) =>
        [.. (await ListAsync(name.Start, isLong: true, stop).ConfigureAwait(false))
            .Select(held => PartitionName.PartitionOf(held.Name)).OfType<int>()];

    /// <summary>Reports the replicas now, and again after each change of the worker's locks. Ends only with an exception.</summary>
    public async Task FollowAsync(Action<ReplicaView> report, CancellationToken stop)
    {
        while (true)
        {
            // The position is read first, so a change that the view lacks comes after it.
            var (begun, epoch) = (Runtime.Now, Client.Epoch());
            var position = (await ReadEventsAsync(EventPosition.End, mayWait: false, stop).ConfigureAwait(false)).UpTo;
            report(await ReadReplicasAsync(stop).ConfigureAwait(false));
            await PaceAsync(begun, stop).ConfigureAwait(false);
            await WaitForChangeAsync(position, epoch, stop).ConfigureAwait(false);
        }
    }

    /// <summary>The permits with which this replica requests the semaphore.</summary>
    protected virtual int Permits => PartitionName.PermitsFor(count);

    private Task<AcquireResult> TryAcquireAsync(string lockName, CancellationToken stop)
    {
        var request = new Acquire(lockName, Waits: false)
        {
            Others = [new LockDemand(name.Semaphore, LockMode.Permits) { Count = 1, Permits = Permits }],
        };
        return Client.AcquireAsync(request, LockOptions.Default, TimeSpan.Zero, queued: null, stop);
    }

    private async Task<ReplicaView> ReadReplicasAsync(CancellationToken stop)
    {
        var held = await ListAsync(name.AfterPartitions, isLong: false, stop).ConfigureAwait(false);
        List<FencingToken> replicas = [.. held.Where(one => name.IsReplica(one.Name)).Select(one => one.Token)];
        if (held.Find(one => one.Name == name.Semaphore) is not { } semaphore)
            return new ReplicaView(replicas, OtherCount: null, Owned: 0);
        int? otherCount = semaphore.Permits == Permits ? null : PartitionName.CountFor(semaphore.Permits);
        return new ReplicaView(replicas, otherCount, semaphore.Holders - replicas.Count);
    }

    private async Task WaitForChangeAsync(EventPosition position, int epoch, CancellationToken stop)
    {
        while (true)
        {
            var begun = Runtime.Now;
            var page = await ReadEventsAsync(position, mayWait: true, stop).ConfigureAwait(false);
            var mayHaveMissed = page.Since > position || epoch != Client.Epoch();
            if (page.Events.Count > 0 || mayHaveMissed)
                return;
            position = page.UpTo;

            // A node that cannot hold the query answers immediately.
            if (page.IsComplete)
                await PaceAsync(begun, stop).ConfigureAwait(false);
        }
    }

    private Task PaceAsync(TimeSpan begun, CancellationToken stop) =>
        begun + ReadInterval - Runtime.Now is { Ticks: > 0 } left ? Runtime.DelayAsync(left, stop) : Task.CompletedTask;

    private Task<EventQueryAnswer> ReadEventsAsync(EventPosition after, bool mayWait, CancellationToken stop) =>
        AskAsync<EventQueryAnswer>(
            id => new EventQuery(default, id, after, name.Semaphore, IsLinearizable: true) { MayWait = mayWait }, stop);

    /// <summary>The worker's held locks after a name. Other locks fill the last page, so a short list gets small pages.</summary>
    private async Task<List<HeldLock>> ListAsync(string after, bool isLong, CancellationToken stop)
    {
        var (found, start) = (new List<HeldLock>(), name.Start);
        while (true)
        {
            var page = await AskAsync<LockQueryAnswer>(
                id => new LockQuery(default, id, Name: null, after, IsLinearizable: true) { IsCompact = isLong }, stop)
                .ConfigureAwait(false);
            found.AddRange(page.Locks.Where(held => held.Name.StartsWith(start, StringComparison.Ordinal)));
            if (page.IsComplete || !page.UpTo.StartsWith(start, StringComparison.Ordinal))
                return found;
            after = page.UpTo;
        }
    }

    /// <summary>Repeats a query until it is answered.</summary>
    private async Task<T> AskAsync<T>(Func<long, Query> query, CancellationToken stop)
        where T : class, IQueryAnswer
    {
        var delay = new RetryDelay(ReadInterval, LongestDelay, Runtime.Random);
        while (true)
        {
            stop.ThrowIfCancellationRequested();
            try
            {
                return await Client.AskAsync<T>(query, timeout: null, stop).ConfigureAwait(false);
            }
            catch (Exception passing) when (passing is ConsensusUnavailableException or ConsensusOverloadedException)
            {
                await Runtime.DelayAsync(delay.Next(), stop).ConfigureAwait(false);
            }
        }
    }
}

using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Partitions;

/// <summary>Decides which partitions one replica requests and gives up. Not thread-safe.</summary>
/// <remarks>
/// No replica assigns partitions to another. Each computes only the size of its own share, gives up what it has beyond that, and takes free
/// partitions until it has enough. Each partition is a lock, so an outdated view can cost time, but cannot cause a second owner.
/// <para>The shell reports what has happened, and then calls <see cref="Advance"/>.</para>
/// </remarks>
/// <param name="count">The number of partitions.</param>
internal class PartitionPlan(int count)
{
    /// <summary>Half of what a client may have in flight, so that the application's requests do not wait behind a takeover.</summary>
    public const int MaxRequests = 256;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly Dictionary<int, Phase> _phases = [];
    private readonly Queue<int> _candidates = [];
    private readonly List<PartitionStep> _steps = [];
    private int _requests;
    private bool _isListing;
    private bool _isStopping;
    private TimeSpan _retryAt = TimeSpan.MinValue;

    // Whether a partition may have become free since the last listing began.
    private bool _isListStale = true;

    private enum Phase
    {
        Requested,
        Running,
        Cancelled,
        Releasing,
    }

    public Announcement Announcement { get; } = new();

    /// <summary>The number of partitions whose workers run here and are not cancelled.</summary>
    public int Running { get; private set; }

    /// <summary>How many partitions this replica should run; null while that is unknown. It then keeps those that it has.</summary>
    public int? Share => _isStopping ? 0 : Announcement.Rank is { } rank ? ShareOf(rank, Announcement.Replicas) : null;

    /// <summary>Whether the replica has stopped, and holds nothing.</summary>
    public bool IsFinished => _isStopping && _phases.Count == 0 && !_isListing && Announcement.IsOut;

    /// <summary>When <see cref="Advance"/> must be called even if nothing happens; null for never.</summary>
    public TimeSpan? WakeAt => _isStopping ? null : NeedsList ? _retryAt : Announcement.JoinAt;

    private bool NeedsMore => Running + _requests < Share;

    private bool NeedsList => NeedsMore && _isListStale && !_isListing && _requests == 0 && _candidates.Count == 0;

    /// <summary>Takes the replicas. The shell reads them at the start, and after each change of a partition's or replica's lock.</summary>
    /// <param name="replicas">The tokens of their locks.</param>
    /// <param name="otherCount">Their number of partitions, if it is not this replica's.</param>
    public void See(IEnumerable<FencingToken> replicas, int? otherCount)
    {
        Announcement.See(replicas, otherCount);
        _isListStale = true;
    }

    /// <summary>Takes the result of a listing.</summary>
    public void Listed(IReadOnlySet<int> held)
    {
        _isListing = false;
        if (Announcement.Rank is not { } rank)
        {
            _isListStale = true;
            return;
        }

        // Each replica begins elsewhere in the list, so that they rarely request the same partition.
        var free = Enumerable.Range(0, count).Where(partition => !held.Contains(partition)).ToList();
        var first = free.Count * rank / Announcement.Replicas;
        foreach (var partition in free.Skip(first).Concat(free.Take(first)))
            _candidates.Enqueue(partition);
    }

    public void Acquired(int partition)
    {
        _requests--;
        if (Running >= Share)
        {
            Enter(partition, Phase.Releasing, PartitionAction.Release);
            return;
        }

        Running++;
        Enter(partition, Phase.Running, PartitionAction.Start);
    }

    public void NotAcquired(TimeSpan now, int partition, PartitionRefusal refusal)
    {
        _requests--;
        _phases.Remove(partition);

        // The rest of the list is probably outdated too. Another replica's grant is itself a change, which causes a new listing.
        _candidates.Clear();
        if (refusal != PartitionRefusal.Taken)
            (_isListStale, _retryAt) = (true, now + RetryInterval);
    }

    /// <summary>A partition's lock was lost.</summary>
    public void Lost(int partition)
    {
        if (IsRunning(partition))
            Cancel(partition);
    }

    /// <summary>A worker has ended after its cancellation.</summary>
    public void Ended(int partition)
    {
        Invariant.Require(_phases[partition] == Phase.Cancelled, "A partition is released only after its worker was cancelled.");
        Enter(partition, Phase.Releasing, PartitionAction.Release);
    }

    public void Released(int partition)
    {
        _phases.Remove(partition);
        _isListStale = true;
    }

    /// <summary>Gives up everything, permanently.</summary>
    public void Stop() => _isStopping = true;

    /// <summary>Returns what to do now, in order.</summary>
    public IReadOnlyList<PartitionStep> Advance(TimeSpan now)
    {
        Announcement.Advance(now, _isStopping, _steps);
        if (Share is { } share && Running > share)
            GiveUp(Running - share);
        Request();
        if (NeedsList && now >= _retryAt)
        {
            (_isListing, _isListStale) = (true, false);
            _steps.Add(new(PartitionAction.List));
        }

        PartitionStep[] steps = [.. _steps];
        _steps.Clear();
        return steps;
    }

    /// <summary>
    /// The first replicas get the remainder. So no share grows when a replica joins, and none shrinks when one leaves: only the partitions
    /// of that replica move. Replicas of different releases must agree on this, so <see cref="BalancePlan{TWorker}"/> only reorders.
    /// </summary>
    protected virtual int ShareOf(int rank, int replicas) => count / replicas + (rank < count % replicas ? 1 : 0);

    private bool IsRunning(int partition) => _phases.TryGetValue(partition, out var phase) && phase == Phase.Running;

    private void GiveUp(int surplus)
    {
        foreach (var partition in _phases.Keys.Where(IsRunning).OrderDescending().Take(surplus).ToList())
            Cancel(partition);
    }

    private void Request()
    {
        while (NeedsMore && _requests < MaxRequests && _candidates.TryDequeue(out var partition))
        {
            if (_phases.ContainsKey(partition))
                continue;
            _requests++;
            Enter(partition, Phase.Requested, PartitionAction.Acquire);
        }

        if (NeedsMore || _candidates.Count == 0)
            return;

        // The share may grow again, and these partitions may still be free then.
        _candidates.Clear();
        _isListStale = true;
    }

    private void Cancel(int partition)
    {
        Running--;
        Enter(partition, Phase.Cancelled, PartitionAction.Cancel);
    }

    private void Enter(int partition, Phase phase, PartitionAction action)
    {
        _phases[partition] = phase;
        _steps.Add(new(action, partition));
    }
}

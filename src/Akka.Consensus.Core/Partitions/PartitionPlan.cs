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
    // Half of what a client may have in flight, so that the application's own requests do not wait behind a takeover.
    private const int MaxRequests = 256;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PatienceOnProbation = TimeSpan.FromSeconds(5);

    private readonly Dictionary<int, Phase> _phases = [];
    private readonly Dictionary<int, FailureStreak> _failures = [];
    private readonly Queue<int> _candidates = [];
    private readonly List<PartitionStep> _steps = [];
    private FailureStreak? _overLimit;
    private int _requests;
    private bool _isListing;
    private bool _isStopping;
    private TimeSpan _retryAt = TimeSpan.MinValue;
    private TimeSpan _judgeAt = TimeSpan.MinValue;

    // Whether a partition may have become free since the last listing began.
    private bool _isListStale = true;

    private enum Phase
    {
        Requested,
        Running,
        Cancelled,
        Releasing,
    }

    public Participation Participation { get; } = new();

    /// <summary>The number of partitions whose workers run here and are not cancelled.</summary>
    public int Running { get; private set; }

    /// <summary>How many partitions this replica should run; null while that is unknown. It then keeps those that it has.</summary>
    public int? Share => _isStopping || Participation.IsWithdrawn ? 0
        : Participation.Rank is { } rank ? ShareOf(rank, Participation.Replicas) : null;

    /// <summary>Whether the replica has stopped, and holds nothing.</summary>
    public bool IsFinished => _isStopping && _phases.Count == 0 && !_isListing && Participation.IsOut;

    /// <summary>When <see cref="Advance"/> must be called even if nothing happens; null for never.</summary>
    public TimeSpan? WakeAt => _isStopping ? null : NeedsList ? _retryAt : Participation.JoinAt;

    private bool NeedsMore => Running + _requests < Share;

    private bool NeedsList => NeedsMore && _isListStale && !_isListing && _requests == 0 && _candidates.Count == 0;

    /// <summary>Takes the replicas. The shell reads them at the start, and after each change of a partition's or replica's lock.</summary>
    /// <param name="replicas">The tokens of their locks.</param>
    /// <param name="otherCount">Their number of partitions, if it is not this replica's.</param>
    public void See(IEnumerable<FencingToken> replicas, int? otherCount)
    {
        Participation.See(replicas, otherCount);
        _isListStale = true;
    }

    /// <summary>Takes the result of a listing.</summary>
    public void Listed(IReadOnlySet<int> held)
    {
        _isListing = false;
        if (Participation.Rank is not { } rank)
        {
            _isListStale = true;
            return;
        }

        // Each replica begins elsewhere in the list, so that they rarely request the same partition.
        var free = Enumerable.Range(0, count).Where(partition => !held.Contains(partition)).ToList();
        var first = free.Count * rank / Participation.Replicas;
        foreach (var partition in free.Skip(first).Concat(free.Take(first)))
            _candidates.Enqueue(partition);
    }

    public void Acquired(int partition)
    {
        _requests--;
        _overLimit = null;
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
        if (refusal == PartitionRefusal.Taken)
            return;
        (_isListStale, _retryAt) = (true, now + RetryInterval);
        if (refusal != PartitionRefusal.OverLimit)
            return;
        _overLimit = FailureStreak.Extend(_overLimit, now, run: TimeSpan.Zero);
        if (_overLimit.Value.HasLasted(PatienceAt(now), now))
            Participation.Withdraw(now);
    }

    /// <summary>A partition's worker has thrown after a run of this length, and will be restarted.</summary>
    public void Failed(TimeSpan now, int partition, TimeSpan run)
    {
        if (!IsRunning(partition))
            return;
        _failures[partition] = FailureStreak.Extend(_failures.TryGetValue(partition, out var streak) ? streak : null, now, run);

        // Counting takes time, and workers that keep failing call this again.
        if (now < _judgeAt)
            return;
        _judgeAt = now + RetryInterval;

        // A few failing workers point to their partitions' data, and moving those would not help. A majority points to this replica.
        var patience = PatienceAt(now);
        if (2 * _failures.Values.Count(failures => failures.HasLasted(patience, now)) > Running)
            Participation.Withdraw(now);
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
        Participation.Advance(now, _isStopping, _steps);
        if (Share is { } share && Running > share)
            GiveUp(now, Running - share);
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
    /// The oldest replicas get the remainder. So no share grows when a replica joins, and none shrinks when one leaves: only the partitions
    /// of that replica move.
    /// </summary>
    protected virtual int ShareOf(int rank, int replicas) => count / replicas + (rank < count % replicas ? 1 : 0);

    private TimeSpan PatienceAt(TimeSpan now) => Participation.IsOnProbation(now) ? PatienceOnProbation : Patience;

    private bool IsRunning(int partition) => _phases.TryGetValue(partition, out var phase) && phase == Phase.Running;

    /// <summary>Failing workers go first: moving them interrupts no useful work.</summary>
    private void GiveUp(TimeSpan now, int surplus)
    {
        var running = _phases.Keys.Where(IsRunning).OrderByDescending(IsFailing).ThenByDescending(partition => partition);
        foreach (var partition in running.Take(surplus).ToList())
            Cancel(partition);

        bool IsFailing(int partition) => _failures.TryGetValue(partition, out var streak) && streak.IsCurrent(now);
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
        _failures.Remove(partition);
        Enter(partition, Phase.Cancelled, PartitionAction.Cancel);
    }

    private void Enter(int partition, Phase phase, PartitionAction action)
    {
        _phases[partition] = phase;
        _steps.Add(new(action, partition));
    }
}

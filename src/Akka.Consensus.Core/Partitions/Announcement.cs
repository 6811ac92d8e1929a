using Akka.Consensus.Core.Locks;

namespace Akka.Consensus.Core.Partitions;

/// <summary>
/// The lock by which a replica announces that it shares the partitions. The tokens of these locks put the replicas in a line. Not
/// thread-safe.
/// </summary>
internal sealed class Announcement
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private FencingToken[]? _replicas;
    private FencingToken? _own;
    private bool _isChanging;
    private bool _isSteppingBack;
    private TimeSpan _retryAt = TimeSpan.MinValue;

    /// <summary>The number of replicas when they were last read.</summary>
    public int Replicas => _replicas?.Length ?? 0;

    /// <summary>The number of replicas ahead of this one; null while this one is not known to be among the replicas.</summary>
    public int? Rank { get; private set; }

    /// <summary>The number of partitions that the other replicas use, if it is not this replica's.</summary>
    public int? OtherCount { get; private set; }

    /// <summary>Whether the replica neither holds its lock nor has a request for it in progress.</summary>
    public bool IsOut => _own is null && !_isChanging;

    /// <summary>The earliest time at which the replica may join; null if only an event can let it join.</summary>
    public TimeSpan? JoinAt => IsOut && _replicas is not null && OtherCount is null ? _retryAt : null;

    public void See(IEnumerable<FencingToken> replicas, int? otherCount)
    {
        _replicas = [.. replicas.Order()];
        OtherCount = otherCount;
        SetOwn(_own);
    }

    public void Joined(FencingToken token)
    {
        _isChanging = false;
        SetOwn(token);
    }

    public void NotJoined(TimeSpan now) => (_isChanging, _retryAt) = (false, now + RetryInterval);

    /// <summary>The lock with this token was lost.</summary>
    public void Lost(FencingToken token)
    {
        if (_own == token)
            SetOwn(null);
    }

    public void Left() => _isChanging = false;

    /// <summary>
    /// Goes to the end of the line. The replica leaves before it joins again, and keeps its partitions meanwhile. No share shrinks when a
    /// replica leaves, so the gap cancels no worker.
    /// </summary>
    public void StepBack() => _isSteppingBack = true;

    public void Advance(TimeSpan now, bool isStopping, List<PartitionStep> steps)
    {
        if (_own is not null && (isStopping || _isSteppingBack))
        {
            _isChanging = true;
            SetOwn(null);
            steps.Add(new(PartitionAction.Leave));
        }
        else if (!isStopping && JoinAt is { } earliest && now >= earliest)
        {
            _isChanging = true;
            steps.Add(new(PartitionAction.Join));
        }

        _isSteppingBack = false;
    }

    private void SetOwn(FencingToken? token)
    {
        _own = token;
        var rank = token is { } own && _replicas is not null ? Array.IndexOf(_replicas, own) : -1;
        Rank = rank < 0 ? null : rank;
    }
}

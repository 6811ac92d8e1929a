using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Partitions;

/// <summary>
/// Whether this replica is among those that share the partitions, and at which rank. A replica announces itself by holding a lock of its
/// own, and the tokens of these locks order the replicas by age. Not thread-safe.
/// </summary>
internal sealed class Participation
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(5);

    // A replica that has stayed for this long after a withdrawal counts as repaired.
    private static readonly TimeSpan Probation = TimeSpan.FromMinutes(10);

    private FencingToken[]? _replicas;
    private FencingToken? _own;
    private bool _isChanging;
    private int _withdrawals;
    private TimeSpan _retryAt = TimeSpan.MinValue;
    private TimeSpan _returnAt = TimeSpan.MinValue;

    /// <summary>The number of replicas when they were last read.</summary>
    public int Replicas => _replicas?.Length ?? 0;

    /// <summary>The number of older replicas; null while this one is not known to be among the replicas.</summary>
    public int? Rank { get; private set; }

    /// <summary>The number of partitions that the other replicas use, if it is not this replica's.</summary>
    public int? OtherCount { get; private set; }

    /// <summary>Whether this replica has given up its share, because it could not run it.</summary>
    public bool IsWithdrawn { get; private set; }

    /// <summary>Whether the replica neither holds its lock nor has a request for it in progress.</summary>
    public bool IsOut => _own is null && !_isChanging;

    /// <summary>The earliest time at which the replica may join; null if only an event can let it join.</summary>
    public TimeSpan? JoinAt
    {
        get
        {
            if (!IsOut || _replicas is null || OtherCount is not null)
                return null;

            // Replicas can withdraw at the same time. A failing worker is then better than none.
            var mustPause = IsWithdrawn && _replicas.Length > 0;
            return mustPause && _returnAt > _retryAt ? _returnAt : _retryAt;
        }
    }

    public void See(IEnumerable<FencingToken> replicas, int? otherCount)
    {
        _replicas = [.. replicas.Order()];
        OtherCount = otherCount;
        SetOwn(_own);
    }

    public void Joined(FencingToken token)
    {
        (_isChanging, IsWithdrawn) = (false, false);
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

    /// <summary>Whether the replica has returned from a withdrawal only recently.</summary>
    public bool IsOnProbation(TimeSpan now) => now < _returnAt + Probation;

    /// <summary>Gives up the share for a while, unless there is no other replica to take it.</summary>
    public void Withdraw(TimeSpan now)
    {
        if (IsWithdrawn || Rank is null || Replicas < 2)
            return;
        _withdrawals = IsOnProbation(now) ? _withdrawals + 1 : 0;
        (IsWithdrawn, _returnAt) = (true, now + ExponentialBackoff.After(_withdrawals, FirstPause, LongestPause));
    }

    public void Advance(TimeSpan now, bool isStopping, List<PartitionStep> steps)
    {
        if (_own is not null && (isStopping || IsWithdrawn))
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
    }

    private void SetOwn(FencingToken? token)
    {
        _own = token;
        var rank = token is { } own && _replicas is not null ? Array.IndexOf(_replicas, own) : -1;
        Rank = rank < 0 ? null : rank;
    }
}

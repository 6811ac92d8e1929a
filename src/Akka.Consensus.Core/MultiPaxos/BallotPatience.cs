namespace Akka.Consensus.Core.MultiPaxos;

/// <summary>Decides when a ballot has taken so long to become established that another node should try. Not thread-safe.</summary>
/// <remarks>
/// A ballot needs three syncs in a row: its reservation, the promises and the votes. If the limit were fixed and the disks were slower,
/// each ballot would be outbid before its votes arrived. So the limit follows the time until the first promise. It also doubles after a
/// ballot that has exceeded it, because the first promise may come from the only fast disk. Neither delays the replacement of a node that
/// has crashed or cannot store its reservation: such a node sends no heartbeats.
/// </remarks>
/// <param name="timeout">The election timeout.</param>
internal class BallotPatience(TimeSpan timeout)
{
    private readonly TimeSpan _longest = 30 * timeout;
    private TimeSpan _limit;
    private TimeSpan? _begunAt;
    private TimeSpan? _waitingSince;
    private (TimeSpan Limit, TimeSpan Until) _backoff = (timeout, TimeSpan.MinValue);

    /// <summary>Whether any acceptor has promised this ballot.</summary>
    public bool HasPromise { get; private set; }

    /// <summary>A ballot begins.</summary>
    public void Begin() => (_begunAt, _waitingSince, _limit, HasPromise) = (null, null, _longest, false);

    /// <summary>The ballot tries another way, and gets its time again.</summary>
    public void Restart() => _waitingSince = null;

    /// <summary>Call this on each tick until the ballot is established.</summary>
    public void Observe(TimeSpan now, IReadOnlyCollection<Progress> acceptors)
    {
        _begunAt ??= now;
        if (!HasPromise && acceptors.Any(acceptor => acceptor.Promise is not null))
        {
            var least = _begunAt < _backoff.Until ? _backoff.Limit : timeout;
            var wanted = least + 2 * (now - _begunAt.Value);
            (HasPromise, _limit) = (true, wanted < _longest ? wanted : _longest);
        }

        _waitingSince = acceptors.Any(acceptor => acceptor.HasProgressed) ? null : _waitingSince ?? now;
        if (IsExhausted(now))
            _backoff = (2 * _limit, now + _longest / 3);
    }

    /// <summary>Whether the ballot has made no progress for too long.</summary>
    public bool IsExhausted(TimeSpan now) => now - _waitingSince >= Limit;

    protected virtual TimeSpan Limit => _limit;
}

using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Client;

/// <summary>
/// Requests a session until one is opened. Each attempt has its own number, because the session's time to live counts from when the
/// successful attempt was sent. Not thread-safe.
/// </summary>
/// <param name="self">The client's id.</param>
/// <param name="secret">The client's secret.</param>
/// <param name="settings">Timeouts.</param>
/// <param name="nonce">The number before that of the first attempt.</param>
internal sealed class SessionOpener(ClientId self, ClientSecret secret, ClientSettings settings, long nonce)
{
    private const int MaxRemembered = 64;

    private readonly Queue<(long Nonce, TimeSpan SentAt)> _attempts = new();
    private TimeSpan _nextAt;
    private long _nonce = nonce;

    /// <summary>Whether an attempt is unanswered. If it is overdue, another node may be a better target.</summary>
    public bool IsAwaited { get; private set; }

    /// <summary>The next attempt; null if none is due.</summary>
    /// <param name="now">The time on the client's monotonic clock.</param>
    /// <param name="isOperators">Whether the session is for an operator's request.</param>
    public OpenSession? Next(TimeSpan now, bool isOperators)
    {
        if (now < _nextAt)
            return null;
        _attempts.Enqueue((++_nonce, now));
        if (_attempts.Count > MaxRemembered)
            _attempts.Dequeue();
        _nextAt = now + settings.RetryInterval;
        IsAwaited = true;
        return new OpenSession(self, _nonce, settings.SessionTimeToLive) { Secret = secret, IsOperators = isOperators };
    }

    /// <summary>When an attempt was sent; null if it is not this client's, or was forgotten.</summary>
    public TimeSpan? SentAt(long nonce) =>
        _attempts.Select(a => ((long Nonce, TimeSpan SentAt)?)a).FirstOrDefault(a => a!.Value.Nonce == nonce)?.SentAt;

    /// <summary>Makes the next attempt at this time, or earlier if already due.</summary>
    public void RetryBy(TimeSpan at) => _nextAt = _nextAt < at ? _nextAt : at;

    /// <summary>The attempt was refused: makes the next one at this time.</summary>
    public void Refuse(TimeSpan until)
    {
        _nextAt = until;
        IsAwaited = false;
    }

    /// <summary>A session was opened. Once it ends, another may be requested at once.</summary>
    public void Done(TimeSpan now)
    {
        _attempts.Clear();
        _nextAt = now;
        IsAwaited = false;
    }
}

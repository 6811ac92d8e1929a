using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Client;

/// <summary>
/// The client's own view of its session's deadline. The time to live counts from when the client <em>sent</em> the last acknowledged
/// keep-alive. So the client gives up its locks before the group takes them away, whatever the network delays.
/// </summary>
/// <remarks>
/// Gray and Cheriton, "Leases" (SOSP 1989), §2. The only assumption about clocks is a bound on the difference of their rates.
/// </remarks>
internal class SessionKeeper
{
    private readonly ClientSettings _settings;
    private readonly Queue<(long Number, TimeSpan SentAt)> _unacknowledged = new();
    private TimeSpan _nextAt;
    private TimeSpan _redirectedAt;
    private long _number;

    /// <summary>Creates the keeper of a session whose open request was sent at <paramref name="openSentAt"/>.</summary>
    public SessionKeeper(SessionId session, TimeSpan openSentAt, ClientSettings settings)
    {
        _settings = settings;
        Session = session;
        HeardAt = openSentAt;
        _nextAt = openSentAt + settings.KeepAliveInterval;
    }

    public SessionId Session { get; }

    /// <summary>When the last acknowledged message was sent.</summary>
    public TimeSpan HeardAt { get; private set; }

    /// <summary>The node that acknowledged it; null before the first keep-alive.</summary>
    public NodeId? HeardBy { get; set; }

    /// <summary>From this moment the session counts as lost.</summary>
    public TimeSpan Deadline => HeardAt + _settings.SessionTimeToLive * (1 - DriftMargin);

    /// <summary>From this moment no new work should start under the session's locks.</summary>
    public TimeSpan SuspendedFrom => HeardAt + _settings.SessionTimeToLive / 2;

    /// <summary>When the next keep-alive or the deadline is due; null while a keep-alive is unacknowledged.</summary>
    public TimeSpan? QuietUntil => _unacknowledged.Count > 0 ? null : _nextAt < Deadline ? _nextAt : Deadline;

    /// <summary>The next keep-alive; null if none is due.</summary>
    public KeepAlive? Next(TimeSpan now, ClientId client, Func<IReadOnlyList<long>> waiting)
    {
        if (now < _nextAt)
            return null;
        _number++;
        _unacknowledged.Enqueue((_number, now));
        if (_unacknowledged.Count > 64)
            _unacknowledged.Dequeue();
        _nextAt = now + _settings.RetryInterval;
        return new KeepAlive(client, Session, _number, waiting());
    }

    /// <summary>Whether the oldest unacknowledged keep-alive is overdue: its target may be down.</summary>
    public bool IsOverdue(TimeSpan now) =>
        _unacknowledged.TryPeek(out var oldest) && now - Max(oldest.SentAt, _redirectedAt) >= _settings.RetryInterval;

    /// <summary>The client has a new target. An unanswered keep-alive goes there at once, and says nothing about that target.</summary>
    public void Redirect(TimeSpan now)
    {
        _redirectedAt = now;
        if (_unacknowledged.Count > 0)
            _nextAt = now;
    }

    /// <summary>A keep-alive was acknowledged.</summary>
    public void Acknowledge(TimeSpan now, long number)
    {
        while (_unacknowledged.TryPeek(out var oldest) && oldest.Number <= number)
        {
            _unacknowledged.Dequeue();
            if (oldest.Number == number)
                HeardAt = Max(HeardAt, LeaseStart(oldest.SentAt, now));
        }

        if (_unacknowledged.Count == 0)
            _nextAt = HeardAt + _settings.KeepAliveInterval;
    }

    /// <summary>The fraction of the time to live to subtract for clock drift: one clock may run slow while the other runs fast.</summary>
    protected virtual double DriftMargin => 2 * _settings.ClockDrift;

    /// <summary>When an acknowledged keep-alive starts to count.</summary>
    protected virtual TimeSpan LeaseStart(TimeSpan sentAt, TimeSpan answeredAt) => sentAt;

    private static TimeSpan Max(TimeSpan left, TimeSpan right) => left >= right ? left : right;
}

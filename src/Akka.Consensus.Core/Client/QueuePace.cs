namespace Akka.Consensus.Core.Client;

/// <summary>
/// Predicts whether a call would time out in a queue that is served in order of arrival. It predicts nothing until a call has timed out
/// although the queue kept moving. So a burst that finishes in time is never refused, and neither is a call during a stall, which may end
/// at any moment. Not thread-safe.
/// </summary>
internal sealed class QueuePace
{
    // Fewer say too little about the next ones.
    private const int MinServed = 16;

    // Without a reserve, the queue would settle at the length at which each call reaches its front with no time left.
    private const double UsableShare = 0.75;

    private long _served;

    // The average time between two served calls; null while the queue is not overloaded.
    private TimeSpan? _interval;

    // The overload has ended if no further call is refused or times out by then.
    private TimeSpan _overloadedUntil;

    // A call that entered before this time has waited through a stall, so its timeout says nothing about the pace.
    private TimeSpan _stalledAt;

    /// <summary>When a call entered the queue, and how many calls had been served by then.</summary>
    public readonly record struct Ticket(TimeSpan At, long Served);

    /// <summary>A call enters the queue behind so many others.</summary>
    public Ticket Enter(TimeSpan now, int ahead)
    {
        if (ahead == 0)
            _interval = null;
        return new Ticket(now, _served);
    }

    /// <summary>The shortest timeout that is admitted behind so many others; zero unless the queue is overloaded.</summary>
    public TimeSpan ShortestTimeout(TimeSpan now, int ahead) =>
        _interval is { } interval && now <= _overloadedUntil ? ahead * interval / UsableShare : TimeSpan.Zero;

    /// <summary>Refuses a call if it would need most of its timeout behind so many others.</summary>
    public bool Refuses(TimeSpan now, int ahead, TimeSpan timeout)
    {
        if (now > _overloadedUntil)
            _interval = null;
        if (timeout >= ShortestTimeout(now, ahead))
            return false;
        ExtendOverload(now + timeout);
        return true;
    }

    /// <summary>A call was served.</summary>
    public void Serve(TimeSpan now, Ticket call)
    {
        _served++;
        if (_interval is not null)
            _interval = (now - call.At) / (_served - call.Served);
    }

    /// <summary>A call has timed out in the queue.</summary>
    public void TimeOut(TimeSpan now, Ticket call)
    {
        var (waited, served) = (now - call.At, _served - call.Served);
        if (served == 0)
        {
            (_interval, _stalledAt) = (null, now);
        }
        else if (served >= MinServed && call.At >= _stalledAt)
        {
            _interval = waited / served;
            ExtendOverload(now + waited);
        }
    }

    private void ExtendOverload(TimeSpan until) => _overloadedUntil = until > _overloadedUntil ? until : _overloadedUntil;
}

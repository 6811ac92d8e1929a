using Akka.Consensus.Core.Locks;

namespace Akka.Consensus.Core.Client;

/// <summary>
/// Decides which acquires are refused, because they would time out in one of two queues: behind those that wait to be sent, or behind
/// this client's other waiters for the lock. Not thread-safe.
/// </summary>
internal sealed class AcquireAdmission
{
    private readonly QueuePace _session = new();

    // Only the locks for which this client waits.
    private readonly Dictionary<string, Waiters> _locks = new(StringComparer.Ordinal);

    private sealed class Waiters
    {
        public QueuePace Pace { get; } = new();

        public int Count { get; set; }

        public QueuePace.Ticket Enter(TimeSpan now) => Pace.Enter(now, Count++);
    }

    /// <summary>Admits an acquire, or returns why it is refused.</summary>
    /// <param name="now">The time on the client's monotonic clock.</param>
    /// <param name="acquire">A new acquire.</param>
    /// <param name="unsent">The number of acquires that wait to be sent.</param>
    public AcquireFailure? Admit(TimeSpan now, ClientOperation acquire, int unsent)
    {
        var waiters = acquire.Body is Acquire { Waits: true } ? _locks.GetValueOrDefault(acquire.Name) : null;

        // An owner that already holds a lock may pass other waiters, and its refusal would waste the work that it has done.
        if (acquire.Terms is { Timeout: { } timeout, AnswerWithin: var answerWithin, Within: null })
        {
            if (waiters is not null && waiters.Pace.Refuses(now, waiters.Count, timeout))
                return AcquireFailure.QueueTooLong;
            if (_session.Refuses(now, unsent, timeout > answerWithin ? timeout : answerWithin))
                return AcquireFailure.Overloaded;
        }

        acquire.SessionTicket = _session.Enter(now, unsent);
        acquire.LockTicket = waiters?.Enter(now);
        return null;
    }

    /// <inheritdoc cref="LockClient.ShortestAdmittedWait"/>
    public TimeSpan ShortestWait(TimeSpan now, int unsent) => _session.ShortestTimeout(now, unsent);

    /// <summary>The group has answered a request of an operation.</summary>
    public void Answered(TimeSpan now, ClientOperation operation)
    {
        if (operation.SessionTicket is { } ticket)
            _session.Serve(now, ticket);
        operation.SessionTicket = null;
    }

    /// <summary>An acquire has joined its lock's queue.</summary>
    public void Queued(TimeSpan now, ClientOperation acquire)
    {
        if (!_locks.TryGetValue(acquire.Name, out var waiters))
            _locks.Add(acquire.Name, waiters = new Waiters());
        acquire.LockTicket ??= waiters.Enter(now);
    }

    /// <summary>An acquire was granted.</summary>
    public void Granted(TimeSpan now, ClientOperation acquire)
    {
        if (acquire.LockTicket is { } ticket)
            _locks[acquire.Name].Pace.Serve(now, ticket);
        Leave(acquire);
    }

    /// <summary>The timeout of an operation has expired.</summary>
    public void TimedOut(TimeSpan now, ClientOperation operation)
    {
        if (operation.LockTicket is { } atLock)
            _locks[operation.Name].Pace.TimeOut(now, atLock);
        if (operation.SessionTicket is { } inSession)
            _session.TimeOut(now, inSession);
    }

    /// <summary>An operation does not wait for its lock any more, if it did.</summary>
    public void Leave(ClientOperation operation)
    {
        if (operation.LockTicket is null)
            return;
        operation.LockTicket = null;
        if (--_locks[operation.Name].Count == 0)
            _locks.Remove(operation.Name);
    }
}

using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Client;

/// <summary>
/// The requests of one session. Numbers them, resends those that are unanswered, and tells the group which answers it may forget. Not
/// thread-safe.
/// </summary>
internal sealed class RequestWindow(SessionId session, ClientSecret secret, ClientSettings settings)
{
    // Oldest first, and at most MaxUnanswered.
    private readonly List<Pending> _unanswered = [];
    private Queue<Pending> _waiting = new();
    private long _last;

    private sealed class Pending(long sequence, Request body)
    {
        public long Sequence { get; } = sequence;

        public Request Body { get; } = body;

        public TimeSpan SendAt { get; set; }

        /// <summary>Whether it was sent and got no reply, not even a refusal.</summary>
        public bool IsAwaited { get; set; }
    }

    /// <summary>The number of unanswered requests, sent or not.</summary>
    public int Count => _unanswered.Count + _waiting.Count;

    /// <summary>Whether a new request would be in the first three quarters of the window.</summary>
    public bool HasRoom => Oldest is not { } oldest || 4 * (_last + 1 - oldest) < 3 * settings.Window;

    /// <summary>The oldest unanswered request, if a later one is beyond the window because of it; otherwise null.</summary>
    public long? Blocker => _last - Oldest >= settings.Window ? Oldest : null;

    private long? Oldest => _unanswered.Count > 0 ? _unanswered[0].Sequence : _waiting.TryPeek(out var next) ? next.Sequence : null;

    /// <summary>Stops sending a request. It may still be carried out, until a later one acknowledges its number.</summary>
    public void Withdraw(long sequence)
    {
        if (!Answer(sequence))
            _waiting = new Queue<Pending>(_waiting.Where(p => p.Sequence != sequence));
    }

    /// <summary>Adds a request.</summary>
    /// <returns>The request's number in the session.</returns>
    public long Add(Request body)
    {
        var pending = new Pending(++_last, body);
        _waiting.Enqueue(pending);
        return pending.Sequence;
    }

    /// <summary>A request was answered.</summary>
    /// <returns>Whether this is the first answer to the request.</returns>
    public bool Answer(long sequence)
    {
        // Answers mostly come in order, so the search ends at once.
        var place = 0;
        while (place < _unanswered.Count && _unanswered[place].Sequence < sequence)
            place++;
        if (place == _unanswered.Count || _unanswered[place].Sequence != sequence)
            return false;
        _unanswered.RemoveAt(place);
        return true;
    }

    /// <summary>Resends all unanswered requests at the next opportunity, because a leader is known.</summary>
    public void RetryAll() => Defer(TimeSpan.Zero);

    /// <summary>Resends all unanswered requests at this time, or earlier if already due.</summary>
    public void RetryBy(TimeSpan at)
    {
        foreach (var pending in _unanswered)
            pending.SendAt = pending.SendAt < at ? pending.SendAt : at;
    }

    /// <summary>
    /// Postpones all unanswered requests to this time. Something was refused, and the refusal does not say which request.
    /// </summary>
    public void Defer(TimeSpan until)
    {
        foreach (var pending in _unanswered)
        {
            pending.SendAt = until;
            pending.IsAwaited = false;
        }
    }

    /// <summary>Whether a request was sent and not answered in time.</summary>
    public bool IsOverdue(TimeSpan now) => _unanswered.Exists(p => p.IsAwaited && p.SendAt <= now);

    /// <summary>The commands that are due.</summary>
    /// <param name="now">The time on the client's monotonic clock.</param>
    /// <param name="room">The maximum number of requests in flight. Only the oldest ones are considered.</param>
    public List<Command> TakeDue(TimeSpan now, int room)
    {
        while (_unanswered.Count < settings.MaxUnanswered && _waiting.TryDequeue(out var next))
            _unanswered.Add(next);
        var due = new List<Command>();
        var acknowledged = _unanswered.Count > 0 ? _unanswered[0].Sequence - 1 : _last;
        foreach (var pending in _unanswered.Take(room))
        {
            if (pending.Sequence > acknowledged + settings.Window)
                break;
            if (pending.SendAt > now)
                continue;
            Invariant.Require(pending.Sequence > acknowledged, "A request is not acknowledged before it is answered.");
            due.Add(new SessionRequest(session, pending.Sequence, acknowledged, pending.Body) { Secret = secret });
            pending.IsAwaited = true;
            pending.SendAt = now + settings.RetryInterval;
        }

        return due;
    }
}

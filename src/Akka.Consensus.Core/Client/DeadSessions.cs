using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Client;

/// <summary>
/// Sessions that this client has given up, but that the group may still consider open: those past their deadline, and those opened by
/// redundant attempts. The client asks the group to end them. Otherwise their locks would block everyone, including this client, until they
/// expire; and a new leader restarts each session's time to live. Not thread-safe.
/// </summary>
internal sealed class DeadSessions(ClientId self, ClientSecret secret, ClientSettings settings)
{
    // Beyond this number the oldest are forgotten: the leader ends them when they expire.
    private const int MaxRemembered = 16;

    private readonly Queue<(SessionId Id, ClientSecret Secret)> _sessions = new();
    private TimeSpan _askAt;

    /// <summary>Whether the group was asked and has not answered.</summary>
    public bool IsAwaited { get; private set; }

    /// <summary>Whether there are none.</summary>
    public bool IsEmpty => _sessions.Count == 0;

    /// <summary>Whether a session is given up and not confirmed as ended.</summary>
    public bool Contains(SessionId session) => _sessions.Any(dead => dead.Id == session);

    /// <summary>Adds a session. That of another client needs its secret.</summary>
    public void Add(SessionId session, ClientSecret? ofOther = null)
    {
        if (Contains(session))
            return;
        _sessions.Enqueue((session, ofOther ?? secret));
        if (_sessions.Count > MaxRemembered)
            _sessions.Dequeue();
        _askAt = TimeSpan.Zero;
        IsAwaited = false;
    }

    /// <summary>The group confirms that a session has ended.</summary>
    public void End(SessionId session)
    {
        for (var left = _sessions.Count; left > 0; left--)
        {
            if (_sessions.Dequeue() is var one && one.Id != session)
                _sessions.Enqueue(one);
        }

        IsAwaited &= _sessions.Count > 0;
    }

    /// <summary>There is no leader: ask again at this time, or earlier if already due.</summary>
    public void RetryBy(TimeSpan at) => _askAt = _askAt < at ? _askAt : at;

    /// <summary>The commands that are due.</summary>
    public IReadOnlyList<Command> TakeDue(TimeSpan now) => now < _askAt ? [] : Take(now);

    /// <summary>The commands for all sessions, due or not. They must precede any other command.</summary>
    public IReadOnlyList<Command> Take(TimeSpan now)
    {
        if (_sessions.Count == 0)
            return [];
        _askAt = now + settings.RetryInterval;
        IsAwaited = true;
        return [.. _sessions.Select(s => new CloseSession(self, s.Id) { Secret = s.Secret, IsLost = true })];
    }
}

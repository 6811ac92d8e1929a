namespace Akka.Consensus.Core.Sessions;

/// <summary>
/// How many bytes of memory the sessions take on every replica, in total and by client: the locks that they hold or wait for, their stored
/// answers, and lock delays. Updated with every change, and rebuilt from a snapshot. Deterministic: the same on every replica at the same
/// index.
/// </summary>
/// <remarks>
/// The bytes are an estimate, rather too high. <see cref="Footprint"/> computes them from the content alone. Not thread-safe.
/// </remarks>
internal sealed class SessionUsage
{
    private readonly Dictionary<SessionId, OfSession> _sessions = [];
    private readonly Dictionary<ClientId, OfClient> _clients = [];

    private sealed class OfSession(OfClient client)
    {
        public OfClient Client { get; } = client;

        public long Locks { get; set; }

        public long Answers { get; set; }
    }

    private sealed class OfClient(ClientId id)
    {
        public ClientId Id { get; } = id;

        public int Sessions { get; set; }

        public long Bytes { get; set; }

        public long Delays { get; set; }
    }

    /// <summary>The bytes of all clients.</summary>
    public long Bytes { get; private set; }

    /// <summary>The bytes of all lock delays, including those reserved for locks that may still be lost.</summary>
    public long Delays { get; private set; }

    /// <summary>The bytes of the locks that a session holds or waits for.</summary>
    public long LocksOf(SessionId session) => _sessions.TryGetValue(session, out var found) ? found.Locks : 0;

    /// <summary>The bytes of a session's stored answers.</summary>
    public long AnswersOf(SessionId session) => _sessions.TryGetValue(session, out var found) ? found.Answers : 0;

    /// <summary>All bytes of a client.</summary>
    public long BytesOf(ClientId client) => _clients.TryGetValue(client, out var found) ? found.Bytes : 0;

    /// <summary>All bytes of the client of a session. Faster than a search for the client's long name.</summary>
    public long BytesOfClient(SessionId session) => _sessions.TryGetValue(session, out var found) ? found.Client.Bytes : BytesOf(default);

    /// <summary>The bytes of a client's lock delays, including those reserved for locks that it may still lose.</summary>
    public long DelaysOf(ClientId client) => _clients.TryGetValue(client, out var found) ? found.Delays : 0;

    /// <summary>The number of a client's open sessions.</summary>
    public int SessionsOf(ClientId client) => _clients.TryGetValue(client, out var found) ? found.Sessions : 0;

    /// <summary>Whether a session is open.</summary>
    public bool IsOpen(SessionId session) => _sessions.ContainsKey(session);

    /// <summary>The client of a session; default if the session is not open.</summary>
    public ClientId ClientOf(SessionId session) => _sessions.TryGetValue(session, out var found) ? found.Client.Id : default;

    /// <summary>Adds a session that was opened.</summary>
    internal void Open(SessionId session, ClientId client)
    {
        var opened = new OfSession(Of(client));
        _sessions.Add(session, opened);
        Count(opened.Client, Footprint.OfSession(client), sessions: 1);
    }

    /// <summary>Removes a session that has ended, with its answers. Its locks must have been released before.</summary>
    internal void End(SessionId session)
    {
        if (_sessions.Remove(session, out var ended))
            Count(ended.Client, -Footprint.OfSession(ended.Client.Id) - ended.Locks - ended.Answers, sessions: -1);
    }

    /// <summary>Changes the bytes of the locks that a session holds or waits for.</summary>
    /// <param name="session">The session.</param>
    /// <param name="bytes">The change, in bytes; negative for fewer.</param>
    /// <param name="delays">The part of the change that is reserved for lock delays.</param>
    internal void AddLocks(SessionId session, long bytes, long delays = 0)
    {
        if (!_sessions.TryGetValue(session, out var found))
            return;
        found.Locks += bytes;
        Count(found.Client, bytes, sessions: 0, delays);
    }

    /// <summary>Changes the bytes of a session's stored answers; negative for fewer.</summary>
    internal void AddAnswers(SessionId session, long bytes)
    {
        if (!_sessions.TryGetValue(session, out var found))
            return;
        found.Answers += bytes;
        Count(found.Client, bytes, sessions: 0);
    }

    /// <summary>Changes the bytes of a client's lock delays; negative when one ends.</summary>
    internal void AddDelay(ClientId client, long bytes) => Count(Of(client), bytes, sessions: 0, delays: bytes);

    /// <summary>Removes everything.</summary>
    internal void Clear()
    {
        _sessions.Clear();
        _clients.Clear();
        (Bytes, Delays) = (0, 0);
    }

    private OfClient Of(ClientId client)
    {
        if (!_clients.TryGetValue(client, out var found))
            _clients.Add(client, found = new OfClient(client));
        return found;
    }

    private void Count(OfClient client, long bytes, int sessions, long delays = 0)
    {
        client.Bytes += bytes;
        client.Delays += delays;
        Delays += delays;
        client.Sessions += sessions;
        Bytes += bytes;
        if (client is { Bytes: 0, Sessions: 0 })
            _clients.Remove(client.Id);
    }
}

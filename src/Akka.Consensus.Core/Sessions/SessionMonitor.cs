using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Sessions;

/// <summary>
/// Watches the sessions on the leader. A session expires when its time to live has passed since the leader last heard from it, or since the
/// leader's election.
/// </summary>
/// <remarks>
/// Keep-alives do not enter the log, so a new leader starts the time of every session again. A session may live longer because of that, but
/// never shorter (L5). With frequent changes of the leader, a dead session could live for ever. Therefore a leader that has not heard from
/// a session for a part of its time to live records this silence in the log, once. From then on no leader acknowledges a keep-alive of the
/// session before the log contains that the silence is over. So a new leader knows that the silence has lasted at least since its own node
/// learned of the record, by its own clock. (etcd writes the remaining time of its leases into the log for the same reason.) Not
/// thread-safe.
/// </remarks>
internal class SessionMonitor : ILeaderWatch
{
    // In election timeouts: after this much silence a record is written, even if the time to live is long.
    private const int IdleReportTimeouts = 5;

    private readonly SortedDictionary<SessionId, Watch> _sessions = [];
    private bool _hasFullState;
    private TimeSpan? _longest;

    private sealed class Watch(TimeSpan timeToLive, ClientSecret secret, TimeSpan now)
    {
        public ClientSecret Secret { get; } = secret;

        public TimeSpan TimeToLive { get; } = timeToLive;

        /// <summary>Since when this leader has not heard from the session.</summary>
        public TimeSpan SilentFrom { get; set; } = now;

        public TimeSpan Deadline { get; set; } = Support.Deadline.After(now, timeToLive);

        /// <summary>What the log records about the silence.</summary>
        public SessionIdleness Idleness { get; set; }

        /// <summary>When the session expires according to the log, if the silence lasts. It does not depend on who leads.</summary>
        public TimeSpan LoggedDeadline { get; set; }

        /// <summary>Whether a record of silence was proposed in this ballot, and is not in the log yet.</summary>
        public bool IsReporting { get; set; }

        /// <summary>Whether the end of the silence was proposed in this ballot, and is not in the log yet.</summary>
        public bool IsClearing { get; set; }

        public bool IsExpiring { get; set; }
    }

    /// <summary>The log index up to which the sessions are known here.</summary>
    public LogIndex UpTo { get; private set; }

    /// <summary>The longest time to live of the open sessions; zero if there are none.</summary>
    public TimeSpan LongestTimeToLive => _longest ??= _sessions.Values.Select(watch => watch.TimeToLive).DefaultIfEmpty().Max();

    public void Observe(TimeSpan now, Applied applied)
    {
        if (applied.IsWhole || applied.Watched.Count > 0)
            _longest = null;
        if (applied.IsWhole ? applied.UpTo < UpTo : !_hasFullState)
            return;
        if (applied.IsWhole)
        {
            _hasFullState = true;
            var open = applied.Watched.OfType<WatchedSession>().Select(s => s.View.Session).ToHashSet();
            foreach (var gone in _sessions.Keys.Where(s => !open.Contains(s)).ToList())
                _sessions.Remove(gone);
        }

        foreach (var (view, secret) in applied.Watched.OfType<WatchedSession>())
        {
            if (applied.IsWhole || view.Session.Value > UpTo.Value)
                _sessions.TryAdd(view.Session, new Watch(view.TimeToLive, secret, now));
            if (_sessions.TryGetValue(view.Session, out var watch) && view.Idleness.At > watch.Idleness.At)
                Learn(now, watch, view.Idleness);
        }

        foreach (var ended in applied.Watched.OfType<UnwatchedSession>())
            _sessions.Remove(ended.Session);
        UpTo = LogIndex.Max(UpTo, applied.UpTo);
    }

    /// <summary>This node has become the leader. It has heard from no session yet, and knows only what the log records.</summary>
    public virtual void Elected(TimeSpan now)
    {
        foreach (var watch in _sessions.Values)
        {
            watch.SilentFrom = now;
            watch.Deadline = watch.Idleness.IsIdle ? watch.LoggedDeadline : Deadline.After(now, watch.TimeToLive);
            watch.IsReporting = watch.IsClearing = watch.IsExpiring = false;
        }
    }

    public void Propose(TimeSpan now, TimeSpan electionTimeout, Func<Command, bool> propose)
    {
        Expire(now, session => propose(new ExpireSession(session)));
        ReportIdle(now, IdleReportTimeouts * electionTimeout, (session, length) => propose(new ReportSessionIdle(session, length)));
    }

    public void Hear(TimeSpan now, ClientMessage message)
    {
        if (message is KeepAlive alive)
            Hear(now, alive.Session, alive.Secret);
    }

    public bool Answer(ClientMessage message, Func<Command, bool> propose, Effects effects)
    {
        if (message is not KeepAlive alive)
            return false;
        var client = RoleAddress.Client(alive.Client);
        if (!IsOpen(alive.Session))
        {
            effects.Send(client, new SessionEnded(alive.Session) { Applied = UpTo });
            return false;
        }

        // A client that shows the wrong secret gets no answer, and neither does a session that is about to end.
        if (!MayKeepAlive(alive.Session, alive.Secret) || IsExpiring(alive.Session))
            return false;
        if (IsSilent(alive.Session))
        {
            // The log must first record that the session was heard, because another leader may count the silence. The client will retry.
            // Only once: a second record could be applied while the next silence is proposed, and be taken for the end of that one.
            var watch = _sessions[alive.Session];
            watch.IsClearing = watch.IsClearing || propose(new ReportSessionIdle(alive.Session, TimeSpan.Zero));
            return false;
        }

        effects.Send(client, new KeepAliveAnswer(alive.Session, alive.Number));
        return true;
    }

    /// <summary>Handles a keep-alive. It counts even if it is never acknowledged, but only with the secret of the session.</summary>
    public void Hear(TimeSpan now, SessionId session, ClientSecret shown)
    {
        if (!_sessions.TryGetValue(session, out var watch) || !MayKeepAlive(watch.Secret, shown))
            return;
        watch.SilentFrom = now;
        watch.Deadline = Deadline.After(now, watch.TimeToLive);
    }

    /// <summary>Whether the session is open.</summary>
    public virtual bool IsOpen(SessionId session) => _sessions.ContainsKey(session);

    /// <summary>Whether this secret allows the client to keep the session alive.</summary>
    public bool MayKeepAlive(SessionId session, ClientSecret shown) =>
        _sessions.TryGetValue(session, out var watch) && MayKeepAlive(watch.Secret, shown);

    /// <summary>
    /// Whether the log records that the session is silent, or such a record is proposed. Then no keep-alive is acknowledged before the log
    /// contains that the silence is over.
    /// </summary>
    public virtual bool IsSilent(SessionId session) =>
        _sessions.TryGetValue(session, out var watch) && (watch.IsReporting || watch.Idleness.IsIdle);

    /// <summary>Whether the end of the session is proposed. Then no keep-alive is acknowledged any more.</summary>
    public virtual bool IsExpiring(SessionId session) => _sessions.TryGetValue(session, out var watch) && watch.IsExpiring;

    /// <summary>
    /// Calls <paramref name="note"/> for each session that has been silent for half its time to live, or for <paramref name="longest"/> if
    /// that is shorter, and has no record of it in the log. Stops when that returns false.
    /// </summary>
    public virtual void ReportIdle(TimeSpan now, TimeSpan longest, Func<SessionId, TimeSpan, bool> note)
    {
        foreach (var (session, watch) in _sessions)
        {
            var length = now - watch.SilentFrom;
            if (watch.IsReporting || watch.Idleness.IsIdle || watch.IsExpiring || length < longest && length < watch.TimeToLive / 2)
                continue;
            if (!note(session, length))
                return;
            watch.IsReporting = true;
        }
    }

    /// <summary>Calls <paramref name="expire"/> for each session whose time has passed. Stops when that returns false.</summary>
    public virtual void Expire(TimeSpan now, Func<SessionId, bool> expire)
    {
        foreach (var (session, watch) in _sessions)
        {
            if (watch.IsExpiring || now < watch.Deadline)
                continue;
            if (!expire(session))
                return;
            watch.IsExpiring = true;
        }
    }

    /// <summary>Whether the shown secret matches that of the session.</summary>
    protected virtual bool MayKeepAlive(ClientSecret secret, ClientSecret shown) => secret.Matches(shown);

    /// <summary>The log contains a new record about the silence of a session.</summary>
    private static void Learn(TimeSpan now, Watch watch, SessionIdleness silence)
    {
        // A snapshot can skip the end of one silence, and show only the next. The deadline of the first is void then.
        var replacesSilence = watch.Idleness.IsIdle;
        watch.Idleness = silence;
        watch.LoggedDeadline = Deadline.After(now, watch.TimeToLive - silence.Length);
        if (!silence.IsIdle)
            watch.Deadline = Deadline.After(now, watch.TimeToLive);
        else if (replacesSilence || (!watch.IsReporting && watch.LoggedDeadline < watch.Deadline))
            watch.Deadline = watch.LoggedDeadline;
        watch.IsReporting = false;
        watch.IsClearing &= silence.IsIdle;
    }
}

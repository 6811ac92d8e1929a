using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Sessions;

/// <summary>
/// The open sessions, with the answers that their clients may ask for again. Passes requests on to the state machine that carries them out.
/// Deterministic.
/// </summary>
/// <remarks>
/// Exactly-once semantics as in Ongaro, "Consensus: Bridging Theory and Practice" (2014), §6.3. Each session has a window of stored
/// answers. If the log contains a request twice, it is carried out once and gets the same answer twice.
/// </remarks>
internal class SessionTable(IRequestStateMachine inner) : IStateMachine
{
    /// <summary>The shortest time to live. A client that asks for less gets this.</summary>
    public static readonly TimeSpan MinTimeToLive = TimeSpan.FromMilliseconds(500);

    /// <summary>The longest time to live. A client that asks for more gets this.</summary>
    public static readonly TimeSpan MaxTimeToLive = TimeSpan.FromDays(1);

    private const long Format = 5;

    private readonly Dictionary<SessionId, Session> _sessions = [];
    private readonly List<SessionId> _order = [];
    private readonly List<IWatched> _changes = [];
    private ClientAnswers _answers = new();
    private LogIndex _applied;

    private sealed class Session(SessionView view, ClientSecret secret)
    {
        public SessionView View { get; set; } = view;

        public ClientSecret Secret { get; } = secret;

        public StoredAnswers Answers { get; } = new();

        public long AcknowledgedUpTo { get; set; }

        public WatchedSession Watched => new(View, Secret);

        /// <summary>Whether a number is one of the next <paramref name="window"/> after the last acknowledged one.</summary>
        public bool IsInWindow(long sequence, int window) => sequence > AcknowledgedUpTo && sequence - AcknowledgedUpTo <= window;
    }

    /// <summary>The state machine that carries out the requests.</summary>
    public IRequestStateMachine Inner => inner;

    /// <summary>The number of open sessions.</summary>
    public int Count => _sessions.Count;

    /// <summary>The open sessions, oldest first.</summary>
    public IEnumerable<SessionView> Sessions => _order.Select(id => _sessions[id].View);

    /// <summary>
    /// The sessions opened after a given one, oldest first. The cost depends on how many are read, not on how many are open.
    /// </summary>
    public IEnumerable<SessionView> SessionsAfter(SessionId session)
    {
        var place = _order.BinarySearch(session);
        for (var i = place < 0 ? ~place : place + 1; i < _order.Count; i++)
            yield return _sessions[_order[i]].View;
    }

    /// <summary>The session; null if it is not open.</summary>
    public SessionView? Find(SessionId session) => _sessions.TryGetValue(session, out var found) ? found.View : null;

    /// <inheritdoc/>
    /// <remarks>Includes the sessions' secrets. Only the leader may see them, never a client.</remarks>
    public IReadOnlyList<IWatched> Watched() => [.. _order.Select(IWatched (id) => _sessions[id].Watched), .. inner.Watched()];

    public IReadOnlyList<IWatched> TakeChanges()
    {
        IReadOnlyList<IWatched> changes = [.. _changes, .. inner.TakeChanges()];
        _changes.Clear();
        return changes;
    }

    public void CaughtUpAt(TimeSpan now) => inner.CaughtUpAt(now);

    public void Apply(TimeSpan now, LogIndex index, Command command, Effects effects)
    {
        inner.Now = now;
        _applied = index;
        switch (command)
        {
            case OpenSession open when Exceeded(open) is { } limit:
                effects.Send(RoleAddress.Client(open.Client), new SessionRefused(open.Nonce, limit));
                break;
            case OpenSession open:
                Open(index, open, effects);
                break;
            case ReportSessionIdle note when _sessions.TryGetValue(note.Session, out var silent):
                silent.View = silent.View with { Idleness = new SessionIdleness(index, ClampDuration(note.Length, TimeSpan.Zero)) };
                _changes.Add(silent.Watched);
                break;
            case ReportSessionIdle:
                break; // the session has ended
            case CloseSession close when _sessions.TryGetValue(close.Session, out var asked) && !MayUse(asked.Secret, close.Secret):
                break; // another client's session
            case CloseSession close:
                // End notifies only the session's own client. A witness would learn of the end when it repeats its command.
                var isOwn = _sessions.TryGetValue(close.Session, out var closing) && closing.View.Client == close.Client;
                End(index, close.Session, close.IsLost ? SessionEnd.Expired : SessionEnd.Closed, effects);
                if (!isOwn)
                    effects.Send(RoleAddress.Client(close.Client), new SessionEnded(close.Session) { Applied = index });
                break;
            case ExpireSession expire:
                End(index, expire.Session, SessionEnd.Expired, effects);
                break;
            case SessionRequest request:
                Execute(index, request, effects);
                break;
            case Reconfigure { RaisesTokens: false }:
                break;
            case BeginEpoch:
                EndAll(index, command, effects);
                break;
            default:
                inner.Apply(index, command);
                break;
        }

        QueueNotices();
    }

    public void FlushAnswers(Effects effects)
    {
        QueueNotices();
        _answers.Send(_applied, MaxAnswerBytes, effects);
    }

    public void Answer(TimeSpan now, LogIndex applied, ClientMessage asked, Effects effects)
    {
        switch (asked)
        {
            case KeepAlive alive:
                Remind(alive.Session, alive.Waiting);
                FlushAnswers(effects);
                break;
            case SessionQuery query:
                var opened = SessionsAfter(query.After).Select(s => new ListedSession(s, inner.CountOf(s.Session), inner.NodeOf(s.Session))
                {
                    Examples = query.WantsExamples ? inner.ExamplesOf(s.Session) : [],
                });
                var page = inner.Queries.Page(opened, SizeOf, inner.Queries.MaxPageBytes, out var isComplete);
                effects.Send(RoleAddress.Client(query.Client), new SessionQueryAnswer(query.Id, page, isComplete) { Applied = applied });
                break;
            case Query query when inner.Answer(now, applied, query) is { } answer:
                effects.Send(RoleAddress.Client(query.Client), answer with { Applied = applied });
                break;
        }
    }

    /// <summary>Repeats messages that a client may have missed. They are sent with the next <see cref="FlushAnswers"/>.</summary>
    public void Remind(SessionId session, IReadOnlyList<long> waiting)
    {
        // A short keep-alive must not cause megabytes of answers. The next one asks for what is still missing.
        foreach (var notice in Pieces.Of(inner.Remind(session, waiting), n => n.Answer.Size).FirstOrDefault([]))
            QueueAnswer(notice.Owner, notice.Answer);
    }

    /// <summary>Writes the sessions, their answers and the inner state machine into a snapshot (S4).</summary>
    public virtual void Write(StateWriter writer)
    {
        writer.Write(Format);
        writer.Write(_sessions.Count);
        foreach (var id in _order)
        {
            var session = _sessions[id];
            writer.Write(id.Value);
            writer.Write(session.View.Client.Value);
            writer.Write(session.View.TimeToLive.Ticks);

            // A restore ends all sessions, so a backup needs no secrets.
            var secret = writer.IsForBackup ? default : session.Secret;
            writer.Write(unchecked((long)secret.High));
            writer.Write(unchecked((long)secret.Low));
            writer.Write(session.View.Idleness.At.Value);
            writer.Write(session.View.Idleness.Length.Ticks);
            writer.Write(session.AcknowledgedUpTo);
            writer.Write(session.Answers.All.Count);
            foreach (var (sequence, answer) in session.Answers.All)
            {
                writer.Write(sequence);
                Write(writer, answer);
            }
        }

        inner.Write(writer);
    }

    public void Read(LogIndex index, StateReader reader)
    {
        try
        {
            ReadAll(index, reader);
        }
        catch (Exception nonsense) when (nonsense is not (InvariantException or CannotApplyException or OutOfMemoryException))
        {
            throw new InvariantException($"a snapshot contradicts itself: {nonsense.Message}");
        }
    }

    private void ReadAll(LogIndex index, StateReader reader)
    {
        var format = reader.ReadNumber();
        Invariant.Require(format == Format, $"the snapshot has format {format}: it was written by another version");
        _sessions.Clear();
        _order.Clear();
        _changes.Clear();
        _answers = new ClientAnswers();
        inner.Forget();
        inner.Usage.Clear();
        for (var count = reader.ReadCount(); count > 0; count--)
        {
            var id = new SessionId(reader.ReadNumber());
            var (client, timeToLive) = (new ClientId(reader.ReadText()), TimeSpan.FromTicks(reader.ReadNumber()));
            var secret = unchecked(new ClientSecret((ulong)reader.ReadNumber(), (ulong)reader.ReadNumber()));
            var view = new SessionView(id, client, timeToLive)
            {
                Idleness = new SessionIdleness(new LogIndex(reader.ReadNumber()), TimeSpan.FromTicks(reader.ReadNumber())),
            };
            var session = new Session(view, secret) { AcknowledgedUpTo = reader.ReadNumber() };
            Add(id, session);
            for (var answers = reader.ReadCount(); answers > 0; answers--)
                CacheAnswer(session, reader.ReadNumber(), ReadAnswer(reader));
        }

        inner.Read(index, reader);
        _applied = index;
        Invariant.Require(reader.IsAtEnd, "a snapshot has more data than it declares");
    }

    /// <summary>The largest total size of the answers in one message, in bytes.</summary>
    protected virtual int MaxAnswerBytes => inner.Limits.AnswerBytes;

    /// <summary>Whether the shown secret matches that of the session, so that the client may use the session.</summary>
    protected virtual bool MayUse(ClientSecret secret, ClientSecret shown) => secret.Matches(shown);

    /// <summary>The answer to a request that the log contains again: the first answer. The request is not carried out again (M4).</summary>
    protected virtual Answer Repeat(LogIndex index, SessionRequest request, Answer first) => first;

    private void Open(LogIndex index, OpenSession open, Effects effects)
    {
        var view = new SessionView(new SessionId(index.Value), open.Client, ClampDuration(open.TimeToLive, MinTimeToLive));
        var opened = new Session(view, open.Secret);
        Add(view.Session, opened);
        _changes.Add(opened.Watched);
        inner.Opened(index, view);
        effects.Send(RoleAddress.Client(open.Client), new SessionOpened(view.Session, open.Nonce));
    }

    /// <summary>A lock may pass to a waiter whose session ends next. That waiter must not hear of it.</summary>
    private void EndAll(LogIndex index, Command beginEpoch, Effects effects)
    {
        foreach (var session in Enumerable.Reverse(_order).ToList())
            End(index, session, SessionEnd.Expired, effects);
        _answers = new ClientAnswers();
        inner.Apply(index, beginEpoch);
    }

    private void Add(SessionId id, Session session)
    {
        _sessions.Add(id, session);
        _order.Insert(~_order.BinarySearch(id), id);
        inner.Usage.Open(id, session.View.Client);
    }

    /// <summary>The limit that another session would exceed; null if there is room.</summary>
    private TableLimit? Exceeded(OpenSession open)
    {
        var (limits, usage, client) = (inner.Limits, inner.Usage, open.Client);
        if (_sessions.Count >= (open.IsOperators ? limits.Sessions : limits.NonOperatorSessions))
            return TableLimit.Sessions;
        if (usage.SessionsOf(client) >= limits.SessionsOfClient)
            return TableLimit.SessionsOfClient;
        if (usage.BytesOf(client) >= limits.BytesOfClient)
            return TableLimit.BytesOfClient;
        return usage.Bytes >= limits.Bytes && !open.IsOperators ? TableLimit.Bytes : null;
    }

    /// <summary>
    /// Whether there is room for another answer. If not, the request is not carried out, and the client retries it. The first request after
    /// the last acknowledged one always has room: otherwise a client could never release anything.
    /// </summary>
    private bool HasRoomFor(SessionRequest request, Session session) => request.Sequence - session.AcknowledgedUpTo == 1
        || (inner.Usage.AnswersOf(request.Session) < inner.Limits.AnswerBytesOfSession && inner.Usage.Bytes < inner.Limits.Bytes);

    /// <returns>Whether the session was open.</returns>
    private bool End(LogIndex index, SessionId session, SessionEnd how, Effects effects, string? by = null)
    {
        if (!_sessions.Remove(session, out var ended))
            return false;
        _order.RemoveAt(_order.BinarySearch(session));
        inner.Ended(index, ended.View, how, by);
        QueueNotices();
        inner.Usage.End(session);
        _changes.Add(new UnwatchedSession(session));
        effects.Send(RoleAddress.Client(ended.View.Client), new SessionEnded(session) { By = by, Applied = index });
        return true;
    }

    private void Execute(LogIndex index, SessionRequest request, Effects effects)
    {
        if (!_sessions.TryGetValue(request.Session, out var session) || !MayUse(session.Secret, request.Secret))
            return;
        Forget(session, request.Acknowledged);
        if (!session.IsInWindow(request.Sequence, inner.Limits.Window))
            return;
        var id = new RequestId(request.Session, request.Sequence);
        if (session.Answers.Find(request.Sequence) is { } answer)
        {
            answer = Repeat(index, request, answer);
        }
        else
        {
            if (!HasRoomFor(request, session))
                return;
            answer = request.Body is EndSession end
                ? new EndSessionAnswer(End(index, end.Session, SessionEnd.ByOperator, effects, end.By))
                : inner.Apply(index, id, request.Body);
            if (_sessions.ContainsKey(request.Session))
                CacheAnswer(session, request.Sequence, answer);
        }

        if ((answer is Deferred ? inner.FindResult(id) : answer) is { } known)
            QueueAnswer(id, known);
    }

    private static TimeSpan ClampDuration(TimeSpan length, TimeSpan least) =>
        TimeSpan.FromTicks(Math.Clamp(length.Ticks, least.Ticks, MaxTimeToLive.Ticks));

    private void Forget(Session session, long acknowledged)
    {
        if (acknowledged <= session.AcknowledgedUpTo)
            return;
        session.AcknowledgedUpTo = acknowledged;
        inner.Acknowledged(session.View.Session, acknowledged);
        inner.Usage.AddAnswers(session.View.Session, -session.Answers.RemoveUpTo(acknowledged));
    }

    private void CacheAnswer(Session session, long sequence, Answer answer)
    {
        session.Answers.Add(sequence, answer);
        inner.Usage.AddAnswers(session.View.Session, Footprint.Of(answer));
    }

    private void QueueNotices()
    {
        foreach (var notice in inner.TakeNotices())
        {
            if (!notice.IsPreemptive)
                QueueAnswer(notice.Owner, notice.Answer);
            else if (_sessions.TryGetValue(notice.Owner.Session, out var session)
                && session.IsInWindow(notice.Owner.Sequence, inner.Limits.Window) && session.Answers.Find(notice.Owner.Sequence) is null)
                CacheAnswer(session, notice.Owner.Sequence, notice.Answer);
        }
    }

    private void QueueAnswer(RequestId request, Answer answer)
    {
        if (_sessions.TryGetValue(request.Session, out var to))
            _answers.Add(to.View.Client, new SessionAnswer(request.Session, request.Sequence, answer));
    }

    private void Write(StateWriter writer, Answer answer)
    {
        writer.Write(answer is EndSessionAnswer { WasOpen: var wasOpen } ? (wasOpen ? 2 : 1) : 0);
        if (answer is not EndSessionAnswer)
            inner.Write(writer, answer);
    }

    private Answer ReadAnswer(StateReader reader) =>
        reader.ReadNumber() is not 0 and var ofSession ? new EndSessionAnswer(ofSession == 2) : inner.ReadAnswer(reader);

    private static int SizeOf(ListedSession opened) =>
        WireSize.Of(3, opened.View.Client.Value, opened.Node) + opened.Examples.Sum(example => WireSize.Of(1, example.Name, example.Label));
}

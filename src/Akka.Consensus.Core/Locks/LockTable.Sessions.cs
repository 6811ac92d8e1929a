using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Locks;

/// <summary>The requests of sessions, the messages to their clients, and the answers to queries.</summary>
internal partial class LockTable : IRequestStateMachine
{
    private readonly RevokedGrants _revoked;
    private readonly Func<SessionId, string> _describe;
    private History? _history;

    // One batch can have entries of the past, and then new ones.
    private LogIndex _timelessUpTo;

    /// <summary>The limits on the answers to queries, and on the history. Must be set before the first event.</summary>
    public QueryLimits Queries { get; set; } = new();

    /// <summary>The latest events. A reader that follows them must read them after every batch, because old events are dropped.</summary>
    public History History => _history ??= new History(Queries.MaxEvents);

    /// <summary>How many grants were revoked without the client having acknowledged it yet.</summary>
    public int Revoked => _revoked.Count;

    SessionLimits IRequestStateMachine.Limits => Limits;

    /// <summary>
    /// How many requests of a session count against its limit: those that hold or wait, and revoked ones that the client has not
    /// acknowledged.
    /// </summary>
    public int RequestsOf(SessionId session) => CountOf(session) + _revoked.CountOf(session);

    public Answer Apply(LogIndex index, RequestId id, Request request)
    {
        switch (request)
        {
            case Acquire _ when ExceededRequestLimit(id.Session) is { } limit:
                return new TooManyRequests(limit);
            case Acquire acquire:
                return Acquire(index, id, acquire, _describe);
            case Release release:
                _revoked.Forget(new RequestId(id.Session, release.Sequence));
                return Release(index, id.Session, release);
            case ForceRelease force:
                var answer = Revoke(index, force);
                foreach (var notice in _notices.Where(n => n.Answer is Revoked _ && Usage.IsOpen(n.Owner.Session)))
                    RememberRevoked(notice.Owner, force.By);
                return answer;
            case CancelAcquire cancel when !IsCancelAfterAcquire(cancel.Sequence, id.Sequence):
                return new NotHeld();
            case CancelAcquire cancel:
                var cancelled = Cancel(index, id.Session, cancel);

                // The acquire may come after its cancel. Then it must find that it was withdrawn.
                if (cancelled is Cancelled)
                    _notices.Add(new Notice(new RequestId(id.Session, cancel.Sequence), cancelled) { IsPreemptive = true });
                return cancelled;
            default:
                throw new InvariantException($"a request of an unknown kind is in the log: {request.GetType().Name}");
        }
    }

    public void Apply(LogIndex index, Command command)
    {
        if (command is EndDelay end)
            EndDelay(index, end);
        else if (command is BeginEpoch begin)
            _lastNumber = Math.Max(_lastNumber, FencingToken.Of(begin.Epoch, begin.NumberAt(index)).Value);
        else if (command is RaiseTokens raise)
            _lastNumber = Math.Max(_lastNumber, FencingToken.Of(LastToken.Epoch, raise.Number).Value);
        else if (command is Reconfigure { RaisesTokens: true })
            _lastNumber = Math.Max(_lastNumber, FencingToken.Of(BeginEpoch.Usual, LastToken.Number).Value);
        else
            throw new InvariantException($"a command of an unknown kind is in the log: {command.GetType().Name}");
    }

    public void Opened(LogIndex index, SessionView session) => Record(index, LockEventKind.Opened, session, by: null);

    public void Ended(LogIndex index, SessionView session, SessionEnd how, string? by)
    {
        Record(index, how switch
        {
            SessionEnd.Closed => LockEventKind.Closed,
            SessionEnd.Expired => LockEventKind.Expired,
            _ => LockEventKind.Ended,
        }, session, by);
        _revoked.End(session.Session);
        _endedBy = by;
        EndSession(index, session.Session, isLost: how != SessionEnd.Closed);
        _endedBy = null;
        _callers.End(session.Session);
    }

    public IReadOnlyList<Notice> TakeNotices()
    {
        if (_notices.Count == 0)
            return [];
        IReadOnlyList<Notice> notices = [.. _notices];
        _notices.Clear();
        return notices;
    }

    public IEnumerable<Notice> Remind(SessionId session, IReadOnlyList<long> waiting)
    {
        foreach (var sequence in waiting)
        {
            if (GrantOf(new RequestId(session, sequence)) is { } granted)
                yield return new Notice(new RequestId(session, sequence), granted);
        }

        foreach (var (sequence, by) in _revoked.Of(session))
            yield return new Notice(new RequestId(session, sequence), new Revoked(by));
    }

    public ReplicaAnswer Answer(TimeSpan now, LogIndex applied, Query query) => query switch
    {
        ContentionQuery contention => Answer(now, contention),
        ActivityQuery activity => Answer(now, activity),
        _ => new QueryAnswers(this, History, Queries).Answer(now, applied, query),
    };

    public IEnumerable<IWatched> Watched()
    {
        var delays = Delays.Select(IWatched (d) => new DelayChange(d, IsOver: false));
        return MemberLocks.Of(this) is { All.Count: > 0 } members ? delays.Append(members) : delays;
    }

    public IEnumerable<IWatched> TakeChanges()
    {
        foreach (var happened in _events)
            History.Add(happened, happened.Index > _timelessUpTo ? Now : History.NoTime);
        var haveMembersChanged = _events.Exists(happened => MemberLocks.Includes(happened.Name));
        _events.Clear();
        IReadOnlyList<IWatched> changes = haveMembersChanged ? [.. _delays.Changes, MemberLocks.Of(this)] : [.. _delays.Changes];
        _delays.ClearChanges();
        return changes;
    }

    void IRequestStateMachine.Write(StateWriter writer, Answer answer) => AnswerCodec.Write(writer, answer);

    Answer IRequestStateMachine.ReadAnswer(StateReader reader) => AnswerCodec.Read(reader);

    public void Read(LogIndex index, StateReader reader)
    {
        _revoked.Read(reader);
        Read(reader);
        History.Restart(index);
    }

    /// <summary>Whether a cancel can refer to this acquire: the acquire must have the lower number.</summary>
    protected virtual bool IsCancelAfterAcquire(long acquire, long cancel) => acquire < cancel;

    /// <summary>How many of the revoked grants count against the limits.</summary>
    protected virtual int CountedRevocations(int revoked) => revoked;

    /// <summary>Whether the history records this kind of event.</summary>
    protected virtual bool IsRecorded(LockEventKind kind) => true;

    /// <summary>
    /// The limit that another request of a session would exceed; null if there is room. Revoked grants that the client has not acknowledged
    /// count too. They are kept so that the client can be told again, and without a limit a client that never acknowledges them would fill
    /// the memory of every replica.
    /// </summary>
    private TableLimit? ExceededRequestLimit(SessionId session)
    {
        if (CountedRevocations(_revoked.Count) == 0)
            return null;
        if (RequestsOf(session) >= Limits.RequestsOfSession)
            return TableLimit.RequestsOfSession;
        return _revoked.Count + Count >= Limits.Requests ? TableLimit.Requests : null;
    }

    /// <summary>
    /// Remembers that a grant was revoked, and by which operator if there is room. The entry takes less memory than the grant did, but the
    /// operator's text may take more.
    /// </summary>
    private void RememberRevoked(RequestId acquire, string by) =>
        _revoked.Add(acquire, Usage.Bytes + LockFootprint.OfRevoked(by) <= Limits.Bytes ? by : "");

    private void Record(LogIndex index, LockEventKind kind, SessionView session, string? by) =>
        Record(new LockEvent(index, kind, "", new RequestId(session.Session, 0), default, by ?? session.Client.Value));

    private void Record(LockEvent happened)
    {
        if (Now == History.NoTime)
            _timelessUpTo = happened.Index;
        if (IsRecorded(happened.Kind))
            _events.Add(happened with { Part = _events is [.., var last] && last.Index == happened.Index ? last.Part + 1 : 1 });
    }
}

using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Client;

/// <summary>
/// The client core: one session for all requests of a process. Resends requests until they are answered, and sends keep-alives. Not
/// thread-safe.
/// </summary>
/// <remarks>
/// Every call checks the clock first. So the application never learns that it holds a lock after the session's deadline: after a pause of
/// any length, the first outcome is that the locks are lost.
/// Call <see cref="Flush"/> after the calls of one turn, so that their requests leave in one message.
/// <para>A release is not held back for the next acquire, because sending them together gains less than 10 %.</para>
/// </remarks>
/// <param name="self">The client's id.</param>
/// <param name="secret">Proves that the id and its sessions belong to this client.</param>
/// <param name="settings">Timeouts and limits.</param>
/// <param name="backoff">The back-off from an overloaded leader.</param>
/// <param name="firstAttempt">
/// The number before that of the first attempt to open a session. A client that restarts under the same id must not reuse the numbers of
/// its previous incarnation: it would mistake the old session, which may be about to expire, for its own.
/// </param>
internal partial class LockClient(ClientId self, ClientSecret secret, ClientSettings settings, Backoff backoff, long firstAttempt = 0)
{
    /// <summary>The target of a message that any node may handle.</summary>
    public static readonly NodeId AnyNode = new("");

    // Requests are sent only while a session is open. No lock counts as held without one.
    private readonly Operations _operations = new(secret, settings, backoff);

    // Sends only while there is no session, an operation needs one, and the client is not closing.
    private readonly SessionOpener _opener = new(self, secret, settings, firstAttempt);

    // Independent of the session: queries are sent without one, and outlive it.
    private readonly Queries _queries = new(settings);

    // Sessions that this client has given up, and that the group may still keep. They are closed, never used again.
    private readonly DeadSessions _dead = new(self, secret, settings);

    // Only a guess at the leader: safety never depends on it. AnyNode again when an answer is overdue or the session ends.
    private NodeId _target = AnyNode;

    // At most one session is open. CheckDeadline ends it before an answer or a request is handled at or after its deadline.
    private SessionKeeper? _session;

    // No redirect is followed before this time: at most one in a quarter of the retry interval.
    private TimeSpan _followAt;

    // CloseSession for the open session is not sent again before this time. Used only while _isClosing.
    private TimeSpan _closeAt;

    // Never reset. Once it is set, no operation is accepted and no further attempt to open a session is sent.
    private bool _isClosing;

    // The limit for which the group last refused to open a session; null if it has not refused since a session was last opened.
    private TableLimit? _refusedFor;

    /// <summary>The session; null if none is open.</summary>
    public SessionId? Session => _session?.Session;

    /// <summary>When every held lock counts as lost; null if no session is open.</summary>
    public TimeSpan? Deadline => _session?.Deadline;

    /// <summary>From when the application should start no new work under its locks; null if no session is open.</summary>
    public TimeSpan? SuspendedFrom => _session?.SuspendedFrom;

    /// <summary>The highest log index that an answer to this client included.</summary>
    public LogIndex Seen { get; private set; }

    /// <summary>The number of acquires that are pending or hold their lock.</summary>
    public int Operations => _operations.Count;

    /// <summary>The number of unanswered requests of the session.</summary>
    public int UnansweredRequests => _operations.Requests.Count;

    /// <summary>The number of unanswered queries.</summary>
    public int UnansweredQueries => _queries.Count;

    /// <summary>Whether there is no session and nothing is pending. Ticks are not needed until the next call.</summary>
    public bool IsIdle => _session is null && _operations is { Count: 0, Refused.IsEmpty: true } && _queries.Count == 0 && _dead.IsEmpty;

    /// <summary>For how long a tick has no effect, unless another call comes first. Zero if the client needs regular ticks.</summary>
    public TimeSpan QuietFor(TimeSpan now)
    {
        var isBusy = _isClosing || _queries.Count > 0 || !_dead.IsEmpty || !_operations.AreQuiet;
        var isOverloaded = ShortestAdmittedWait(now) > TimeSpan.Zero;
        return !isBusy && !isOverloaded && _session?.QuietUntil is { } until && until > now ? until - now : TimeSpan.Zero;
    }

    /// <summary>An acquire that may wait less is refused for overload, unless its owner holds a lock. Zero without an overload.</summary>
    public TimeSpan ShortestAdmittedWait(TimeSpan now) => _operations.ShortestAdmittedWait(now);

    /// <summary>
    /// Whether a request for this lock is undecided, or its release is unconfirmed. If not, a later request is never refused because of an
    /// acquire that was given up in this session.
    /// </summary>
    public bool HasUnfinished(string name) => _operations.HasUnfinished(name);

    /// <summary>Acquires one lock, or several at once.</summary>
    /// <param name="now">The time on the client's monotonic clock.</param>
    /// <param name="operation">The caller's number for this operation; must be unique.</param>
    /// <param name="request">The locks, and whether to wait for them.</param>
    /// <param name="terms">The timeouts.</param>
    /// <param name="effects">Receives the effects.</param>
    public void Acquire(TimeSpan now, long operation, Acquire request, AcquireTerms terms, Effects effects)
    {
        CheckDeadline(now, effects);
        if (terms.Within is { } within && within != Session)
            effects.Tell(new NotAcquired(operation, AcquireFailure.OwnerLost));
        else
            Ask(now, new ClientOperation(operation, request, Support.Deadline.After(now, terms.Timeout),
                Support.Deadline.After(now, terms.AnswerWithin))
            {
                OwnerId = OwnerIdOf(request),
                Terms = terms,
            }, effects);
    }

    /// <summary>Performs an operator's request: revokes a lock, or ends a session.</summary>
    /// <param name="now">The time on the client's monotonic clock.</param>
    /// <param name="operation">The caller's number for this operation; must be unique.</param>
    /// <param name="request">A <see cref="ForceRelease"/> or an <see cref="Core.Sessions.EndSession"/>.</param>
    /// <param name="timeout">How long to wait for the answer.</param>
    /// <param name="effects">Receives the effects.</param>
    public void Revoke(TimeSpan now, long operation, Request request, TimeSpan timeout, Effects effects)
    {
        CheckDeadline(now, effects);
        Ask(now, new ClientOperation(operation, request, Support.Deadline.After(now, timeout), answerBy: now), effects);
    }

    /// <summary>Applies a command to a state machine of the application, at most once.</summary>
    /// <param name="now">The time on the client's monotonic clock.</param>
    /// <param name="operation">The caller's number for this operation; must be unique.</param>
    /// <param name="request">The command.</param>
    /// <param name="timeout">How long to wait for the answer. After a timeout the command may still be applied.</param>
    /// <param name="effects">Receives the effects.</param>
    public void Apply(TimeSpan now, long operation, ApplyCommand request, TimeSpan timeout, Effects effects)
    {
        CheckDeadline(now, effects);
        Ask(now, new ClientOperation(operation, request, Support.Deadline.After(now, timeout), answerBy: now), effects);
    }

    /// <summary>
    /// Releases a lock. A lock that is no longer held counts as released. A lock that was held for longer than its maximum counts as lost,
    /// even if no tick has noticed it yet.
    /// </summary>
    /// <param name="now">The time on the client's monotonic clock.</param>
    /// <param name="operation">The acquire.</param>
    /// <param name="note">A message to the next holder, if another owner waits; null for none.</param>
    /// <param name="effects">Receives the effects.</param>
    public void Release(TimeSpan now, long operation, string? note, Effects effects)
    {
        CheckDeadline(now, effects);
        if (_operations.Find(operation) is not { } held)
            effects.Tell(new ReleaseConfirmed(operation));
        else if (held.IsPastMaxHold(now))
            _operations.Lose([held], LossReason.HeldTooLong, effects);
        else if (held.State == OperationState.Held)
            _operations.Release(held, note);
    }

    /// <summary>Cancels an acquire or a query. If the lock is granted nevertheless, it is released.</summary>
    public void Cancel(TimeSpan now, long operation, Effects effects)
    {
        CheckDeadline(now, effects);
        _queries.Cancel(operation, effects);
        _operations.Refused.End(operation, AcquireFailure.Cancelled, effects);
        if (_operations.Find(operation) is not { } waiting)
            return;
        if (waiting.State == OperationState.Held)
            _operations.Release(waiting, note: null);
        else if (!waiting.IsAbandoned && waiting.State != OperationState.Releasing)
            _operations.Abandon(waiting, AcquireFailure.Cancelled, effects);
    }

    /// <summary>Sends a query to the state machine.</summary>
    /// <param name="now">The time on the client's monotonic clock.</param>
    /// <param name="query">The query; its client and secret are filled in.</param>
    /// <param name="timeout">How long to wait for the answer.</param>
    /// <param name="effects">Receives the effects.</param>
    /// <param name="only">The only node to ask; null for any node.</param>
    /// <remarks>
    /// A query for the outcome of a request waits while the request's session is lost but not yet ended in the group: the answer would
    /// still be "held".
    /// </remarks>
    public void Ask(TimeSpan now, Query query, TimeSpan timeout, Effects effects, NodeId? only = null)
    {
        CheckDeadline(now, effects);
        Func<bool>? isHeldBack = query is RequestQuery { Request.Session: var session } ? () => _dead.Contains(session) : null;
        _queries.Add(query.Id, query with { Client = self, Secret = secret }, Support.Deadline.After(now, timeout), effects, only,
            isHeldBack);
    }

    /// <summary>Asks a node for its view of the group.</summary>
    public void QueryStatus(TimeSpan now, long query, TimeSpan timeout, Effects effects, NodeId? only = null) =>
        _queries.Add(query, new StatusQuery(self, query) { Secret = secret }, Support.Deadline.After(now, timeout), effects, only);

    /// <summary>Ends the session. No further requests are accepted. Locks that are still held are lost, so their delays apply.</summary>
    public void Close(TimeSpan now, Effects effects)
    {
        _isClosing = true;
        CheckDeadline(now, effects);
        _operations.Lose(_operations.PastMaxHold(now), LossReason.HeldTooLong, effects);
        _operations.Lose(_operations.HeldWithDelay(), LossReason.SessionEnded, effects);
        _operations.AbandonUnsent(AcquireFailure.Closed, effects);
        if (_session is null)
            effects.Tell(new Closed(IsConfirmed: _dead.IsEmpty));
    }

    /// <summary>Handles a message from the group.</summary>
    public void Receive(TimeSpan now, RoleAddress from, IMessage message, Effects effects)
    {
        CheckDeadline(now, effects);
        if (message is ReplicaAnswer { Applied: var applied })
            Seen = See(from.Node, applied);
        switch (message)
        {
            case SessionOpened opened:
                Prefer(from);
                OnOpened(now, opened, effects);
                break;
            case SessionAnswers answers:
                Prefer(from);
                OnAnswers(now, answers, effects);
                break;
            case KeepAliveAnswer answer when answer.Session == Session:
                _target = from.Node;
                _session!.Acknowledge(now, answer.Number);
                _session.HeardBy = from.Node;
                break;
            case SessionEnded ended when ended.Session == Session:
                End(effects, ended.By);
                break;
            case SessionEnded ended:
                _dead.End(ended.Session);
                break;
            case NotPermitted refused when refused.Session == Session:
                _operations.Refuse(refused.Sequence, effects);
                break;
            case Overloaded overloaded:
                Prefer(from);
                BackOff(now, overloaded.Taken);
                break;
            case SessionRefused refused when _opener.SentAt(refused.Nonce) is not null:
                _refusedFor = refused.Limit;
                BackOff(now, taken: 0);
                break;
            case Unavailable { Leader: { } leader } when MayFollowRedirect(now):
                _followAt = now + settings.RetryInterval / 4;
                _target = leader;
                _session?.Redirect(now);
                _operations.Requests.RetryAll();
                _queries.RetryAll();
                _dead.RetryBy(now);
                break;
            case Unavailable { Leader: null } when !backoff.IsBackingOff(now):
                RetryBy(now + settings.RetryInterval / 4);
                break;
            case QueriesHeld held:
                _queries.Hold(now, from.Node, held);
                break;
            case IQueryAnswer answer:
                _queries.Answer(answer, effects);
                break;
        }
    }

    /// <summary>The connection to a voter was closed, so what was sent to it is probably lost.</summary>
    public void Suspect(TimeSpan now, NodeId node)
    {
        _queries.Reclaim(now, node);
        if (node != _target || backoff.IsBackingOff(now))
            return;
        _target = AnyNode;

        // Not at once: a voter that has not noticed it yet would forward the requests to the same node.
        RetryBy(now + settings.RetryInterval / 16);
    }

    /// <summary>Handles the passage of time: deadlines, timeouts and resends.</summary>
    public void Tick(TimeSpan now, Effects effects)
    {
        CheckDeadline(now, effects);
        _operations.Refused.Report(now, effects);
        foreach (var late in _operations.TimedOut(now))
        {
            var isHeard = _session is { } session && now < session.SuspendedFrom;
            if (_session is null && _refusedFor is { } limit)
                _operations.Abandon(late, AcquireFailure.TooManySessions, effects, limit);
            else if (isHeard && late.State == OperationState.Waiting)
                _operations.TimeOut(now, late, AcquireFailure.TimedOut, effects);
            else if (isHeard && late.State == OperationState.New)
                _operations.TimeOut(now, late, AcquireFailure.Overloaded, effects);
            else
                _operations.TimeOut(now, late, backoff.IsRefused ? AcquireFailure.Overloaded : AcquireFailure.Unavailable, effects);
        }

        _operations.Lose(_operations.PastMaxHold(now), LossReason.HeldTooLong, effects);
        _queries.Reclaim(now);
        Flush(now, effects);
    }

    /// <summary>
    /// The number of the owner that makes a request; 0 for an owner of its own. When an owner loses a lock, its other pending acquires
    /// fail.
    /// </summary>
    protected virtual long OwnerIdOf(Acquire request) => request.OwnerId;

    /// <summary>What this client has seen after an answer of a node that included the log up to an index.</summary>
    protected virtual LogIndex See(NodeId node, LogIndex applied) => LogIndex.Max(Seen, applied);

    /// <summary>Whether to go where a node says that the leader is. Nodes that disagree must not send a client to and fro.</summary>
    protected virtual bool MayFollowRedirect(TimeSpan now) => now >= _followAt;

    /// <summary>Creates the keeper of a newly opened session.</summary>
    protected virtual SessionKeeper NewSessionKeeper(SessionId session, TimeSpan openSentAt) => new(session, openSentAt, settings);

    private void Ask(TimeSpan now, ClientOperation asked, Effects effects)
    {
        if (_isClosing)
            effects.Tell(new NotAcquired(asked.Id, AcquireFailure.Closed));
        else if (_operations.IsFull)
            effects.Tell(new NotAcquired(asked.Id, AcquireFailure.TooManyHere));
        else if (_session is null)
            _operations.Add(asked);
        else
            _operations.AddToSession(now, asked, effects);
    }

    private void CheckDeadline(TimeSpan now, Effects effects)
    {
        if (_session is not null && now >= _session.Deadline)
            EndSession(effects);
    }

    private void OnOpened(TimeSpan now, SessionOpened opened, Effects effects)
    {
        if (_session is not null || _opener.SentAt(opened.Nonce) is not { } sentAt)
        {
            // This answers a redundant attempt: another one was answered first. End the session, or it would count against the limits until
            // it expired.
            if (opened.Session != Session)
                _dead.Add(opened.Session);
            return;
        }

        _opener.Done(now);
        _refusedFor = null;
        backoff.Answer(1);
        _session = NewSessionKeeper(opened.Session, sentAt);
        CheckDeadline(now, effects);
        if (_session is not null)
            _operations.Begin(opened.Session);
    }

    private void OnAnswers(TimeSpan now, SessionAnswers answers, Effects effects)
    {
        Invariant.Require(_session is null || now < _session.Deadline, "No answer is handled after the session's deadline.");
        var count = 0;
        foreach (var answer in answers.Items.Where(a => a.Session == Session))
            count += _operations.Answer(now, answer, _isClosing, effects) ? 1 : 0;
        if (count > 0)
            backoff.Answer(count);
    }

    /// <summary>
    /// Ends the session because its deadline has passed, by the clock of this client or of its actor. Its locks are lost.
    /// </summary>
    public void EndSession(Effects effects)
    {
        if (_session is { } lost)
            _dead.Add(lost.Session);
        End(effects, by: null);
    }

    private void End(Effects effects, string? by)
    {
        _session = null;
        _target = AnyNode;
        _operations.End(effects, by);
        if (_isClosing)
            effects.Tell(new Closed(IsConfirmed: _dead.IsEmpty));
    }
}

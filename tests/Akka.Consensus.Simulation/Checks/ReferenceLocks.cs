using System.Text;
using Akka.Consensus.Core;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;

namespace Akka.Consensus.Simulation.Checks;

/// <summary>
/// The table's response to a command, used to recognize refusals due to a byte limit. The reference does not count bytes exactly. It
/// accepts such a refusal only if its own estimate is a substantial part of the limit.
/// </summary>
/// <param name="OfSession">Why a session was not opened; null if it was.</param>
/// <param name="Answer">The answer to a request; null for none.</param>
/// <param name="HasEnded">Whether a session ended. A request that ends its own session gets no answer, but was not refused.</param>
internal readonly record struct ByteRefusal(TableLimit? OfSession, Answer? Answer, bool HasEnded);

/// <summary>The answer that a request should get.</summary>
/// <param name="Request">The request.</param>
/// <param name="Kind">The type of the answer.</param>
/// <param name="Whole">The whole answer; null where tokens and queue positions are checked separately.</param>
internal readonly record struct ExpectedAnswer(RequestId Request, Type Kind, Answer? Whole = null);

/// <summary>
/// A simple reference model of the lock service: each name has a list of holders and a queue of waiters. It is written independently of the
/// product's tables, which are compared with it. It does not generate tokens, but adopts the ones it observes.
/// </summary>
internal sealed class ReferenceLocks(TableLimits limits)
{
    private readonly SortedDictionary<SessionId, Session> _sessions = [];
    private readonly ReferenceQueues _lines = new(limits.Upgrades);
    private readonly List<ExpectedAnswer> _answers = [];

    // The version in effect of each state machine that is installed; 0 before its first check.
    private readonly Dictionary<string, int> _stateMachines = [];
    private LogIndex _index;

    private ByteRefusal _refusal;

    /// <summary>An expected answer: the whole answer, or only its type.</summary>
    private readonly record struct Said(Type Kind, Answer? Whole)
    {
        public static implicit operator Said(Answer whole) => new(whole.GetType(), whole);

        public static implicit operator Said(Type kind) => new(kind, null);
    }

    private sealed class Session(ClientId client, ClientSecret secret)
    {
        public ClientId Client { get; } = client;

        public Dictionary<long, Said> Answers { get; } = [];

        public Int128 Forgotten { get; set; }

        /// <summary>The acquires that were revoked and never released. The client may not know of the revocation.</summary>
        public HashSet<long> RevokedLocks { get; } = [];

        public bool IsInWindow(long sequence, int window) => sequence > Forgotten && sequence <= Forgotten + window;

        /// <summary>Whether a command comes from the session's own client.</summary>
        public bool IsOwn(ClientSecret shown) => shown.High == secret.High && shown.Low == secret.Low;
    }

    /// <summary>The locks that are held.</summary>
    public IEnumerable<string> Held => _lines.Held;

    /// <summary>All acquires that hold or wait.</summary>
    public IReadOnlyList<ReferenceClaim> Claims => _lines.All;

    /// <summary>The locks that have waiters.</summary>
    public IEnumerable<string> Awaited => _lines.Awaited;

    /// <summary>The token whose lock delay the last command ended at an operator's request; null for none.</summary>
    public FencingToken? Freed { get; private set; }

    public bool IsOpen(SessionId session) => _sessions.ContainsKey(session);

    public IReadOnlyList<ReferenceClaim> Holders(string name) => _lines.Holders(name);

    public IReadOnlyList<ReferenceClaim> Waiting(string name) => _lines.Waiting(name);

    /// <summary>The claims that block a waiter on a lock.</summary>
    public IEnumerable<ReferenceClaim> WaitedFor(ReferenceClaim waiter, string name) => _lines.BlockersOf(waiter, waiter.Demand(name));

    /// <summary>Evaluates a condition with a refused request temporarily added to the queues in which it would have waited.</summary>
    public bool IsTrueWith(ReferenceClaim refused, Func<bool> condition)
    {
        _lines.Enqueue(refused);
        var isTrue = condition();
        _lines.Remove(refused);
        return isTrue;
    }

    /// <summary>Whether a lock is in a lock delay, because its last holder was lost.</summary>
    public bool HasLockDelay(string name) => _lines.HasLockDelay(name);

    /// <summary>Whether any waiter could be granted all its locks.</summary>
    public bool IsAnyoneServable => _lines.NextServable() is not null;

    /// <param name="index">The log index of the command.</param>
    /// <param name="command">The command.</param>
    /// <param name="tokens">Returns the token with which a request holds a lock before the command.</param>
    /// <param name="refusal">The table's response to the command.</param>
    /// <returns>The expected answers, in any order.</returns>
    public IReadOnlyList<ExpectedAnswer> Apply(LogIndex index, Command command, Func<string, RequestId, FencingToken?> tokens,
        ByteRefusal refusal)
    {
        _answers.Clear();
        _index = index;
        Freed = null;
        _refusal = refusal;
        switch (command)
        {
            case OpenSession open when HasRoomFor(open):
                _sessions.Add(new SessionId(index.Value), new Session(open.Client, open.Secret));
                break;
            case CloseSession close when !_sessions.TryGetValue(close.Session, out var closing) || closing.IsOwn(close.Secret):
                End(close.Session, close.IsLost, tokens);
                break;
            case ExpireSession expire:
                End(expire.Session, isLost: true, tokens);
                break;
            case EndDelay end:
                _lines.EndDelay(end.Token, end.At);
                Serve();
                break;
            case InstallStateMachine install:
                _stateMachines.TryAdd(install.Name, 0);
                break;
            case CheckMachine check:
                _stateMachines[check.Name] = Math.Max(_stateMachines[check.Name], check.Terms.Version);
                break;
            case SessionRequest request:
                Apply(request, tokens);
                break;
        }

        return [.. _answers];
    }

    private void End(SessionId session, bool isLost, Func<string, RequestId, FencingToken?> tokens)
    {
        _sessions.Remove(session);
        foreach (var claim in _lines.All.Where(c => c.Owner.Session == session).ToList())
            Remove(claim, isLost, tokens);
        Serve();
    }

    private void Remove(ReferenceClaim claim, bool isLost, Func<string, RequestId, FencingToken?> tokens)
    {
        if (isLost && claim.IsHeld && claim.Request.Delay > TimeSpan.Zero)
        {
            foreach (var demand in claim.Request.Demands)
                _lines.KeepBack(demand.Name, tokens(demand.Name, claim.Owner)!.Value, _index);
        }

        _lines.Remove(claim);
    }

    private void Serve()
    {
        while (_lines.NextServable() is { } next)
        {
            _lines.Grant(next);
            _answers.Add(new ExpectedAnswer(next.Owner, typeof(Granted)));
        }
    }

    private void Apply(SessionRequest request, Func<string, RequestId, FencingToken?> tokens)
    {
        if (!_sessions.TryGetValue(request.Session, out var session) || !session.IsOwn(request.Secret))
            return;
        session.Forgotten = Int128.Max(session.Forgotten, request.Acknowledged);
        if (!session.IsInWindow(request.Sequence, limits.Window))
            return;
        if (!session.Answers.TryGetValue(request.Sequence, out var answer))
        {
            if (request.Sequence - session.Forgotten > 1 && HasNoRoomForAnswer(request.Session))
                return;
            answer = Apply(session, request, tokens);
            session.Answers.Add(request.Sequence, answer);
        }

        // A request that ends its own session gets no answer.
        if (!IsOpen(request.Session))
            return;
        _answers.Add(new ExpectedAnswer(new RequestId(request.Session, request.Sequence), answer.Kind, answer.Whole));
    }

    private bool HasRoomFor(OpenSession open) => _sessions.Count < (open.IsOperators ? limits.Sessions : limits.NonOperatorSessions)
        && _sessions.Values.Count(s => s.Client == open.Client) < limits.SessionsOfClient
        && !(_refusal.OfSession is TableLimit.BytesOfClient && IsGoodPart(BytesOf(open.Client), limits.BytesOfClient))
        && !(_refusal.OfSession is TableLimit.Bytes && IsGoodPart(_sessions.Keys.Sum(BytesOf), limits.Bytes));

    /// <summary>Whether the table refused a request because of a byte limit, and the refusal is plausible.</summary>
    private bool IsRefusedForBytes(SessionId session) => _refusal.Answer switch
    {
        TooManyRequests { Limit: TableLimit.BytesOfSession } => IsGoodPart(BytesOf(session), limits.BytesOfSession),
        TooManyRequests { Limit: TableLimit.BytesOfClient } => IsGoodPart(BytesOf(_sessions[session].Client), limits.BytesOfClient),
        TooManyRequests { Limit: TableLimit.Bytes } => IsGoodPart(_sessions.Keys.Sum(BytesOf), limits.Bytes),
        _ => false,
    };

    /// <summary>Whether there may be no room for a note to the next holder. The note is then omitted.</summary>
    public bool MayLackRoom(SessionId session) => IsOpen(session) && (IsGoodPart(BytesOf(session), limits.BytesOfSession)
        || IsGoodPart(BytesOf(_sessions[session].Client), limits.BytesOfClient) || IsGoodPart(_sessions.Keys.Sum(BytesOf), limits.Bytes));

    /// <summary>Whether there may have been no room for a request's answer.</summary>
    private bool HasNoRoomForAnswer(SessionId session) => _refusal is { Answer: null, HasEnded: false }
        && (IsGoodPart(_sessions[session].Answers.Count * 400, limits.AnswerBytesOfSession)
        || IsGoodPart(_sessions.Keys.Sum(BytesOf), limits.Bytes));

    private static bool IsGoodPart(long bytes, long limit) => 4 * bytes >= limit;

    private long BytesOf(ClientId client) => _sessions.Where(s => s.Value.Client == client).Sum(s => BytesOf(s.Key));

    /// <summary>An independent estimate: the strings, the objects that hold them, and one more claim for the refused request.</summary>
    private long BytesOf(SessionId session) => 4_000 + _sessions[session].Answers.Count * 400
        + _lines.All.Where(c => c.Owner.Session == session).Sum(BytesOf);

    /// <summary>A claim that requests a lock delay reserves the bytes for it from the start.</summary>
    private static long BytesOf(ReferenceClaim claim) => 400 + 2 * (claim.Request.Value?.Length ?? 0)
        + claim.Request.Demands.Sum(d => 300 + 2 * d.Name.Length + (claim.Request.Delay > TimeSpan.Zero ? 500 + 2 * d.Name.Length : 0));

    private Said Apply(Session session, SessionRequest request, Func<string, RequestId, FencingToken?> tokens)
    {
        switch (request.Body)
        {
            case EndSession end:
                var wasOpen = IsOpen(end.Session);
                if (wasOpen)
                    End(end.Session, isLost: true, tokens);
                return new EndSessionAnswer(wasOpen);
            case Core.Locks.Acquire when ExceededRequestLimit(request.Session, session) is { } limit:
                return new TooManyRequests(limit);
            case Acquire acquire:
                return Acquire(new ReferenceClaim(new RequestId(request.Session, request.Sequence), acquire));
            case Release release:
                session.RevokedLocks.Remove(release.Sequence);
                var held = _lines.Find(new RequestId(request.Session, release.Sequence));
                if (held is not { IsHeld: true } || held.Request.Name != release.Name || tokens(release.Name, held.Owner) != release.Token)
                    return new NotHeld();
                Remove(held, release.IsLost, tokens);
                Serve();
                return new Released();
            case CancelAcquire cancel when cancel.Sequence >= request.Sequence:
                return new NotHeld();
            case CancelAcquire cancel:
                if (_lines.Find(new RequestId(request.Session, cancel.Sequence)) is { } claim)
                {
                    if (claim.IsHeld)
                        return typeof(Granted);
                    _lines.Remove(claim);
                    Serve();
                }

                if (session.IsInWindow(cancel.Sequence, limits.Window))
                    session.Answers.TryAdd(cancel.Sequence, new Cancelled());
                return new Cancelled();
            case RefuseCommand refused:
                return new NoSuchStateMachine(refused.Reason);
            case ApplyCommand apply:
                return Apply(MachineAddress.Parse(apply.StateMachine), apply.Command.Bytes.Span);
            case ForceRelease force:
                return Revoke(force, tokens);
            default:
                throw new InvalidOperationException($"the reference does not know {request.Body}");
        }
    }

    private Said Apply(MachineAddress address, ReadOnlySpan<byte> command)
    {
        if (!_stateMachines.TryGetValue(address.Name, out var version) || address.Version > Math.Max(1, version))
            return new NoSuchStateMachine(version == 0 ? Refusal.NotInstalled : Refusal.Version);
        var throws = address.Name == Chain.Name && (command.Length < sizeof(long) || (command[0] & 7) == 0);
        return throws ? new CommandFailed() : typeof(CommandResult);
    }

    private Said Acquire(ReferenceClaim claim)
    {
        if (!MakesSense(claim.Request))
            return new BadName();
        foreach (var demand in claim.Request.Demands)
        {
            if (_lines.PermitsOf(demand.Name) is { } permits && permits != demand.Permits)
                return new Mismatch(demand.Name, permits);
            if (demand.Permits == 0 && _lines.Holders(demand.Name).Count(h => h.IsOf(claim)) >= limits.Reentries)
                return new TooManyReentries(demand.Name);
        }

        if (!_lines.IsServableAtOnce(claim) && !claim.Request.Waits)
            return new Denied(_lines.BlockerOf(claim) is { } blocker ? _sessions[blocker.Owner.Session].Client.Value : "");
        if (_lines.All.Count(c => c.Owner.Session == claim.Owner.Session) >= limits.RequestsOfSession)
            return new TooManyRequests(TableLimit.RequestsOfSession);
        if (_lines.All.Count >= limits.Requests)
            return new TooManyRequests(TableLimit.Requests);
        if (IsRefusedForBytes(claim.Owner.Session))
            return _refusal.Answer!;
        if (_lines.IsServableAtOnce(claim))
        {
            _lines.Grant(claim);
            return typeof(Granted);
        }

        _lines.Enqueue(claim);
        if (!_lines.WaitsForItself(claim))
            return typeof(Queued);
        _lines.Remove(claim);
        return typeof(Deadlock);
    }

    /// <summary>
    /// The limit that another request of a session would exceed. Revoked locks that the client may not know of count as requests.
    /// </summary>
    private TableLimit? ExceededRequestLimit(SessionId id, Session session)
    {
        var takenAway = _sessions.Values.Sum(s => s.RevokedLocks.Count);
        if (takenAway == 0)
            return null;
        if (session.RevokedLocks.Count + _lines.All.Count(c => c.Owner.Session == id) >= limits.RequestsOfSession)
            return TableLimit.RequestsOfSession;
        return takenAway + _lines.All.Count >= limits.Requests ? TableLimit.Requests : null;
    }

    private static bool MakesSense(Acquire request)
    {
        var demands = request.Demands.ToList();
        return request.OwnerId >= 0 && request.Delay.Ticks is >= 0 and <= TimeSpan.TicksPerDay && demands.All(MakesSense)
            && demands.Count <= 64 && demands.DistinctBy(d => d.Name).Count() == demands.Count;
    }

    private static bool MakesSense(LockDemand demand)
    {
        var bytes = Encoding.UTF8.GetBytes(demand.Name);
        if (bytes.Length is 0 or > 512 || Encoding.UTF8.GetString(bytes) != demand.Name)
            return false;
        return demand.Mode switch
        {
            LockMode.Permits => 1 <= demand.Count && demand.Count <= demand.Permits,
            LockMode.Exclusive or LockMode.Shared or LockMode.Upgradeable => (demand.Count, demand.Permits) == (0, 0),
            _ => false,
        };
    }

    private Said Revoke(ForceRelease force, Func<string, RequestId, FencingToken?> tokens)
    {
        var found = _lines.Holders(force.Name).FirstOrDefault(h => tokens(force.Name, h.Owner) == force.Token);
        if (found is null || force.Target == ForceTarget.Delay)
        {
            if (force.Target == ForceTarget.Grant || !_lines.Free(force.Name, force.Token))
                return new NotHeld();
            Freed = force.Token;
            Serve();
            return new Released();
        }

        // The owner's waiting requests are revoked too.
        var waits = _lines.All.Where(c => !c.IsHeld && c.IsOf(found));
        foreach (var claim in _lines.Holders(force.Name).Where(h => h.IsOf(found)).Concat(waits).ToList())
        {
            Remove(claim, isLost: true, tokens);
            _sessions[claim.Owner.Session].RevokedLocks.Add(claim.Owner.Sequence);
            _answers.Add(new ExpectedAnswer(claim.Owner, typeof(Revoked)));
        }

        Serve();
        return new Released();
    }
}

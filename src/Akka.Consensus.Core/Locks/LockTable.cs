using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Locks;

/// <summary>
/// The locks, with their holders and waiters. Waiters are served in order of arrival. Deterministic: all replicas have the same state at
/// the same log index.
/// </summary>
/// <remarks>
/// A request for several locks joins all their queues at the same log index. It holds none of the locks until it is first in every queue
/// and all are free. So two such requests cannot wait for each other, and later requests wait behind it as behind any other.
/// </remarks>
internal partial class LockTable
{
    private readonly LockStore _store;
    private readonly DelayIndex _delays;
    private readonly List<Notice> _notices = [];
    private readonly List<LockEvent> _events = [];
    private readonly ClaimQuota _quota;
    private long _lastNumber;
    private ReleaseNote? _note;

    /// <summary>The note of a release for the next holder of one of the released locks.</summary>
    private readonly record struct ReleaseNote(string Text, HashSet<NamedLock> Locks);

    /// <summary>An empty table.</summary>
    /// <param name="limits">The limits of the table.</param>
    public LockTable(TableLimits limits)
    {
        Limits = limits;
        _store = new LockStore(limits.RecentLocks);
        _quota = new ClaimQuota(limits, Usage, _store);
        _delays = new DelayIndex(_store, Usage);
        _revoked = new RevokedGrants(Usage);
        _hasEnoughPermits = HasEnoughPermits;
        _describe = session => Usage.ClientOf(session).Value;
    }

    /// <summary>The limits of the table.</summary>
    public TableLimits Limits { get; }

    /// <summary>The memory in use, by session and by client. <see cref="SessionTable"/> registers the sessions here.</summary>
    public SessionUsage Usage { get; } = new();

    /// <summary>The number of requests that hold or wait for a lock.</summary>
    public int Count => _store.ClaimCount;

    /// <summary>The names in use. A name without holders, waiters and delays is removed.</summary>
    public IEnumerable<string> Names => _store.Locks.Select(l => l.Name);

    /// <summary>The lock delays, oldest grant first. After its holder was lost, a lock is not granted for a while.</summary>
    public IReadOnlyCollection<LockDelay> Delays => _delays.All;

    /// <summary>The time on this replica's clock when the next entries are applied. Only for display: nothing else depends on it.</summary>
    /// <remarks><see cref="History.NoTime"/> for entries of the past.</remarks>
    public TimeSpan Now { get; set; }

    /// <summary>The messages to owners since the last <see cref="TakeNotices"/>.</summary>
    public IReadOnlyList<Notice> Notices => _notices;

    /// <summary>The events since the last <see cref="TakeChanges"/>, which moves them to the history.</summary>
    public IReadOnlyList<LockEvent> Events => _events;

    /// <summary>Grants the locks to a new owner, or adds the request to their queues. The answer tells if the request is refused.</summary>
    public Answer Acquire(LogIndex index, RequestId owner, Acquire request, Func<SessionId, string> describe)
    {
        if (!request.IsSound)
            return new BadName();
        var claim = NewClaim(owner, request);
        var answer = GrantOrQueue(index, claim, request, describe);
        _store.PackLater(claim.Places[0].Lock);
        return answer;
    }

    /// <summary>Releases all locks of an acquire, if the token is the holder's, and grants them to the next waiters.</summary>
    public Answer Release(LogIndex index, SessionId session, Release request)
    {
        if (_store.Find(ReleaseTarget(session, request)) is not { IsHeld: true } claim || claim.Places[0].Lock.Name != request.Name
            || !MayRelease(claim.Token, request.Token))
            return new NotHeld();
        Record(index, request.IsLost ? LockEventKind.Lost : LockEventKind.Released, claim, request.Note);
        _note = request.Note is { } text ? new ReleaseNote(text, [.. claim.Places.ToArray().Select(p => p.Lock)]) : null;
        RemoveHolder(index, claim, request.IsLost);
        GrantToWaiters(index, claim);
        _note = null;
        return new Released();
    }

    /// <summary>Withdraws a waiting request. A request that was granted meanwhile keeps the lock, and the answer says so.</summary>
    public Answer Cancel(LogIndex index, SessionId session, CancelAcquire request)
    {
        var owner = new RequestId(session, request.Sequence);
        if (_store.Find(owner) is not { } claim)
            return new Cancelled();
        if (claim.IsHeld)
            return claim.Answer();
        if (MayCancelWaiter(owner))
        {
            Record(index, LockEventKind.Cancelled, claim);
            RemoveWaiter(claim);
            GrantToWaiters(index, claim);
        }

        return new Cancelled();
    }

    /// <summary>
    /// Takes a lock away from the owner that holds it with a token. The owner loses all its holds of this lock, the other locks that it got
    /// in the same requests, and its place in every queue. Or it ends the lock delay: see <see cref="ForceRelease.Target"/>.
    /// </summary>
    /// <remarks>
    /// The owner's waiting requests are withdrawn too: its client may hang, which may be why the lock is taken away, and would then never
    /// release a new grant. In contrast, an owner that itself releases its part of a lock while it waits for the whole lock keeps its
    /// priority. It could have kept the part, and no other waiter would have been served sooner.
    /// </remarks>
    public Answer Revoke(LogIndex index, ForceRelease request)
    {
        if (_store.Find(request.Name) is not { } named)
            return new NotHeld();
        var found = named.Holders.FirstOrDefault(h => h.At(named).Token == request.Token);
        if (found is null || request.Target == ForceTarget.Delay)
            return ForceEndDelay(index, named, request);
        var taken = named.Holders.Where(h => h.OwnerId == found.OwnerId).ToList();
        var waiting = _store.ClaimsOf(found.OwnerId).Where(c => !c.IsHeld && CancelsWaiterOnRevoke(c.Owner)).ToList();
        foreach (var claim in taken)
        {
            Record(index, LockEventKind.Revoked, claim, request.By);
            RemoveHolder(index, claim, isLost: true);
            _notices.Add(new Notice(claim.Owner, new Revoked(request.By)));
        }

        foreach (var claim in waiting)
        {
            Record(index, LockEventKind.Cancelled, claim);
            RemoveWaiter(claim);
            _notices.Add(new Notice(claim.Owner, new Revoked(request.By)));
        }

        GrantToWaiters(index, [.. taken, .. waiting]);
        return new Released();
    }

    /// <summary>Releases everything that a session holds, and withdraws its waiting requests.</summary>
    /// <param name="index">The log index.</param>
    /// <param name="session">The session.</param>
    /// <param name="isLost">Whether the locks are lost and not released. Then lock delays apply.</param>
    public void EndSession(LogIndex index, SessionId session, bool isLost)
    {
        var claims = _store.FindAll(session);

        // Withdraw waiting requests first: the session's locks must not pass to another request of the same session.
        foreach (var claim in claims.Where(c => !c.IsHeld))
        {
            Record(index, LockEventKind.Cancelled, claim);
            RemoveWaiter(claim);
        }

        foreach (var claim in claims.Where(c => c.IsHeld))
        {
            Record(index, isLost ? LockEventKind.Lost : LockEventKind.Released, claim);
            RemoveHolder(index, claim, isLost);
        }

        GrantToWaiters(index, claims);
    }

    /// <summary>Ends a lock delay. Does nothing if the lock was lost again meanwhile, because that started the delay again.</summary>
    public void EndDelay(LogIndex index, EndDelay end)
    {
        // Format 1 stored the index of a loss neither in snapshots nor in this command.
        if (_delays.Find(end.Token) is { } delay && (delay.At == end.At || delay.At == LogIndex.Zero || end.At == LogIndex.Zero))
            EndDelay(index, delay, by: null);
    }

    /// <inheritdoc cref="LockStore.CountPacked"/>
    public (int Count, long Bytes) CountPacked() => _store.CountPacked();

    /// <summary>The grant of a request; null if it holds no lock.</summary>
    public Granted? GrantOf(RequestId owner) => _store.Peek(owner) is { IsHeld: true } claim ? claim.Answer() : null;

    /// <summary>The state of a request.</summary>
    public RequestState StateOf(RequestId owner) =>
        _store.Peek(owner) is { } claim ? claim.IsHeld ? RequestState.Held : RequestState.Waiting : RequestState.Gone;

    /// <summary>How many requests of a session hold or wait for a lock.</summary>
    public int CountOf(SessionId session) => _store.CountOf(session);

    /// <summary>The held locks with names after a given name, in ordinal order.</summary>
    public IEnumerable<LockView> View(string? only, string after) =>
        Scan(only, after).Where(l => l.Held is not null).Select(l => l.Held!.Value);

    /// <summary>The locks in use with names after a given name, in ordinal order. <c>Held</c> is null for a lock without holders.</summary>
    public IEnumerable<(string Name, LockView? Held)> Scan(string? only, string after)
    {
        var locks = only is null ? _store.After(after) : _store.Peek(only) is { } one ? [one] : [];
        return locks.Select(l => (l.Name, l.Holders.Count > 0 ? LockViews.Of(l) : default(LockView?)));
    }

    /// <summary>The holders of a lock, in the order of their grants.</summary>
    public IEnumerable<ClaimView> HoldersOf(string name) =>
        _store.Peek(name) is { } named ? named.Holders.Select(c => LockViews.Of(named, c)) : [];

    /// <summary>The waiters for a lock, in the order of the queue.</summary>
    public IEnumerable<ClaimView> WaitingFor(string name) =>
        _store.Peek(name) is { } named ? named.Waiters.Select(c => LockViews.Of(named, c)) : [];

    /// <summary>The delays of a lock, oldest grant first.</summary>
    public IEnumerable<LockDelay> DelaysOf(string name) => _store.Peek(name) is { HasLockDelay: true } named ? _delays.Of(named) : [];

    /// <summary>The number of waiters for a lock.</summary>
    public int CountWaiting(string name) => _store.Peek(name)?.Waiters.Count ?? 0;

    private void RemoveWaiter(Claim claim)
    {
        foreach (var place in claim.Places)
            LeaveQueue(place.Lock, claim);
        Remove(claim);
    }

    private void RemoveHolder(LogIndex index, Claim claim, bool isLost)
    {
        foreach (var place in claim.Places)
        {
            place.Lock.RemoveHolder(claim);
            if (isLost && HasLockDelay(claim.Delay))
            {
                var client = Usage.ClientOf(claim.Owner.Session);
                var delay = new LockDelay(place.Token, place.Lock.Name, claim.Delay, index) { Client = client };
                _delays.Begin(Lost(_delays.Find(place.Token), delay), Now);
            }
        }

        Remove(claim);
    }

    private Answer ForceEndDelay(LogIndex index, NamedLock named, ForceRelease request)
    {
        List<LockDelay> meant = named.HasLockDelay ? [.. _delays.Of(named).Where(d => MayEndDelay(d.Token, request))] : [];
        foreach (var delay in meant)
            EndDelay(index, delay, request.By);
        return meant.Count > 0 ? new Released() : new NotHeld();
    }

    private void EndDelay(LogIndex index, LockDelay delay, string? by)
    {
        var named = _delays.End(delay);
        Record(new LockEvent(index, LockEventKind.DelayEnded, delay.Name, default, delay.Token, by));
        _freed.Enqueue(named);
        GrantFreed(index);
    }

    private void Register(Claim claim, Caller? caller)
    {
        if (caller is not null)
            _callers.Add(claim.Owner, caller);
        foreach (var place in claim.Places)
            _store.Add(place.Lock);
        Add(claim);
    }

    private void Record(Claim claim, string note)
    {
        claim.SetNote(note);
        Usage.AddLocks(claim.Owner.Session, Footprint.Of(note));
    }

    private void Add(Claim claim)
    {
        _store.Add(claim);
        Usage.AddLocks(claim.Owner.Session, claim.Bytes, claim.DelayBytes);
    }

    private void Remove(Claim claim)
    {
        _callers.Remove(claim.Owner);
        if (_store.Remove(claim))
            Usage.AddLocks(claim.Owner.Session, -claim.Bytes, -claim.DelayBytes);
    }

    private void Record(LogIndex index, LockEventKind kind, Claim claim, string? text = null, bool hasWaited = false)
    {
        foreach (var place in claim.Places)
        {
            Record(new LockEvent(index, kind, place.Lock.Name, claim.Owner, place.Token, text ?? claim.Value));
            Tally(kind, claim, place.Lock.Name, text, hasWaited || kind == LockEventKind.Cancelled);
        }
    }
}

using Akka.Consensus.Core.Sessions;

namespace Akka.Consensus.Core.Locks;

// Who waits for whom, and what has happened lately. All of it is only for display.
internal partial class LockTable
{
    private const int MaxLocksExamined = 256;
    private const int MaxWaitersExamined = 128;
    private const int MaxObstacles = 8;
    private const int MaxRequestsExamined = 64;

    private readonly HashSet<NamedLock> _contended = [];
    private readonly PrefixCounts _counts = new();
    private readonly Incidents _deadlocks = new(IncidentKind.Deadlock);
    private readonly Incidents _losses = new(IncidentKind.Loss);
    private Callers _callers = new();
    private TimeSpan? _caughtUpAt;

    // The operator who is ending a session. The events of its locks are replicated state, and do not name one.
    private string? _endedBy;

    /// <summary>What the claims of one piece of work have in common. Few callers name an owner, but many have a trace.</summary>
    private readonly record struct Work(OwnerId Owner, string? Trace);

    public string? NodeOf(SessionId session) => _callers.NodeOf(session);

    public void CaughtUpAt(TimeSpan now) => _caughtUpAt = now;

    /// <summary>
    /// The application's locks come first, because a member of a cluster may hold thousands of leases. Among them, those with a lock delay
    /// come first, because they stay unavailable if the session is ended.
    /// </summary>
    public IReadOnlyList<ListedRequest> ExamplesOf(SessionId session) =>
    [
        .. _store.SomeOf(session, MaxRequestsExamined).OrderBy(claim => claim.Delay == TimeSpan.Zero)
            .Select(claim => new ListedRequest(claim.Places[0].Lock.Name, _callers.Of(claim.Owner)?.Label, claim.IsHeld))
            .OrderBy(request => request.Name.StartsWith("akka.", StringComparison.Ordinal)).Take(ListedSession.MaxExamples),
    ];

    /// <summary>The caller of a holder or a waiter; null if this node knows nothing of it.</summary>
    public Caller? CallerOf(RequestId claim) => _callers.Of(claim);

    /// <summary>A holder or a waiter, as people see it.</summary>
    public Claimant Describe(TimeSpan now, ClaimView claim) =>
        new(claim, Usage.ClientOf(claim.Owner.Session).Value ?? "", now - claim.Since)
        {
            Caller = _callers.Of(claim.Owner),
            MinimumAge = claim.Since is null ? now - _caughtUpAt : null,
            Delay = _store.Peek(claim.Owner)?.Delay ?? TimeSpan.Zero,
        };

    /// <summary>A lock delay, as people see it. A node counts it from when it learned of it: see <see cref="DelayMonitor"/>.</summary>
    public KeptBack Describe(TimeSpan now, LockDelay delay) => new(delay.Token, delay.Client.Value ?? "", delay.Duration)
    {
        Remaining = now - (_delays.BeginOf(delay.Token) ?? _caughtUpAt) is { } passed
            ? TimeSpan.FromTicks(Math.Clamp((delay.Duration - passed).Ticks, 0, delay.Duration.Ticks))
            : null,
    };

    private ContentionAnswer Answer(TimeSpan now, ContentionQuery query)
    {
        var contended = _contended.Where(l => l.Waiters.Take(MaxWaitersExamined).Any(w => !_callers.IsStandby(w.Owner))).ToList();
        var worst = contended.OrderByDescending(l => l.Waiters.Count).ThenBy(l => l.First!.Since)
            .ThenBy(l => l.Name, StringComparer.Ordinal).Take(MaxLocksExamined).ToList();
        var wanted = new Dictionary<Work, NamedLock>();
        foreach (var waiter in worst.SelectMany(l => l.Waiters.Take(MaxWaitersExamined)))
        {
            if (WorkOf(waiter) is { } work)
                wanted.TryAdd(work, FirstObstacleOf(waiter));
        }

        // The root of a chain may have one waiter only. It must not be what a full page leaves out.
        var (found, seen, next) = (new List<Contended>(), new HashSet<NamedLock>(), new Stack<NamedLock>(Enumerable.Reverse(worst)));
        while (found.Count < Queries.MaxPageItems && next.TryPop(out var named))
        {
            if (!seen.Add(named))
                continue;
            var obstacles = ObstaclesOf(named, wanted).ToList();
            found.Add(Describe(now, named, obstacles));
            foreach (var other in obstacles.Select(o => o.WaitsFor).OfType<NamedLock>())
                next.Push(other);
        }

        return new ContentionAnswer(query.Id, Queries.Page(found, l => l.Size, Queries.MaxPageBytes * 3 / 2, out _), contended.Count);
    }

    private ActivityAnswer Answer(TimeSpan now, ActivityQuery query)
    {
        var (counts, window) = _counts.Read(now);
        var ranked = counts.OrderByDescending(c => c.Waited).ThenByDescending(c => c.Acquires)
            .ThenBy(c => c.Prefix, StringComparer.Ordinal);
        var incidents = new[] { _deadlocks.Read(now), _losses.Read(now), query.LeaderChanges }
            .SelectMany(kind => Queries.Page(kind, i => i.Size, Queries.MaxPageBytes / 4, out _));
        return new ActivityAnswer(query.Id, window, Queries.Page(ranked, c => c.Size, Queries.MaxPageBytes / 2, out _),
            [.. incidents.OrderBy(i => i.Age)]);
    }

    private Contended Describe(TimeSpan now, NamedLock named, List<(Claim Claim, NamedLock? WaitsFor)> obstacles)
    {
        var own = named.Waiters.Take(MaxWaitersExamined).Where(w => FirstObstacleOf(w) == named && !_callers.IsStandby(w.Owner)).ToList();
        return new Contended(named.Name, named.Holders.Count, own.Count + Math.Max(0, named.Waiters.Count - MaxWaitersExamined),
            new TimeSpan(own.Sum(w => (now - (w.Since ?? _caughtUpAt))?.Ticks ?? 0)), Brief(named.First!),
            [.. obstacles.Select(o => new Obstacle(Brief(o.Claim), o.WaitsFor?.Name))])
        {
            IsWaitedPartial = named.Waiters.Count > MaxWaitersExamined || own.Exists(w => w.Since is null),
        };

        Claimant Brief(Claim claim) => Describe(now, LockViews.Of(named, claim) with { Value = null });
    }

    private IEnumerable<(Claim Claim, NamedLock? WaitsFor)> ObstaclesOf(NamedLock named, Dictionary<Work, NamedLock> wanted)
    {
        var first = named.First!;
        if (HasRoomFor(first, first.At(named)))
            return [(first, FirstObstacleOf(first))];
        return named.Holders.Take(MaxHoldersScanned).Where(h => named.Permits > 0 || named.Blocks(h, first)).Take(MaxObstacles)
            .Select(h => (h, WorkOf(h) is { } work && wanted.GetValueOrDefault(work) is { } other && other != named ? other : null));
    }

    /// <summary>The caller of one of an owner's claims, preferably one with a label.</summary>
    private Caller? CallerOf(OwnerId owner) =>
        _store.ClaimsOf(owner).Take(MaxWaitersExamined).Select(claim => _callers.Of(claim.Owner)).MaxBy(c => c?.Label is not null);

    private Work? WorkOf(Claim claim) => _callers.Of(claim.Owner)?.Trace is { } trace ? new Work(claim.OwnerId with { Id = 0 }, trace)
        : claim.OwnerId.IsExplicit ? new Work(claim.OwnerId, Trace: null) : null;

    private NamedLock FirstObstacleOf(Claim waiter)
    {
        foreach (ref readonly var place in waiter.Places)
        {
            if (place.Lock.First != waiter || !HasRoomFor(waiter, place))
                return place.Lock;
        }

        return waiter.Places[0].Lock;
    }

    private void LeaveQueue(NamedLock named, Claim claim)
    {
        if (named.First is null)
            return;
        named.LeaveQueue(claim);
        if (named.First is null)
            _contended.Remove(named);
    }

    private void Tally(LockEventKind kind, Claim claim, string name, string? by, bool hasWaited)
    {
        if (Now == History.NoTime || kind == LockEventKind.Queued)
            return;
        hasWaited = hasWaited && !_callers.IsStandby(claim.Owner);
        var (length, isLost) = (Now - claim.Since ?? TimeSpan.Zero, kind is LockEventKind.Lost or LockEventKind.Revoked);
        _counts.Add(Now, name, new PrefixCount("", kind == LockEventKind.Granted ? 1 : 0, hasWaited ? 1 : 0,
            hasWaited ? length : default, isLost || kind == LockEventKind.Released ? length : default, isLost ? 1 : 0));
        var session = claim.Owner.Session;
        if (isLost)
            _losses.Add(Now, name, _describe(session) ?? "", (kind == LockEventKind.Revoked ? by : _endedBy) ?? "", NodeOf(session));
    }
}

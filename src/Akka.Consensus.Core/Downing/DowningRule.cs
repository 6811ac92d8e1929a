using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Downing;

/// <summary>
/// Decides, through the log, which members of an Akka cluster are downed. Every member runs it. Call <see cref="Step"/> after each input,
/// and several times a second. Not thread-safe.
/// </summary>
/// <remarks>
/// Each member holds a lock of its own, so its session proves that it is alive. A member is downed if it is unreachable and another member
/// is granted its lock, or if it is the chosen end of a dead link. Either way the decision is the grant of <see
/// cref="ClusterLocks.Downed"/>, and members act on it only when they have read it. docs/internals/protocols.md has the safety argument.
/// </remarks>
/// <param name="self">This member.</param>
/// <param name="settings">The times.</param>
/// <param name="links">Chooses the end of a dead link.</param>
internal class DowningRule(ClusterMember self, DowningSettings settings, DeadLinks links)
{
    // Bounds the locks of a cluster that has split in two. A member with so many dead links is downed first anyway.
    private const int MaxReports = 16;

    private readonly LockSet _locks = new(settings.ReadInterval);
    private readonly string _ownLock = ClusterLocks.Member(self.Id);
    private readonly SortedDictionary<string, (string Reason, TimeSpan Until)> _decisions = new(StringComparer.Ordinal);
    private readonly HashSet<string> _quarantinedBy = [];
    private readonly HashSet<Link> _unresolved = [];
    private readonly HashSet<string> _askedToLeave = [];
    private Dictionary<string, Peer> _peers = [];
    private Registry? _registry;
    private TimeSpan _steppedAt;
    private TimeSpan _confirmedSince;
    private TimeSpan _readAt = TimeSpan.MinValue;
    private bool _isReading;
    private bool _isNewlyRead;
    private bool _isDown;

    // A decision needs a registry that was read after the latest grant: only that includes the decisions of the previous holder.
    private long _grants;
    private long _grantsAtRequest;
    private long _grantsInRegistry;

    public DowningRule(ClusterMember self, DowningSettings settings)
        : this(self, settings, new DeadLinks(settings.LinkWait) { StableAfter = settings.StableAfter })
    {
    }

    /// <summary>What this member remembers about another.</summary>
    private sealed class Peer(TimeSpan knownSince)
    {
        public TimeSpan KnownSince { get; } = knownSince;

        public TimeSpan ReachableAt { get; set; } = knownSince;

        /// <summary>Whether it was ever seen to hold its lock. If not, it may use another downing provider, and no leases.</summary>
        public bool IsRegistered { get; set; }

        /// <summary>When the decision to down it was first read.</summary>
        public TimeSpan? DecidedAt { get; set; }

        public bool IsDowned { get; set; }

        public TimeSpan WitnessExpectedUntil { get; set; } = TimeSpan.MinValue;

        /// <summary>Whether this process refuses all its connections.</summary>
        public bool IsQuarantined { get; set; }

        public bool RetainsMessages { get; set; } = true;
    }

    /// <summary>Whether this member holds its lock, and has read since then that it is not downed. Only then may it take leases.</summary>
    public bool IsAdmitted { get; private set; }

    /// <summary>A member of a second cluster with the same name; null if none is known. It reports that it cannot reach this one.</summary>
    /// <remarks>A downed member does not count: its reports last until its session ends, which may be after its removal.</remarks>
    public string? Stranger => _registry?.Reports
        .Find(report => report.To == self.Id && IsStranger(report.From) && !_registry.Downed.ContainsKey(report.From)).From;

    /// <summary>Null if every member with this cluster's name belongs in this cluster.</summary>
    public Namesakes? Namesakes { get; } = settings.MayShareName ? new(self.Id, settings.LinkWait) : null;

    /// <summary>The downings in which this rule had no part.</summary>
    public ForeignDownings Foreign { get; } = new(settings);

    private Registry? Current => _grantsInRegistry == _grants ? _registry : null;

    /// <summary>Whether this member describes the cluster for operators: of the reachable ones, it has registered first.</summary>
    /// <remarks>Members that do not retain system messages come last. All members must use one order, also during an upgrade.</remarks>
    public bool IsPublisher(IReadOnlyList<ClusterMember> others) => IsAdmitted && _registry is { } registry
        && others.Where(m => m is { IsUnreachable: false, IsGoing: false }).Append(self).Where(m => registry.Members.ContainsKey(m.Id))
            .MinBy(m => (!registry.Members[m.Id].RetainsMessages, registry.Members[m.Id].Token.Value)) == self;

    /// <summary>A lock of <see cref="TakeLock"/> was granted.</summary>
    public void Granted(long operation)
    {
        if (_locks.Granted(operation) is not null)
            (_grants, _readAt) = (_grants + 1, TimeSpan.MinValue);
    }

    /// <summary>A lock of <see cref="TakeLock"/> was refused or lost.</summary>
    public void Ended(TimeSpan now, long operation)
    {
        var name = _locks.Ended(now, operation);
        IsAdmitted &= name != _ownLock;
        if (name?.StartsWith(ClusterLocks.DownedPrefix, StringComparison.Ordinal) == true)
            _decisions.Remove(name[ClusterLocks.DownedPrefix.Length..]);
    }

    /// <summary>The answer to <see cref="ReadRegistry"/>; null if the read failed.</summary>
    public void Read(Registry? registry) =>
        (_registry, _grantsInRegistry, _isReading, _isNewlyRead) = (registry, _grantsAtRequest, false, true);

    /// <summary>A member refuses all connections from this process. Akka does that to a member that was downed and removed.</summary>
    public void QuarantinedBy(string id) => _quarantinedBy.Add(id);

    /// <summary>The connection to a member was closed. That proves nothing, but its witness or its successor may report soon.</summary>
    public void Disconnected(TimeSpan now, string id) =>
        _peers.GetValueOrDefault(id)?.WitnessExpectedUntil = now + settings.SessionTimeToLive / 2;

    /// <summary>Whether <see cref="Step"/> is due in each <see cref="DowningSettings.WitnessInterval"/>.</summary>
    public bool ExpectsWitness(TimeSpan now) => _peers.Values.Any(peer => now < peer.WitnessExpectedUntil && !peer.IsDowned);

    /// <summary>This process refuses all connections from a member, permanently.</summary>
    public void Quarantined(string id) => _peers.GetValueOrDefault(id)?.IsQuarantined = true;

    /// <param name="now">The time on the member's monotonic clock.</param>
    /// <param name="others">The other members of the cluster.</param>
    /// <param name="isConfirmed">Whether the group has confirmed this member's session within the last half of its time to live.</param>
    /// <param name="effects">Receives the outcomes.</param>
    public void Step(TimeSpan now, IReadOnlyList<ClusterMember> others, bool isConfirmed, Effects effects)
    {
        if (_isDown)
            return;
        var holdsOwn = _locks.Want(now, _ownLock, ClusterLocks.ValueOf(self.Node, settings.RetainsMessages), waits: true, effects);
        if (!holdsOwn || !isConfirmed || now - _steppedAt > settings.SessionTimeToLive / 2)
            _confirmedSince = now;
        _steppedAt = now;
        var mayJudge = MayJudge(now - _confirmedSince);
        Remember(now, others);
        Foreign.Step(now, isConfirmed, effects);
        if (ReasonToStop(mayJudge) is { } reason)
        {
            (_isDown, IsAdmitted) = (true, false);
            effects.Tell(new DownMember(self.Id, reason));
            return;
        }

        IsAdmitted |= holdsOwn && Current is not null;
        if (mayJudge)
        {
            foreach (var member in others.Where(m => m is { IsUnreachable: true, IsGoing: false }))
                Judge(now, member, others, effects);
            JudgeLinks(now, others, effects);
        }
        else
        {
            links.Reset();
        }

        FollowOperator(now, effects);
        ReportRetention(now, mayJudge, effects);
        KeepDecisions(now, effects);
        if (holdsOwn)
            Namesakes?.Step(now, _locks, effects);
        _locks.DropOthers(effects);
        ApplyDecisions(now, others, effects);
        ReadIfDue(now, others, effects);
        _isNewlyRead = false;
    }

    /// <summary>
    /// An outage of the quorum ends every session. So a member judges others only when it has been in contact with a quorum for a whole
    /// time to live, in which they could all have come back.
    /// </summary>
    protected virtual bool MayJudge(TimeSpan confirmedFor) => confirmedFor >= settings.SessionTimeToLive;

    /// <summary>Why this member must stop; null if it need not. A quarantined member may be unable to read the decision.</summary>
    protected virtual string? ReasonToStop(bool mayJudge) => _registry?.Downed.GetValueOrDefault(self.Id)
        ?? _registry?.DownRequests.GetValueOrDefault(self.Id)
        ?? (Foreign.Survivor is { } survivor
            ? $"It has no quorum, and has removed the voter at {ClusterLocks.AddressOf(survivor)}, which was downed but still runs."
            : null)
        ?? (!mayJudge && _quarantinedBy.Order(StringComparer.Ordinal).FirstOrDefault() is { } other
            ? $"It was out of contact with the quorum, and {ClusterLocks.AddressOf(other)} has quarantined it."
            : null);

    /// <summary>
    /// A voter that the leader can reach is not downed for its session. Holding its lock would only keep it from registering again, and
    /// so from taking leases.
    /// </summary>
    protected virtual bool MayClaim(ClusterMember member) => _registry?.MayBeVoting(member) != true;

    /// <summary>Waits for the lock of an unreachable member.</summary>
    /// <returns>Whether it is granted. Then the member's own clock has already told it that its locks and leases are lost.</returns>
    protected virtual bool Claim(TimeSpan now, string id, Effects effects) =>
        _locks.Want(now, ClusterLocks.Member(id), value: null, waits: true, effects);

    /// <returns>Whether no other member is choosing the end of a dead link.</returns>
    protected virtual bool Arbitrate(TimeSpan now, Effects effects) =>
        _locks.Want(now, ClusterLocks.Arbiter(ClusterLocks.SystemOf(self.Id)), value: null, waits: true, effects);

    /// <summary>The members that this one cannot reach. It never hears from one that holds its lock but is in another cluster.</summary>
    protected virtual IEnumerable<string> OutOfReach(IReadOnlyList<ClusterMember> others, IEnumerable<string> registered) =>
        others.Where(m => !m.IsGoing && (m.IsSuspectedHere || _peers[m.Id].IsQuarantined)).Select(m => m.Id)
            .Concat(registered.Where(IsStranger));

    private bool IsStranger(string id) => id != self.Id && !_peers.ContainsKey(id);

    /// <summary>An operator's request ends with the command. So it is turned into a decision, which a paused member reads later.</summary>
    private void FollowOperator(TimeSpan now, Effects effects)
    {
        if (!IsAdmitted || _registry is not { } registry)
            return;
        foreach (var (id, reason) in registry.DownRequests.Where(request => _peers.ContainsKey(request.Key)))
            Decide(now, id, reason);
        _askedToLeave.IntersectWith(registry.LeaveRequests.Keys);
        foreach (var (id, reason) in registry.LeaveRequests.Where(request => !IsStranger(request.Key) && _askedToLeave.Add(request.Key)))
            effects.Tell(new LeaveMember(id, reason));
    }

    private void Remember(TimeSpan now, IReadOnlyList<ClusterMember> others)
    {
        _peers = others.ToDictionary(m => m.Id, m => _peers.GetValueOrDefault(m.Id) ?? new Peer(now));
        _quarantinedBy.IntersectWith(others.Where(m => !m.IsGoing).Select(m => m.Id));
        if (_isNewlyRead && _registry is { } registry)
        {
            Namesakes?.RemoveUnrelated(now, registry, IsStranger);
            Foreign.Read(registry);
        }

        foreach (var member in others)
        {
            var peer = _peers[member.Id];
            peer.IsRegistered |= _registry?.Members.ContainsKey(member.Id) == true;
            if (!member.IsUnreachable)
                peer.ReachableAt = now;
            if (member.IsDown && peer.DecidedAt is null && _registry?.Downed.ContainsKey(member.Id) != true)
                Foreign.Observe(now, member, hasLeases: member.HasLeases || peer.IsRegistered);
        }
    }

    private void ReportRetention(TimeSpan now, bool mayJudge, Effects effects)
    {
        foreach (var (id, peer) in _peers)
        {
            var usesOtherProvider = mayJudge && !peer.IsRegistered && peer.ReachableAt == now
                && now - peer.KnownSince >= settings.SessionTimeToLive;
            var retains = _registry?.Members.TryGetValue(id, out var registration) == true
                ? registration.RetainsMessages
                : peer.RetainsMessages && !usesOtherProvider;
            if (retains != peer.RetainsMessages)
                effects.Tell(new RetentionChanged(id, retains));
            peer.RetainsMessages = retains;
        }
    }

    private void Judge(TimeSpan now, ClusterMember member, IReadOnlyList<ClusterMember> others, Effects effects)
    {
        var peer = _peers[member.Id];
        if (peer.IsRegistered && SuccessorOf(member, others) is { } successor)
        {
            Decide(now, member.Id, $"Its node {member.Node} has restarted at {ClusterLocks.AddressOf(successor.Id)}.");
            return;
        }

        var mayUseOtherProvider = !peer.IsRegistered && now - peer.ReachableAt < settings.UnregisteredWait;
        if (mayUseOtherProvider || !MayClaim(member))
            return;
        var hasLostItsLock = Claim(now, member.Id, effects);
        if (hasLostItsLock && Current?.MayBeVoting(member) == false)
        {
            Decide(now, member.Id, peer.IsRegistered
                ? "It is unreachable, and its session has expired."
                : "It has been unreachable for a long time, and was never seen to hold a member lock.");
        }
    }

    /// <summary>A node's data directory is used by one process at a time, so a node that runs elsewhere has ended here.</summary>
    /// <remarks>That does not hold for a seat. Its former holder may only lack the database, and still have its session.</remarks>
    private ClusterMember? SuccessorOf(ClusterMember member, IReadOnlyList<ClusterMember> others)
    {
        if (settings.HasSeats || member.Node is null || _registry is not { } registry)
            return null;
        var running = others.Append(self).Where(m => m.Node == member.Node && m is { IsUnreachable: false, IsGoing: false });
        return running.FirstOrDefault(m => TokenOf(m) > TokenOf(member));

        long TokenOf(ClusterMember m) => registry.Members.GetValueOrDefault(m.Id).Token.Value;
    }

    private void JudgeLinks(TimeSpan now, IReadOnlyList<ClusterMember> others, Effects effects)
    {
        if (_registry is not { } registry)
            return;
        ReportLinks(now, others, registry, effects);
        if (_isNewlyRead)
            links.Observe(now, registry, [self, .. others], followsRule: id => _peers.GetValueOrDefault(id)?.IsRegistered ?? true);
        DownChosenEnd(now, registry, effects);

        _unresolved.IntersectWith(links.Due);
        foreach (var link in links.Due.Where(l => links.Choice is null && l.Has(self.Id) && _unresolved.Add(l)))
            effects.Tell(new LinkUnresolved(link));
    }

    private void ReportLinks(TimeSpan now, IReadOnlyList<ClusterMember> others, Registry registry, Effects effects)
    {
        foreach (var id in OutOfReach(others, registry.Members.Keys.Except(registry.Downed.Keys)).Take(MaxReports))
        {
            _locks.Want(now, ClusterLocks.Link(self.Id, id), id, waits: true, effects);
            if (_peers.GetValueOrDefault(id) is { IsQuarantined: true })
                _locks.Want(now, ClusterLocks.Quarantine(self.Id, id), id, waits: true, effects);
        }
    }

    private void DownChosenEnd(TimeSpan now, Registry registry, Effects effects)
    {
        // The arbiter keeps its lock until its decision is in the log, so that the next arbiter reads it.
        var isDeciding = _decisions.Keys.Any(id => !_locks.Holds(ClusterLocks.Downed(id)));
        if (isDeciding && _locks.Holds(ClusterLocks.Arbiter(ClusterLocks.SystemOf(self.Id))))
            Arbitrate(now, effects);
        if (isDeciding || links.Choice is not var (chosen, peer))
            return;

        // A decision lasts as long as the session of its maker, so the chosen member leaves it to the others if it can.
        var fault = IsStranger(chosen) == IsStranger(peer) ? "cannot exchange messages with" : "is not in the same Akka cluster as";
        if ((chosen != self.Id || registry.Members.Count == 1) && Arbitrate(now, effects))
            Decide(now, chosen, $"It {fault} {ClusterLocks.AddressOf(peer)}.");
    }

    private void Decide(TimeSpan now, string id, string reason)
    {
        Invariant.Require(_locks.Holds(_ownLock), "Only a member that holds its own lock may decide.");
        if (Current?.Downed.ContainsKey(id) == false)
            _decisions.TryAdd(id, (reason, now + settings.Retention));
    }

    private void KeepDecisions(TimeSpan now, Effects effects)
    {
        foreach (var (id, (reason, until)) in _decisions.ToList())
        {
            if (now < until)
                _locks.Want(now, ClusterLocks.Downed(id), reason, waits: false, effects);
            else
                _decisions.Remove(id);
        }
    }

    /// <summary>A member that still has its session gets time to down itself. It needs its connections to release its leases.</summary>
    private void ApplyDecisions(TimeSpan now, IReadOnlyList<ClusterMember> others, Effects effects)
    {
        foreach (var member in others)
        {
            var peer = _peers[member.Id];
            if (_registry?.Downed.GetValueOrDefault(member.Id) is not { } reason || peer.IsDowned)
                continue;
            peer.DecidedAt ??= now;
            var hasStopped = !_registry.Members.ContainsKey(member.Id) || SuccessorOf(member, others) is not null
                || reason == ClusterLocks.Exited;
            peer.IsDowned = hasStopped || member.IsGoing || now - peer.DecidedAt >= settings.SessionTimeToLive;
            if (peer.IsDowned)
                effects.Tell(new DownMember(member.Id, reason));
        }
    }

    private void ReadIfDue(TimeSpan now, IReadOnlyList<ClusterMember> others, Effects effects)
    {
        var expectsChange = others.Any(m => m.IsUnreachable || IsAboutToRegister(_peers[m.Id]));
        var isCalm = IsAdmitted && _registry is { Reports.Count: 0 } && !expectsChange;
        var interval = isCalm ? settings.SessionTimeToLive : settings.ReadInterval;
        if (ExpectsWitness(now) && DowningSettings.WitnessInterval * (1 + others.Count / 10) is var hurried && hurried < interval)
            interval = hurried;
        var isDue = _readAt == TimeSpan.MinValue || now - _readAt >= interval;
        if (_isReading || !isDue)
            return;
        (_isReading, _readAt, _grantsAtRequest) = (true, now, _grants);
        effects.Tell(new ReadRegistry());

        bool IsAboutToRegister(Peer peer) => !peer.IsRegistered && now - peer.KnownSince <= settings.SessionTimeToLive;
    }
}

using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Support;

namespace Akka.Consensus.Core.Downing;

/// <summary>Two members that are alive, but cannot exchange messages. The ids are in ordinal order.</summary>
internal readonly record struct Link(string One, string Other)
{
    public static Link Between(string a, string b) => string.CompareOrdinal(a, b) < 0 ? new(a, b) : new(b, a);

    public bool Has(string id) => One == id || Other == id;

    public string PeerOf(string id) => One == id ? Other : One;
}

/// <summary>Chooses which end of a dead link to down. Not thread-safe.</summary>
/// <remarks>
/// Akka removes a downed member, and moves its actors, only when no dead link is left among the others. So this plans the downings that
/// resolve all links, and chooses nobody unless that plan is complete. A plan downs only the worse end of a link, and keeps the quorum.
/// Only two clusters are resolved even at the cost of the quorum: they never merge, and the downed voter returns when it is restarted.
/// <para>A working voter that cannot join the cluster counts for the quorum after the wait. Its links are unknown, so if one of them is
/// dead, the quorum returns only after a restart.</para>
/// </remarks>
/// <param name="wait">See <see cref="DowningSettings.LinkWait"/>.</param>
internal class DeadLinks(TimeSpan wait)
{
    // Up to this size, each member of a cluster monitors all others: Akka's monitored-by-nr-of-members is 9.
    private const int FullyMonitored = 10;

    // The members that run and are not downed, with their nodes. Both ends of each link in _deadSince are among them.
    private Dictionary<string, NodeId?> _alive = [];
    private Dictionary<Link, TimeSpan> _deadSince = [];

    // Voters that work, but whose process is not a member. Akka admits no restarted process while a link is dead.
    private Dictionary<NodeId, TimeSpan> _outsideSince = [];
    private TimeSpan _settledAt = TimeSpan.MinValue;
    private TimeSpan _recoveredAt = TimeSpan.MinValue;

    // The latest reading at which no plan was complete.
    private TimeSpan? _blockedAt;

    // Since when the same links have been dead, each inside this cluster and reported by both ends; null if that does not hold.
    private TimeSpan? _mutualSince;

    /// <summary>Replaces the wait if it is shorter, and both ends report each link. See <see cref="ObserveMutual"/>.</summary>
    public TimeSpan StableAfter { get; init; } = TimeSpan.MaxValue;

    /// <summary>The links that have been dead for long enough to down one end.</summary>
    public IReadOnlyList<Link> Due { get; private set; } = [];

    /// <summary>The member to down, and a member that it cannot reach; null if there is none.</summary>
    public (string Id, string Peer)? Choice { get; private set; }

    /// <summary>Forgets how long the links have been dead.</summary>
    public void Reset() => (_deadSince, _outsideSince, _mutualSince, Due, Choice) = ([], [], null, [], null);

    /// <param name="now">The time on the member's monotonic clock.</param>
    /// <param name="registry">A new reading.</param>
    /// <param name="cluster">The members of this process's cluster, including itself.</param>
    /// <param name="followsRule">Whether a member was ever seen to hold its lock. No other is chosen: it may have no leases.</param>
    public void Observe(TimeSpan now, Registry registry, IReadOnlyList<ClusterMember> cluster, Predicate<string> followsRule)
    {
        var members = cluster.Select(member => member.Id).ToHashSet();
        FindAlive(now, registry, cluster);
        FindLinks(now, registry);
        ObserveMutual(now, registry, members);
        Due = [.. _deadSince.Keys.Where(link => IsDue(now, registry, link))];
        Choice = null;

        // Planning begins before a link is due, because the link may recover at just that moment.
        if (Due.Count == 0 && _mutualSince is null && _deadSince.Values.All(since => now - since < wait / 2))
            return;

        var keepingQuorum = Plan(now, registry, MayChoose, outweighsQuorum: _ => false);
        var plan = keepingQuorum.Count > 0 ? keepingQuorum : Plan(now, registry, MayChoose, SeparatesClusters);
        if (plan.Count == 0)
            _blockedAt = now;
        if (_blockedAt is { } blockedAt && !IsStable(now - blockedAt))
            return;
        if (plan.Count > 0 && MayHurry(now, registry, survivors: _alive.Keys.Except(plan.Select(step => step.Id))))
            Due = [.. _deadSince.Keys];
        foreach (var (id, resolved) in plan)
        {
            foreach (var link in resolved.Intersect(Due))
                Choice ??= (id, link.PeerOf(id));
        }

        // It has joined through a downed member. It believes that it is in this cluster, and so reports nothing, and decides nothing.
        bool IsOrphan(string id) => !members.Contains(id) && !registry.HasReported(id);

        bool SeparatesClusters(Link link) => members.Contains(link.One) != members.Contains(link.Other)
            && (IsOrphan(link.One) || IsOrphan(link.Other) || IsMutual(registry, link));

        // A quarantine never ends, and two clusters never merge. Waiting is useless there, so the better end goes if the other is needed.
        bool MayChoose(string id, Link link)
        {
            var isPermanent = IsQuarantine(registry, link) || !members.Contains(link.One) || !members.Contains(link.Other);
            return followsRule(id) && !IsOrphan(link.PeerOf(id)) && (isPermanent || IsWorseEnd(registry, id, link));
        }
    }

    /// <summary>A member that is already downed resolves its links, and does not count as a voter, although it may still run.</summary>
    protected virtual bool IsDecided(Registry registry, string id) => registry.Downed.ContainsKey(id);

    /// <summary>A quarantine needs only the time for the other reports to arrive.</summary>
    protected virtual bool IsDue(TimeSpan now, Registry registry, Link link) =>
        now >= _settledAt && now - _deadSince[link] >= (IsQuarantine(registry, link) ? wait / 2 : wait);

    /// <summary>
    /// While the quorum needs a faulty member, a few readings may suggest that its peers are at fault: they notice a recovery first, or
    /// briefly suspect each other. So a plan that becomes possible must stay possible for a while.
    /// </summary>
    protected virtual bool IsStable(TimeSpan possibleFor) => possibleFor >= wait / 2;

    /// <summary>
    /// An end that should notice its dead link, but reports none, is stalled. Otherwise the end with more dead links is the faulty one.
    /// With equal numbers, either may be.
    /// </summary>
    protected virtual bool IsWorseEnd(Registry registry, string id, Link link)
    {
        var peer = link.PeerOf(id);
        if (_alive.Count <= FullyMonitored && registry.HasReported(id) != registry.HasReported(peer))
            return registry.HasReported(peer);
        return _deadSince.Keys.Count(l => l.Has(id)) >= _deadSince.Keys.Count(l => l.Has(peer));
    }

    protected virtual bool IsMutual(Registry registry, Link link) =>
        registry.Reports.Contains((link.One, link.Other)) && registry.Reports.Contains((link.Other, link.One));

    protected virtual bool Helps(int linksLeft) => linksLeft == 0;

    protected virtual bool IsQuarantined(Registry registry, string id) => registry.Quarantines.Exists(q => q.Of == id);

    protected virtual bool IsCostly(Registry registry, NodeId? node) => registry.IsVoter(node);

    /// <summary>Whether, without this member and the planned ones, a connected majority of working voters remains.</summary>
    protected virtual bool CanSpare(TimeSpan now, Registry registry, string id, IEnumerable<string> planned)
    {
        if (!registry.IsVoter(_alive[id]))
            return true;
        var leaving = planned.Append(id).Select(member => _alive[member]).ToHashSet();
        var remaining = _alive.Where(m => !leaving.Contains(m.Value) && registry.Works(m.Key, m.Value))
            .Select(member => (Id: member.Key, Node: member.Value));

        // A process that is shutting down also votes without being a member, but not for that long.
        var outside = _outsideSince.Where(voter => now - voter.Value >= wait).Select(voter => (Id: "", Node: (NodeId?)voter.Key));
        return VoterPolicy.KeepsQuorum(registry.Voters.Count, remaining.Concat(outside),
            (one, other) => one.Node != other.Node && !_deadSince.ContainsKey(Link.Between(one.Id, other.Id)));
    }

    private static bool IsQuarantine(Registry registry, Link link) => registry.Quarantines.Exists(q => Link.Between(q.By, q.Of) == link);

    /// <summary>A member is alive if it holds its lock, or if the leader can reach its voter.</summary>
    private void FindAlive(TimeSpan now, Registry registry, IReadOnlyList<ClusterMember> cluster)
    {
        var running = registry.Members.ToDictionary(m => m.Key, m => m.Value.Node);
        foreach (var member in cluster.Where(m => !m.IsGoing && registry.MayBeVoting(m)))
            running.TryAdd(member.Id, member.Node);
        _alive = running.Where(m => !IsDecided(registry, m.Key)).ToDictionary();
        _outsideSince = registry.Voters.Where(voter => voter.Health == MemberHealth.Healthy && !running.ContainsValue(voter.Node))
            .ToDictionary(voter => voter.Node, voter => _outsideSince.GetValueOrDefault(voter.Node, now));
    }

    private void FindLinks(TimeSpan now, Registry registry)
    {
        var dead = registry.Reports.Select(report => Link.Between(report.From, report.To)).Where(HasLiveEnds).ToHashSet();

        // The links of a faulty member recover one after another, and the last would seem to have two equal ends. Links that were dead
        // only briefly do not count, so that one that flaps cannot postpone all decisions.
        var recovered = _deadSince.Where(link => !dead.Contains(link.Key) && HasLiveEnds(link.Key)).ToList();
        if (recovered.Count > 0)
            _recoveredAt = now;
        if (recovered.Exists(link => now - link.Value >= wait / 2))
            _settledAt = now + wait / 2;
        _deadSince = dead.ToDictionary(link => link, link => _deadSince.GetValueOrDefault(link, now));

        bool HasLiveEnds(Link link) => _alive.ContainsKey(link.One) && _alive.ContainsKey(link.Other);
    }

    /// <summary>
    /// The full wait lets the session of a crashed end expire. An end that reports its link has outlived it, and reaches the quorum, so
    /// there is nothing to wait for. That must hold for all links: if an end crashes after its report, the others report it, and it
    /// reports none of them. A further link restarts the time. After a link has recovered, the others get the full wait to follow.
    /// </summary>
    private void ObserveMutual(TimeSpan now, Registry registry, HashSet<string> members)
    {
        var areAllMutual = _deadSince.Count > 0
            && _deadSince.Keys.All(link => members.Contains(link.One) && members.Contains(link.Other) && IsMutual(registry, link));
        var mayFollowRecovery = _deadSince.Values.Any(since => since < _recoveredAt);
        if (!areAllMutual || mayFollowRecovery || StableAfter >= wait)
            _mutualSince = null;
        else if (_mutualSince is null || _deadSince.ContainsValue(now))
            _mutualSince = now;
    }

    /// <summary>A report outlasts its process. The leader misses a crashed voter seconds before Akka's failure detector does.</summary>
    private bool MayHurry(TimeSpan now, Registry registry, IEnumerable<string> survivors) =>
        _mutualSince is { } since && now - since >= StableAfter && !survivors.Any(id => registry.IsUnresponsive(_alive[id]));

    /// <returns>The members to down, each with the links for which it was chosen. Empty if they would not repair the cluster.</returns>
    private List<(string Id, List<Link> Links)> Plan(TimeSpan now, Registry registry, Func<string, Link, bool> mayChoose,
        Func<Link, bool> outweighsQuorum)
    {
        var plan = new List<(string Id, List<Link> Links)>();
        var left = _deadSince.Keys.ToList();
        while (WorstFirst(registry, left).FirstOrDefault(IsCandidate) is { } id)
        {
            plan.Add((id, [.. LinksAgainst(id)]));
            var resolved = left.RemoveAll(link => link.Has(id));
            Invariant.Require(resolved > 0, "Each planned downing must resolve a link.");
        }

        return Helps(left.Count) ? plan : [];

        IEnumerable<Link> LinksAgainst(string id) => left.Where(link => link.Has(id) && mayChoose(id, link));

        bool IsCandidate(string id) => LinksAgainst(id).Any(outweighsQuorum)
            || (LinksAgainst(id).Any() && CanSpare(now, registry, id, plan.Select(step => step.Id)));
    }

    /// <summary>A member that does not even report its dead link is worse than one that does. The last resort is the youngest.</summary>
    private IEnumerable<string> WorstFirst(Registry registry, List<Link> links) => _alive.Keys
        .OrderByDescending(id => links.Count(link => link.Has(id)))
        .ThenByDescending(id => IsQuarantined(registry, id))
        .ThenBy(id => IsCostly(registry, _alive[id]))
        .ThenBy(registry.HasReported)
        .ThenByDescending(id => _mutualSince is not null && registry.IsUnresponsive(_alive[id]))
        .ThenByDescending(id => registry.Members.TryGetValue(id, out var registration) ? registration.Token.Value : long.MaxValue);
}

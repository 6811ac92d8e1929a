namespace Akka.Consensus.Simulation.Downing;

/// <summary>The status of a member in Akka's gossip. It only rises.</summary>
internal enum GossipStatus
{
    Up,
    Down,
    Removed,
}

/// <summary>One member's copy of Akka's membership: the statuses, and each observer's latest list of unreachable members.</summary>
internal sealed class Gossip
{
    private readonly SortedDictionary<string, GossipStatus> _members = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, (long Version, IReadOnlyList<string> Unreachable)> _reports = new(StringComparer.Ordinal);

    /// <summary>The members that are not removed.</summary>
    public IEnumerable<string> Members => _members.Where(m => m.Value != GossipStatus.Removed).Select(m => m.Key);

    public GossipStatus? StatusOf(string id) => _members.TryGetValue(id, out var status) ? status : null;

    public void Raise(string id, GossipStatus status) => _members[id] = status > StatusOf(id) ? status : StatusOf(id) ?? status;

    public void Report(string observer, long version, IReadOnlyList<string> unreachable) => _reports[observer] = (version, unreachable);

    public bool IsUnreachable(string id) => IsReported(id, by: status => status != GossipStatus.Removed);

    public void Merge(Gossip other)
    {
        foreach (var (id, status) in other._members)
            Raise(id, status);
        foreach (var (observer, report) in other._reports.Where(r => r.Value.Version > _reports.GetValueOrDefault(r.Key).Version))
            _reports[observer] = report;
    }

    /// <summary>What Akka's leader does: it removes the downed members, but only while all others are reachable.</summary>
    public void RemoveDowned()
    {
        if (Members.Any(id => StatusOf(id) == GossipStatus.Up && IsReported(id, by: status => status == GossipStatus.Up)))
            return;
        foreach (var id in Members.Where(id => StatusOf(id) == GossipStatus.Down && IsUnreachable(id)).ToList())
            Raise(id, GossipStatus.Removed);
    }

    private bool IsReported(string id, Predicate<GossipStatus?> by) =>
        _reports.Any(r => by(StatusOf(r.Key)) && r.Value.Unreachable.Contains(id));
}

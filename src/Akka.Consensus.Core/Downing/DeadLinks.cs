namespace Akka.Consensus.Core.Downing;

/// <summary>Two members that are alive, but cannot exchange messages. The ids are in ordinal order.</summary>
internal readonly record struct Link(string One, string Other)
{
    public static Link Between(string a, string b) => string.CompareOrdinal(a, b) < 0 ? new(a, b) : new(b, a);

    public bool Has(string id) => One == id || Other == id;
}

/// <summary>
/// Chooses which end of a dead link to down. The choice depends only on the registry, so that all members make the same, even one that the
/// others have already removed. Not thread-safe.
/// </summary>
/// <param name="timeToLive">The time to live of a member's session.</param>
internal class DeadLinks(TimeSpan timeToLive)
{
    // In times to live. If only one end reports a link, the other may have crashed, and its session must expire first.
    private const int OneSidedWait = 3;

    private Dictionary<Link, TimeSpan> _since = [];
    private Dictionary<string, NodeId?> _alive = [];

    /// <summary>The links that have been dead for long enough to down one end.</summary>
    public IReadOnlyList<Link> Due { get; private set; } = [];

    /// <summary>The member to down, and a member that it cannot reach; null if there is none.</summary>
    public (string Id, string Peer)? Choice { get; private set; }

    /// <summary>Forgets how long the links have been dead.</summary>
    public void Reset() => (_since, Due, Choice) = ([], [], null);

    /// <param name="now">The time on the member's monotonic clock.</param>
    /// <param name="registry">A new reading.</param>
    /// <param name="unregistered">Voters that are alive, but do not follow this rule. They are never chosen.</param>
    public void Observe(TimeSpan now, Registry registry, IEnumerable<ClusterMember> unregistered)
    {
        _alive = unregistered.Select(m => (m.Id, m.Node)).Concat(registry.Members.Select(m => (Id: m.Key, m.Value.Node)))
            .Where(m => !IsDecided(registry, m.Id)).ToDictionary(m => m.Id, m => m.Node);
        var links = registry.Reports.Where(r => _alive.ContainsKey(r.From) && _alive.ContainsKey(r.To))
            .CountBy(r => Link.Between(r.From, r.To)).ToList();
        _since = links.ToDictionary(l => l.Key, l => _since.GetValueOrDefault(l.Key, now));
        Due = [.. links.Where(l => now - _since[l.Key] >= WaitFor(isMutual: l.Value > 1)).Select(l => l.Key)];
        Choice = Due.SelectMany(link => new (string Id, string Peer)[] { (link.One, link.Other), (link.Other, link.One) })
            .Where(end => registry.Members.ContainsKey(end.Id) && CanSpare(registry, end.Id))
            .OrderByDescending(end => LinksOf(end.Id)).ThenBy(end => IsCostly(registry, _alive[end.Id]))
            .ThenByDescending(end => registry.Members[end.Id].Token.Value).Cast<(string, string)?>().FirstOrDefault();
    }

    /// <summary>A member that is already downed resolves its links, and does not count as a voter, although it may still run.</summary>
    protected virtual bool IsDecided(Registry registry, string id) => registry.Downed.ContainsKey(id);

    protected virtual TimeSpan WaitFor(bool isMutual) => timeToLive * (isMutual ? 1 : OneSidedWait);

    /// <summary>The member with the most dead links goes first, so that one faulty host does not cost all its peers.</summary>
    protected virtual int LinksOf(string id) => _since.Keys.Count(link => link.Has(id));

    protected virtual bool IsCostly(Registry registry, NodeId? node) => registry.IsVoter(node);

    /// <summary>Whether, without this member, a majority of working voters remains that all reach each other.</summary>
    protected virtual bool CanSpare(Registry registry, string id) => !registry.IsVoter(_alive[id]) || HasConnected(
        [.. _alive.Where(m => m.Value != _alive[id] && registry.Works(m.Key, m.Value)).Select(m => m.Key)], registry.Voters.Count / 2 + 1);

    private bool HasConnected(List<string> voters, int count) => count == 0 || voters.Index().Any(first => HasConnected(
        [.. voters.Skip(first.Index + 1).Where(v => _alive[v] != _alive[first.Item] && !_since.ContainsKey(Link.Between(first.Item, v)))],
        count - 1));
}

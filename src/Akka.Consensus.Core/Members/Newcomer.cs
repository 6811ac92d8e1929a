namespace Akka.Consensus.Core.Members;

/// <summary>What a node without a group knows about the members that it reaches. Not thread-safe.</summary>
internal sealed class Newcomer(VoterTimes times)
{
    // By name, so that a member is forgotten as soon as it returns with an empty data directory.
    private readonly SortedDictionary<string, (NodeId Id, TimeSpan At, Hello Hello)> _members = new(StringComparer.Ordinal);
    private (long Group, TimeSpan At)? _standBy;
    private TimeSpan? _firstMetAt;

    /// <summary>Whether a leader has said that its group has enough learners.</summary>
    public bool IsStandingBy => _standBy is not null;

    /// <summary>Whether it has lately reached members of several groups.</summary>
    public bool HasMetTwoGroups => _members.Values.DistinctBy(member => member.Hello.Group).Count() > 1;

    public void Receive(TimeSpan now, NodeId from, Hello hello)
    {
        foreach (var (name, _) in _members.Where(m => m.Key == NodeName.Of(from) || now - m.Value.At > times.Swap).ToList())
            _members.Remove(name);
        if (!hello.IsMember || _members.Count == 2 * Membership.MaxMembers)
            return;
        _members[NodeName.Of(from)] = (from, now, hello);
        _firstMetAt ??= now;
        if (hello.Advice == Advice.StandBy)
            _standBy = (hello.Group, now);
    }

    /// <summary>
    /// The running members of the group for which this node stands by. Empty if their leader has not confirmed that lately, because the
    /// members may have changed.
    /// </summary>
    public List<NodeId> Contacts(TimeSpan now) => _standBy is var (group, at) && now - at < times.Stopped
        ? [.. _members.Values.Where(m => m.Hello.Group == group && now - m.At < 2 * times.Timeout).Select(m => m.Id)]
        : [];

    /// <summary>Adds what a restored group must know before it adds this node.</summary>
    public Hello Describe(TimeSpan now, Hello hello, Search search) => hello with
    {
        IsSearching = now - (_firstMetAt ?? now) < (search == Search.Complete ? times.Timeout : times.Search),
        OldestGroup = _members.Values.Select(member => member.Hello).MinBy(member => member.RestoredAt)?.Group ?? 0,
    };
}

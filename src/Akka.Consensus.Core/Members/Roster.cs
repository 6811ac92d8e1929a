namespace Akka.Consensus.Core.Members;

/// <summary>How far the shell has got with the addresses at which other nodes may run.</summary>
internal enum Search
{
    /// <summary>It has no source of addresses yet.</summary>
    NotBegun,

    /// <summary>Some addresses are silent. A member may run there, and be slow to answer.</summary>
    Incomplete,

    /// <summary>A node has answered at each address.</summary>
    Complete,
}

/// <summary>
/// The nodes that share one configuration, and which of them founds the group (R10). A node without a group greets everybody, and names
/// the first of the nodes that it hears. That node founds the group alone, if as many nodes as there shall be voters have named it for a
/// while, and none has named another or has met a member. The others are then added through the log. Not thread-safe.
/// </summary>
/// <remarks>
/// A node that changes its mind may leave its earlier choice with enough votes. But that one founds within a timeout, and its answer
/// arrives before the wait of the later choice is over. So two groups arise only if the nodes of the second cannot reach the first.
/// </remarks>
/// <param name="self">This node.</param>
/// <param name="voters">How many voters the group shall have; 0 if an operator changes the members. Then this only answers.</param>
/// <param name="timeout">The election timeout.</param>
internal class Roster(NodeId self, int voters, TimeSpan timeout)
{
    private const int TimeoutsToSettle = 3;
    private const int TimeoutsForSilentAddresses = 30;

    // More nodes than can be members are not remembered.
    private const int MaxNodes = 2 * Membership.MaxMembers;

    private readonly SortedDictionary<NodeId, (TimeSpan At, Hello Hello)> _heard = [];
    private Membership? _membership;
    private bool _hasMetMember;
    private TimeSpan? _agreedSince;
    private TimeSpan _greetAt = TimeSpan.MinValue;

    /// <summary>The receiver of a message for every node that the shell can find.</summary>
    public static NodeId Everyone { get; } = new("*");

    /// <summary>How many voters the group shall have; 0 if this node's configuration does not say.</summary>
    public int Voters => voters;

    /// <summary>False if an operator has forbidden to found a group.</summary>
    public bool MayFound { get; init; } = true;

    /// <summary>Set by the shell.</summary>
    public Search Search { get; set; }

    /// <summary>How many nodes must agree on the founder.</summary>
    protected virtual int Needed => voters;

    /// <summary>Whether a group is known to exist.</summary>
    protected virtual bool HasMetMember => _hasMetMember;

    private TimeSpan SettleTime => (Search == Search.Complete ? TimeoutsToSettle : TimeoutsForSilentAddresses) * timeout;

    /// <summary>This node's acceptor has read its journal. Until then nobody may take this node for an empty one.</summary>
    public void Observe(Membership membership) => _membership = membership;

    /// <summary>Takes the greeting of another node, and answers it.</summary>
    public void Receive(TimeSpan now, NodeId from, Hello hello, Effects effects)
    {
        if (_membership is null || from == self)
            return;
        _hasMetMember |= hello.IsMember;
        if (voters > 0 && (_heard.Count < MaxNodes || _heard.ContainsKey(from)))
            _heard[from] = (now, hello);
        if (!hello.IsReply)
            effects.Send(RoleAddress.Proposer(from), Greeting(now, isReply: true));
    }

    /// <summary>Greets the others, and founds the group if that is this node's task. A leader asks the members for their numbers.</summary>
    public void Tick(TimeSpan now, bool leads, Effects effects)
    {
        if (voters == 0 || _membership is not { } membership || now < _greetAt || (membership.IsKnown && !leads))
            return;
        foreach (var (old, _) in _heard.Where(h => now - h.Value.At > TimeoutsToSettle * timeout).ToList())
            _heard.Remove(old);
        _greetAt = now + (leads ? timeout : timeout / 4);
        foreach (var node in leads ? membership.Members.Select(m => m.Id).Where(id => id != self) : [Everyone])
            effects.Send(RoleAddress.Proposer(node), Greeting(now, isReply: false));
        _agreedSince = membership.IsKnown || FindObstacle(now) is not null ? null : _agreedSince ?? now;
        if (now - _agreedSince >= SettleTime)
            effects.Send(RoleAddress.Acceptor(self), new FoundGroup());
    }

    /// <summary>The nodes that want to be added.</summary>
    public IEnumerable<NodeId> Newcomers(TimeSpan now) => Strangers(now).Where(h => h.Hello.Voters > 0).Select(h => h.Id);

    /// <summary>Whether a node has lately said that it wants as many voters as this one.</summary>
    public bool Agrees(NodeId node) => node == self || (_heard.TryGetValue(node, out var last) && last.Hello.Voters == voters);

    /// <summary>Tells an operator what this node waits for; null if it is a member, or has not read its journal.</summary>
    public string? DescribeWait(TimeSpan now) => _membership is not { IsKnown: false } ? null : FindObstacle(now)
        ?? (Search == Search.Complete
            ? "it founds a group in a moment"
            : $"it founds a group unless a member answers at one of the silent addresses within {SettleTime.TotalSeconds:0} s");

    private string? FindObstacle(TimeSpan now)
    {
        if (HasMetMember)
        {
            return "it has met a member of a group, and waits to be added. That needs a majority of the voters, and no other running "
                + "node with this name. If the majority is lost for good, see `recover --help`";
        }

        if (!MayFound)
            return "it must not found a group (akka.consensus.join), and has found no member of one";
        if (Search == Search.NotBegun)
            return "it knows no address of another node: it waits for its peers' names to resolve, or to join the cluster";
        var others = Strangers(now).ToList();
        if (others.Find(h => h.Hello.Founder is null || h.Hello.Voters != voters) is { Hello: { } differs, Id: var dissenter })
        {
            return differs.Founder is null
                ? $"{dissenter} waits for a group that exists, so this node founds none"
                : $"{dissenter} wants {differs.Voters} voters, and this node {voters}: give all the same akka.consensus.voters";
        }

        var names = others.Select(h => h.Id).Append(self).Order(NodeName.Order).Select(NodeName.Of).Distinct().ToList();
        if (names.Count < Needed)
            return $"a new group needs {voters} nodes, and so far it hears only {string.Join(", ", names)}";
        return others.Select(h => h.Hello.Founder).Append(Choice(now)).FirstOrDefault(choice => choice != self) is { } founder
            ? $"it waits for {founder} to found a group"
            : null;
    }

    private Hello Greeting(TimeSpan now, bool isReply) =>
        new(voters, _membership!.IsKnown, _membership.IsKnown ? null : Choice(now), isReply);

    private NodeId? Choice(TimeSpan now) => voters == 0 || !MayFound || HasMetMember
        ? null
        : Strangers(now).Select(h => h.Id).Append(self).Min(NodeName.Order);

    private IEnumerable<(NodeId Id, Hello Hello)> Strangers(TimeSpan now) =>
        _heard.Where(h => now - h.Value.At < timeout && !h.Value.Hello.IsMember).Select(h => (h.Key, h.Value.Hello));
}

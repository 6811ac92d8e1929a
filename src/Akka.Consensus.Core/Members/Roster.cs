namespace Akka.Consensus.Core.Members;

/// <summary>The last <see cref="Members.Hello"/> of a node.</summary>
internal readonly record struct Greeting(NodeId Node, Hello Hello);

/// <summary>
/// The nodes that share one configuration. A node without a group greets everybody, so that it is added to a group or takes part in a
/// <see cref="Members.Bootstrap"/>. A leader greets its members, to learn how many voters they want. Not thread-safe.
/// </summary>
/// <param name="self">This node.</param>
/// <param name="bootstrap">Decides on a new group.</param>
/// <param name="timeout">The election timeout.</param>
internal sealed class Roster(NodeId self, Bootstrap bootstrap, TimeSpan timeout)
{
    private const int TimeoutsToForget = 3;

    // More nodes than can be members are not remembered.
    private const int MaxNodes = 2 * Membership.MaxMembers;

    private readonly SortedDictionary<NodeId, (TimeSpan At, Hello Hello)> _heard = [];

    // Null until the acceptor has read its journal. Until then this node sends nothing, so nobody takes it for an empty one.
    private VotingStatus? _status;
    private TimeSpan _greetAt = TimeSpan.MinValue;

    /// <summary>The receiver of a message for every node that the shell can find.</summary>
    public static NodeId Everyone { get; } = new("*");

    /// <summary>Decides on a new group.</summary>
    public Bootstrap Bootstrap => bootstrap;

    /// <summary>How many voters the group shall have; 0 if an operator changes the members. Then this class only answers.</summary>
    public int Voters => bootstrap.Voters;

    /// <summary>Takes what is durable in the journal of this node's acceptor.</summary>
    public void Observe(VotingStatus status)
    {
        if (status.NewJournal?.Pledge?.Group != _status?.NewJournal?.Pledge?.Group)
            _greetAt = TimeSpan.MinValue;
        _status = status;
        if (status.NewJournal is { HasEntries: true })
            bootstrap.MeetMember();
    }

    /// <summary>Takes the greeting of another node, and answers it.</summary>
    public void Receive(TimeSpan now, NodeId from, Hello hello, Effects effects)
    {
        if (hello.IsMember)
            bootstrap.MeetMember();
        if (_status is null || from == self)
            return;
        if (Voters > 0 && (_heard.Count < MaxNodes || _heard.ContainsKey(from)))
            _heard[from] = (now, hello);
        if (!hello.IsReply)
            effects.Send(RoleAddress.Proposer(from), Greet(_status) with { IsReply = true });
    }

    /// <summary>Greets the others, and takes the next step of a bootstrap.</summary>
    public void Tick(TimeSpan now, bool leads, Effects effects)
    {
        if (Voters == 0 || _status is not { } status || (status.Membership.IsKnown && !leads))
            return;
        if (status.NewJournal is { } journal)
            bootstrap.Tick(now, journal, Recent(now), effects);
        if (now < _greetAt)
            return;
        foreach (var (old, _) in _heard.Where(h => now - h.Value.At > TimeoutsToForget * timeout).ToList())
            _heard.Remove(old);
        _greetAt = now + (leads ? timeout : timeout / 4);
        foreach (var node in leads ? status.Membership.Members.Select(m => m.Id).Where(id => id != self) : [Everyone])
            effects.Send(RoleAddress.Proposer(node), Greet(status));
    }

    /// <summary>The nodes that want to be added.</summary>
    public IEnumerable<NodeId> Newcomers(TimeSpan now) =>
        Recent(now).Where(g => g.Hello is { IsMember: false, Voters: > 0 }).Select(g => g.Node);

    /// <summary>Whether a node has lately said that it wants as many voters as this one.</summary>
    public bool Agrees(NodeId node) => node == self || (_heard.TryGetValue(node, out var last) && last.Hello.Voters == Voters);

    /// <summary>Tells an operator what this node waits for; null if it is a member, or has not read its journal.</summary>
    public string? DescribeWait(TimeSpan now) => _status?.NewJournal is { } journal ? bootstrap.DescribeWait(journal, Recent(now)) : null;

    private Hello Greet(VotingStatus status) => status.NewJournal is { } journal
        ? bootstrap.Greet(journal)
        : new Hello(Voters, IsMember: true, Founder: null, IsReply: false) { Group = status.Membership.Group };

    private List<Greeting> Recent(TimeSpan now) =>
        [.. _heard.Where(h => now - h.Value.At < timeout).Select(h => new Greeting(h.Key, h.Value.Hello))];
}

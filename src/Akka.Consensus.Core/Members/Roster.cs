namespace Akka.Consensus.Core.Members;

/// <summary>The last <see cref="Members.Hello"/> of a node.</summary>
internal readonly record struct Greeting(NodeId Node, Hello Hello);

/// <summary>
/// The nodes that share one configuration. A node without a group greets everybody, so that it is added to a group or takes part in a
/// <see cref="Members.Bootstrap"/>. A leader greets its members, to learn their settings and their state. Not thread-safe.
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
    private readonly Dictionary<NodeId, (TimeSpan Since, TimeSpan Last)> _stopping = [];
    private readonly HashSet<NodeId> _shutDown = [];
    private readonly Newcomer _newcomer = new(new VoterTimes(timeout));

    // Null until the acceptor has read its journal. Until then this node sends nothing, so nobody takes it for an empty one.
    private VotingStatus? _status;
    private TimeSpan _greetAt = TimeSpan.MinValue;
    private TimeSpan? _probationEnd;

    /// <summary>The receiver of a message for every node that the shell can find.</summary>
    public static NodeId Everyone { get; } = new("*");

    /// <summary>This node.</summary>
    public NodeId Self => self;

    /// <summary>Decides on a new group.</summary>
    public Bootstrap Bootstrap => bootstrap;

    /// <summary>How many voters the group shall have; 0 if an operator changes the members. Then this class only answers.</summary>
    public int Voters => bootstrap.Voters;

    /// <inheritdoc cref="Hello.ExtraVoters"/>
    public int ExtraVoters { get; init; }

    /// <inheritdoc cref="Hello.Zone"/>
    public string Zone { get; init; } = "";

    public VoterTimes Times { get; init; } = new(timeout);

    /// <summary>Since when this node is stopping; null if it is not.</summary>
    public TimeSpan? StoppingSince { get; set; }

    /// <summary>Whether this node is in no group, because the group has enough learners.</summary>
    public bool IsStandingBy => _status?.NewJournal is not null && _newcomer.IsStandingBy;

    /// <summary>The roster of a node without a name.</summary>
    public static Roster OfFixedIds(NodeId self, TimeSpan timeout) => new(self, new Bootstrap(self, voters: 0, timeout), timeout);

    /// <summary>Takes what is durable in the journal of this node's acceptor.</summary>
    public void Observe(VotingStatus status)
    {
        if (status.NewJournal?.Pledge?.Group != _status?.NewJournal?.Pledge?.Group)
            _greetAt = TimeSpan.MinValue;
        _status = status;
        if (status.NewJournal is { HasEntries: true })
            bootstrap.MeetMember();
    }

    /// <summary>This node was paused or cut off for so long that it counted as stopped.</summary>
    public void BeginProbation(TimeSpan now) => _probationEnd = now + Times.Probation;

    /// <summary>Takes the greeting of another node, and answers it.</summary>
    public void Receive(TimeSpan now, NodeId from, Hello hello, Effects effects, Func<Advice>? advise = null)
    {
        if (hello.IsMember)
            bootstrap.MeetMember();
        if (_status is null || from == self)
            return;
        var isMember = _status.Membership.Find(from) is not null;
        var hasRoom = _heard.Count < MaxNodes || _heard.ContainsKey(from)
            || _status.Membership.Members.Any(member => NodeName.Of(member.Id) == NodeName.Of(from));
        if (Voters > 0 && hasRoom)
            _heard[from] = (now, hello);
        if (Voters > 0 && isMember && hello.IsStopping)
            _stopping[from] = (StopOf(now, from) ?? now, now);
        if (_status.NewJournal is not null)
            _newcomer.Receive(now, from, hello);
        if (!hello.IsReply)
            effects.Send(RoleAddress.Proposer(from), Greet(now, _status) with { IsReply = true, Advice = advise?.Invoke() ?? default });
    }

    /// <summary>Greets the others, and takes the next step of a bootstrap.</summary>
    public void Tick(TimeSpan now, bool leads, Effects effects)
    {
        if (Voters == 0 || _status is not { } status)
            return;
        _probationEnd ??= now + Times.Probation;
        if (status.NewJournal is { } journal)
        {
            _probationEnd = now + Times.FirstProbation;
            bootstrap.Tick(now, journal, Recent(now), effects);
        }

        foreach (var (old, last) in _heard.Where(h => now - h.Value.At > TimeoutsToForget * timeout).ToList())
        {
            _heard.Remove(old);
            if (_stopping.Remove(old) && last.Hello.IsStopping)
                _shutDown.Add(old);
        }

        // Any member may be the next leader, and must know of a stop by then.
        var announcesStop = status.Membership.IsKnown && StoppingSince is not null;
        if (!announcesStop && (now < _greetAt || (status.Membership.IsKnown && !leads)))
            return;
        _greetAt = now + (leads ? timeout : IsStandingBy ? timeout * 3 / 4 : timeout / 4);
        var receivers = status.Membership.IsKnown
            ? status.Membership.Members.Select(m => m.Id).Where(id => id != self)
            : Contacts(now).DefaultIfEmpty(Everyone);
        foreach (var node in receivers)
            effects.Send(RoleAddress.Proposer(node), Greet(now, status));
    }

    /// <summary>The nodes that want to be added.</summary>
    public IEnumerable<Greeting> Newcomers(TimeSpan now) => Recent(now).Where(g => WantsToJoin(g.Hello));

    /// <summary>Whether a node may yet be added. One whose greeting is late counts, because a node that stands by greets rarely.</summary>
    public bool ExpectsNewcomer(Membership present) => _heard.Any(h => WantsToJoin(h.Value.Hello) && present.Find(h.Key) is null);

    /// <summary>Whether a node that may yet be added lacks a format.</summary>
    public bool ExpectsNewcomerBelow(int format) => _heard.Values.Any(h => WantsToJoin(h.Hello) && h.Hello.Version < format);

    /// <inheritdoc cref="Newcomer.Contacts"/>
    public List<NodeId> Contacts(TimeSpan now) => IsStandingBy ? _newcomer.Contacts(now) : [];

    /// <summary>What a node has lately said about itself; null if nothing.</summary>
    public Hello? Find(TimeSpan now, NodeId node) =>
        node == self && _status is { } status ? Greet(now, status) : _heard.GetValueOrDefault(node).Hello;

    /// <summary>Since when a member is stopping; null if it is not. An earlier greeting that arrives late does not undo that.</summary>
    public TimeSpan? StopOf(TimeSpan now, NodeId node) => node == self ? StoppingSince
        : _stopping.TryGetValue(node, out var stop) && (now - stop.Last < timeout || Find(now, node) is { IsStopping: true }) ? stop.Since
        : null;

    /// <summary>Whether a voter has announced a stop, and has not been running since.</summary>
    public bool HasShutDown(NodeId voter) => _shutDown.Contains(voter);

    /// <summary>Forgets the stops of the nodes that run again, or do not vote.</summary>
    public void ForgetStops(Func<NodeId, bool> isRunning) =>
        _shutDown.RemoveWhere(node => isRunning(node) || _status?.Membership.IsVoter(node) != true);

    /// <summary>Whether a node has lately said that it wants as many voters as this one.</summary>
    public bool Agrees(NodeId node) =>
        node == self || (_heard.TryGetValue(node, out var last) && (last.Hello.Voters, last.Hello.ExtraVoters) == (Voters, ExtraVoters));

    /// <summary>Tells an operator what this node waits for; null if it is a member, or has not read its journal.</summary>
    public string? DescribeWait(TimeSpan now) => _status?.NewJournal is not { } journal ? null
        : IsStandingBy ? "The group has enough learners (akka.consensus.max-learners). This node is a client until it is needed."
        : _newcomer.HasMetTwoGroups ? "It reaches two groups, and joins the older one. To join a restored group, stop all old nodes."
        : bootstrap.DescribeWait(journal, Recent(now));

    private static bool WantsToJoin(Hello hello) => hello is { IsMember: false, IsStopping: false, Voters: > 0 };

    private Hello Greet(TimeSpan now, VotingStatus status)
    {
        var (group, restoredAt) = (status.Membership.Group, status.Membership.RestoredAt);
        var hello = status.NewJournal is { } journal
            ? _newcomer.Describe(now, bootstrap.Greet(journal), bootstrap.Search) with { Version = Versions.Current }
            : new Hello(Voters, IsMember: true, Founder: null, IsReply: false) { Group = group, RestoredAt = restoredAt };
        return hello with
        {
            ExtraVoters = ExtraVoters,
            Zone = Zone,
            IsStopping = StoppingSince is not null,
            IsOnProbation = Voters > 0 && now < (_probationEnd ?? TimeSpan.MaxValue),
        };
    }

    private List<Greeting> Recent(TimeSpan now) =>
        [.. _heard.Where(h => now - h.Value.At < timeout).Select(h => new Greeting(h.Key, h.Value.Hello))];
}

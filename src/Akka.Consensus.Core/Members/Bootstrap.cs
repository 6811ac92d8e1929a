using System.Collections.Immutable;
using Akka.Consensus.Core.Configuration;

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
/// Creates a group from empty nodes with names (R10). The first entry of a log names all first voters. Each of them stores it as its
/// <em>pledge</em>, and the entry is chosen when all have done so. A node has one pledge at a time. Not thread-safe.
/// </summary>
/// <remarks>
/// Two sets of nodes may overlap and wait for each other, so pledges are ordered, and a node's pledges only rise. A node gives up its
/// pledge P only when one of P's voters has a higher pledge or is in another group. Then P is never complete: the first voter of P to go
/// past it cannot have held it, because it would have needed such a voter before itself.
/// Voters are compared by name there, so that a volume that is lost during the bootstrap blocks nobody. P may then be complete after
/// all. But a node that has committed P never pledges again, so the next group needs other nodes in its place.
/// </remarks>
/// <param name="self">This node.</param>
/// <param name="voters">How many voters the group shall have; 0 if an operator changes the members.</param>
/// <param name="timeout">The election timeout.</param>
internal class Bootstrap(NodeId self, int voters, TimeSpan timeout)
{
    /// <summary>What <see cref="DescribeWait"/> returns once the node has met a member.</summary>
    public const string WaitsToBeAdded = "A group exists, and this node is waiting to be added to it. That requires a majority of the "
        + "group's voters, and no other running node with this name.";

    /// <summary>What <see cref="DescribeWait"/> returns with <see cref="HasFormerJournal"/>, until the node has met a member.</summary>
    public const string RemembersGroup = "No member of a group is reachable, but this node's database contains the journal of one. That "
        + "forbids a bootstrap, because a new group would lose that group's data. Start the group's nodes with their data directories, "
        + "or restore a backup. To discard the group instead, remove akka.consensus.journal.store.";

    /// <summary>What <see cref="DescribeWait"/> returns without <see cref="Names"/>, until the node has met a member.</summary>
    public const string LacksNames = "No member of a group is reachable, and no node may bootstrap one, because "
        + "akka.consensus.bootstrap-nodes is empty. For a first installation, set it (BootstrapNodes, --bootstrap-nodes) to the names of "
        + "the first voters, on each of them. If the group exists already, start its nodes, and check that this node can reach them.";

    // In election timeouts: how long a node looks for an existing group before it pledges.
    private const int TimeoutsToSettle = 3;
    private const int TimeoutsForSilentAddresses = 30;

    private bool _hasMetMember;

    // The group of this node's pledge, once that is known to be void.
    private long? _void;
    private TimeSpan? _unopposedSince;
    private (ImmutableArray<Member> Voters, TimeSpan Since)? _candidates;

    /// <summary>How many voters the group shall have.</summary>
    public int Voters => voters;

    /// <summary>False if an operator has forbidden this node to bootstrap a group.</summary>
    public bool IsAllowed { get; init; } = true;

    /// <summary>Whether the node's database shows that a group has existed. That forbids a bootstrap too.</summary>
    public bool HasFormerJournal { get; init; }

    /// <summary>The names of the nodes that may be first voters. A node that is not listed can only be added to a group.</summary>
    public ImmutableArray<string> Names { get; init; } = [];

    /// <summary>Set by the shell.</summary>
    public Search Search { get; set; }

    /// <summary>Whether a group is known to exist.</summary>
    protected virtual bool HasMetMember => _hasMetMember;

    private bool AwaitsGroup => voters == 0 || !IsAllowed || HasFormerJournal || HasMetMember;

    private TimeSpan SettleTime => (Search == Search.Complete ? TimeoutsToSettle : TimeoutsForSilentAddresses) * timeout;

    /// <summary>Whether a result of <see cref="DescribeWait"/> says that the node waits for a group that exists.</summary>
    public static bool IsForExistingGroup(string? wait) => wait is WaitsToBeAdded or SeatBootstrap.WaitsForGroup;

    /// <summary>A group exists, so this node makes no further pledge.</summary>
    public void MeetMember() => _hasMetMember = true;

    /// <summary>What this node tells the others while it is in no group.</summary>
    public virtual Hello Greet(NewJournal journal) => new(voters, IsMember: false, AwaitsGroup ? null : self, IsReply: false)
    {
        Journal = AwaitsGroup || !IsListed(self) ? null : journal.Incarnation,
        Pledge = journal.Pledge,
    };

    /// <summary>Tells this node's acceptor to commit its pledge, to give it up, or to make one.</summary>
    public virtual void Tick(TimeSpan now, NewJournal journal, IReadOnlyList<Greeting> heard, Effects effects)
    {
        var acceptor = RoleAddress.Acceptor(self);
        _unopposedSince = FindObjection(heard) is null ? _unopposedSince ?? now : null;
        if (journal.Pledge is { } pledge)
        {
            if (IsComplete(pledge, heard))
            {
                effects.Send(acceptor, new CommitPledge(pledge.Group));
                return;
            }

            if (_void != pledge.Group && !IsVoid(pledge, heard))
            {
                _candidates = null;
                return;
            }

            _void = pledge.Group;
            effects.Send(acceptor, new ReleasePledge(pledge.Group));
        }

        var proposal = Propose(now, journal, heard);
        if (now - _unopposedSince >= TimeoutsToSettle * timeout && (FindInvitation(journal, heard) ?? proposal) is { } next)
            effects.Send(acceptor, new StorePledge(next, Replaces: journal.Pledge?.Group));
    }

    /// <summary>Tells an operator what this node waits for; null if it waits for no other node.</summary>
    public virtual string? DescribeWait(NewJournal journal, IReadOnlyList<Greeting> heard)
    {
        if (journal.Pledge is { } pledge && _void != pledge.Group)
        {
            var missing = string.Join(", ", Missing(pledge, heard).Select(NodeName.Of).DefaultIfEmpty("its own journal"));
            return $"This node has committed to a new group, and waits for {missing}. Each of the first voters must run, with its data "
                + "directory or an empty one.";
        }

        return FindObjection(heard) ?? FindObstacle(journal, heard) ?? (Search == Search.Complete
            ? "A new group is about to be bootstrapped."
            : $"Some peers do not respond. A new group is bootstrapped unless a member responds within {SettleTime.TotalSeconds:0} s.");
    }

    /// <summary>Whether the pledge is chosen: every other voter has stored it too, or one has seen that.</summary>
    protected virtual bool IsComplete(Membership pledge, IReadOnlyList<Greeting> heard) =>
        !Missing(pledge, heard).Any() || heard.Any(g => g.Hello.IsMember && g.Hello.Group == pledge.Group);

    /// <summary>Whether one of the pledge's voters will never store it.</summary>
    protected virtual bool IsVoid(Membership pledge, IReadOnlyList<Greeting> heard) => heard.Any(g =>
        pledge.Voters.Any(voter => NodeName.Of(voter) == NodeName.Of(g.Node)) && (g.Hello.IsMember || IsAbove(g.Hello.Pledge, pledge)));

    private static bool IsAbove(Membership? pledge, Membership? other) =>
        pledge is not null && (other is null || (pledge.Revision, pledge.Group).CompareTo((other.Revision, other.Group)) > 0);

    private static long NextRound(NewJournal journal, IReadOnlyList<Greeting> heard) =>
        heard.Select(g => g.Hello.Pledge).Append(journal.Pledge).Max(pledge => pledge?.Revision ?? 0) + 1;

    private bool IsListed(NodeId node) => Names.Contains(NodeName.Of(node));

    private IEnumerable<NodeId> Missing(Membership pledge, IReadOnlyList<Greeting> heard) =>
        pledge.Voters.Where(voter => voter != self && !heard.Any(g => g.Node == voter && g.Hello.Pledge?.Group == pledge.Group));

    /// <summary>
    /// The highest pledge of another node that waits for this one. If it names an earlier incarnation, this node takes that one's place in
    /// a higher pledge. It does so even if its settings have changed since it was named, because the other voters would wait forever.
    /// </summary>
    private Membership? FindInvitation(NewJournal journal, IReadOnlyList<Greeting> heard)
    {
        var invitation = heard.Select(g => g.Hello.Pledge).OfType<Membership>()
            .Where(pledge => IsAbove(pledge, journal.Pledge) && pledge.Members.Any(IsThisOrAGoneNamesake) && pledge.IsFirst)
            .MaxBy(pledge => (pledge.Revision, pledge.Group));
        if (invitation is null || invitation.Find(self)?.Journal == journal.Incarnation)
            return invitation;
        return Membership.First(NextRound(journal, heard),
            invitation.Members.Select(m => IsThisOrAGoneNamesake(m) ? m with { Id = self, Journal = journal.Incarnation } : m));

        bool IsThisOrAGoneNamesake(Member member) => NodeName.Of(member.Id) == NodeName.Of(self) && !heard.Any(g => g.Node == member.Id);
    }

    /// <summary>A pledge above all known ones, once the first voters have been the same for a while. All compute the same.</summary>
    private Membership? Propose(TimeSpan now, NewJournal journal, IReadOnlyList<Greeting> heard)
    {
        if (_unopposedSince is null || FindObstacle(journal, heard) is not null)
        {
            _candidates = null;
            return null;
        }

        var first = Candidates(journal, heard);
        if (_candidates is not { } known || !known.Voters.SequenceEqual(first))
            _candidates = known = (first, now);
        return now - known.Since >= SettleTime ? Membership.First(NextRound(journal, heard), first) : null;
    }

    private ImmutableArray<Member> Candidates(NewJournal journal, IReadOnlyList<Greeting> heard) =>
    [
        .. heard.Append(new Greeting(self, Greet(journal))).Where(g => g.Hello.Journal is not null && IsListed(g.Node))
            .OrderBy(g => g.Node, NodeName.Order).DistinctBy(g => NodeName.Of(g.Node)).Take(voters)
            .Select(g => new Member(g.Node, MemberRole.Voter, LogIndex.Zero.Next, g.Hello.Journal)),
    ];

    /// <summary>Why this node makes no pledge at all; null if it may.</summary>
    private string? FindObjection(IReadOnlyList<Greeting> heard)
    {
        if (HasMetMember)
            return WaitsToBeAdded;

        if (HasFormerJournal)
            return RemembersGroup;

        if (!IsAllowed)
        {
            return "No member of a group is reachable, and akka.consensus.join (--join) forbids this node to bootstrap one. For a first "
                + "installation, turn that setting off.";
        }

        if (Search == Search.NotBegun)
            return "No address of another node is known. This node waits for the names of its peers to resolve, or to join the cluster.";
        return heard.Where(g => g.Hello is { IsMember: false, Founder: null }).ToList() is [var waiting, ..]
            ? $"{waiting.Node} waits for an existing group, so this node does not bootstrap one."
            : null;
    }

    /// <summary>Why this node proposes no pledge of its own; null if it may.</summary>
    private string? FindObstacle(NewJournal journal, IReadOnlyList<Greeting> heard)
    {
        if (Names.IsEmpty)
            return LacksNames;
        if (heard.Where(g => g.Hello.Voters != voters).ToList() is [var dissenter, ..])
        {
            return $"{dissenter.Node} is configured for {dissenter.Hello.Voters} voters, and this node for {voters}. Give all nodes the "
                + "same akka.consensus.voters.";
        }

        if (Names.Length < voters)
            return $"A new group needs {voters} voters, but akka.consensus.bootstrap-nodes names only {Names.Length}. Add the others.";
        if (!IsListed(self))
            return $"Only {string.Join(", ", Names)} may bootstrap a group (akka.consensus.bootstrap-nodes). This node waits to be added.";
        var first = Candidates(journal, heard);
        var names = string.Join(", ", first.Select(m => NodeName.Of(m.Id)));
        if (first.Length < voters)
            return $"A new group needs {voters} nodes that may bootstrap it, and only {names} can be reached.";
        return first.Any(m => m.Id == self) ? null : $"This node waits for {names} to bootstrap a group.";
    }
}

using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Tests.Leader;

namespace Akka.Consensus.Core.Tests.Members;

/// <summary>The leader a of the voters a, b and c, in virtual time. The test says how the other nodes answer. Nothing is chosen.</summary>
internal sealed class ChangingGroup
{
    public const long Incarnation = 7;

    private static readonly NodeId Self = LeaderRoleOfThree.Members[0];

    private readonly LeaderRoleOfThree _node = new();
    private readonly Reconfigurer _reconfigurer;

    public ChangingGroup(Membership membership, GroupSettings? settings = null, FounderMaps? maps = null, int voters = 0)
    {
        var (limits, status) = (settings ?? new GroupSettings(), new VotingStatus(IsAdmitted: true) { Membership = membership });
        Roster = new Roster(Self, new Bootstrap(Self, voters, limits.ElectionTimeout), limits.ElectionTimeout);
        Roster.Observe(status);
        _reconfigurer = new Reconfigurer(Self, _node.Role, limits)
        {
            Maps = maps ?? FounderMaps.None,
            Autopilot = new Autopilot(Roster, limits),
        };
        _node.Receive(RoleAddress.Acceptor(Self), status);
        _node.Establish();
        _node.Receive(RoleAddress.Learner(Self), new Applied(LogIndex.Zero, IsWhole: true, []));

        // The answers to the election must not count.
        _node.StandStill(TimeSpan.FromSeconds(2));
    }

    public LeaderRole Leader => _node.Role;

    /// <summary>The leader's roster. The nodes have names if the constructor got a number of voters.</summary>
    public Roster Roster { get; }

    /// <summary>What the other nodes say about themselves.</summary>
    public Dictionary<string, Hello> Greetings { get; } = [];

    /// <summary>The versions of the other voters that answer.</summary>
    public Dictionary<string, int> Voters { get; } = new() { ["b"] = Versions.Current, ["c"] = Versions.Current };

    /// <summary>The reports of the nodes that do not vote.</summary>
    public Dictionary<string, MemberReport> Others { get; } = [];

    /// <summary>The membership that the leader has proposed; null if it has proposed none.</summary>
    public Membership? Proposed { get; private set; }

    /// <summary>The founders at a level, and some learners.</summary>
    public static Membership At(int level, params string[] learners)
    {
        var founded = Membership.Founded(LeaderRoleOfThree.Members);
        var added = learners.Select(id => new Member(new NodeId(id), MemberRole.Learner, LogIndex.Zero, Incarnation));
        return founded with { Level = level, Members = [.. founded.Members, .. added] };
    }

    /// <summary>A change in which each letter is an id.</summary>
    public static MembershipChange Change(string voters = "", string removed = "") =>
        new([.. voters.Select(id => new NodeId($"{id}"))], [], [.. removed.Select(id => new NodeId($"{id}"))]);

    /// <summary>Lets time pass, ten ticks for each election timeout. An operator repeats a change until it is refused.</summary>
    /// <returns>The refusal.</returns>
    public string? Run(MembershipChange? change = null, int ticks = 100)
    {
        var (effects, refusal) = (new Effects(), (string?)null);
        for (var tick = 0; tick < ticks && refusal is null; tick++)
        {
            _node.StandStill(TimeSpan.FromMilliseconds(100));
            Answer();
            _reconfigurer.Tick(_node.Now, effects);
            refusal = change is null ? null : _reconfigurer.Begin(_node.Now, change, effects);
        }

        Proposed ??= effects.Items.Select(e => e.Message).OfType<Accept>().SelectMany(a => a.Entries).OfType<Reconfigure>()
            .FirstOrDefault()?.Next;
        return refusal;
    }

    private void Answer()
    {
        foreach (var (id, version) in Voters)
        {
            _node.Receive(RoleAddress.Proposer(new NodeId(id)),
                new HeartbeatReply(Ballot.Zero, _node.Ballot, IsContent: true) { Version = version });
        }

        foreach (var (id, hello) in Greetings)
            Roster.Receive(_node.Now, new NodeId(id), hello, new Effects());
        foreach (var (id, report) in Others)
            _reconfigurer.Receive(_node.Now, RoleAddress.Acceptor(new NodeId(id)), report);
    }
}

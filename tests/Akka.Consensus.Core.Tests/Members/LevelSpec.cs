using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.StateMachines;
using Akka.Consensus.Core.Tests.Leader;
using Xunit;
using static Akka.Consensus.Core.Tests.Members.ChangingGroup;

namespace Akka.Consensus.Core.Tests.Members;

/// <summary>When the format rises, and what waits for that.</summary>
public sealed class LevelSpec
{
    private static readonly NodeId Self = LeaderRoleOfThree.Members[0];

    [Theory]
    [InlineData(Versions.First)]
    [InlineData(Versions.Second)]
    [InlineData(Versions.Third)]
    public void An_old_format_should_rise_without_waiting_for_unreachable_members(int level)
    {
        var group = new ChangingGroup(At(level, "d"));
        group.Voters.Remove("c");

        group.Run(ticks: 1);

        Assert.Equal((Versions.Oldest, LogIndex.Zero.Next), (group.Proposed?.Level, group.Proposed?.Index));
        Assert.NotEqual(0, group.Proposed?.Lineage);
    }

    [Theory]
    [InlineData(Versions.Fourth, false)]
    [InlineData(Versions.Fifth, true)]
    [InlineData(Versions.Sixth, false)]
    [InlineData(Versions.Sixth, true)]
    public void A_format_of_the_last_release_should_rise_once_voters_and_learners_are_upgraded(int level, bool hasSeats)
    {
        var group = new ChangingGroup(At(level, "d") with { HasSeats = hasSeats }) { Voters = { ["c"] = level } };
        group.Leader.MeetOlderNode(new Effects());
        (int Voter, int? Learner)[] mixtures = [(level, Versions.Current), (Versions.Current, null), (Versions.Current, level)];
        foreach (var (voter, learner) in mixtures)
        {
            RunWith(voter, learner);
            Assert.Null(group.Proposed);
        }

        RunWith(Versions.Current, Versions.Current);
        Assert.Equal((Versions.Current, hasSeats), (group.Proposed?.Level, group.Proposed?.HasSeats));

        void RunWith(int voter, int? learner)
        {
            // The last report of the learner must expire while the voter still holds the format back.
            group.Others.Clear();
            group.Run();
            group.Voters["c"] = voter;
            if (learner is { } version)
                group.Others["d"] = Report(version) with { IsMember = true };
            group.Run();
        }
    }

    [Fact]
    public void The_format_should_wait_for_an_old_node_that_stands_by_even_before_its_first_greeting()
    {
        var group = new ChangingGroup(At(Versions.Fourth), new GroupSettings { MaxLearners = 0 }, voters: 3);
        var hello = new Hello(3, IsMember: false, Founder: null, IsReply: false);

        group.Run(ticks: 10);
        group.Greetings["d"] = hello;
        group.Run();
        Assert.Null(group.Proposed);

        group.Greetings["d"] = hello with { Version = Versions.Current };
        group.Run();
        Assert.Equal(Versions.Current, group.Proposed?.Level);
    }

    [Theory]
    [InlineData(Versions.Sixth, false)]
    [InlineData(Versions.Current, true)]
    public void A_newcomer_should_be_added_only_if_it_supports_the_format(int version, bool isAdded)
    {
        var group = new ChangingGroup(At(Versions.Current), voters: 3) { Others = { ["d"] = Report(version) } };
        group.Greetings["d"] = new Hello(3, IsMember: false, Founder: null, IsReply: false);

        group.Run();

        Assert.Equal(isAdded, group.Proposed is not null);
    }

    [Fact]
    public void The_first_entry_of_nodes_with_names_should_be_the_one_that_the_last_release_computes() =>
        Assert.Equal(Versions.Fourth, Membership.First(round: 1, At(Versions.Current).Members).Level);

    [Fact]
    public void The_format_should_not_rise_above_that_of_the_leader()
    {
        var group = new ChangingGroup(At(Versions.Current)) { Voters = { ["b"] = Versions.Current + 1, ["c"] = Versions.Current + 1 } };

        group.Run();

        Assert.Null(group.Proposed);
    }

    [Theory]
    [InlineData(Versions.First)]
    [InlineData(Versions.Third)]
    public void Only_the_raise_should_enter_the_log_of_an_old_format(int level)
    {
        var (settings, client) = (new GroupSettings(), RoleAddress.Client(LeaderRoleOfThree.Client));
        var node = new LeaderRoleOfThree(settings, new StateMachineInstaller(Chain.Registered));
        var role = new AdministeredLeader(Self, settings, node.Role, new Reconfigurer(Self, node.Role, settings));
        var effects = new Effects();
        node.Receive(RoleAddress.Acceptor(Self), new VotingStatus(IsAdmitted: true) { Membership = At(level) });
        node.Establish();
        node.Receive(RoleAddress.Learner(Self), new Applied(LogIndex.Zero, IsWhole: true, []));

        Assert.Equal(new Unavailable(null), Assert.Single(node.Ask(LeaderRoleOfThree.Request(1))).Message);
        role.Receive(node.Now, client, new ChangeMembers(LeaderRoleOfThree.Client, 1, Change(removed: "c")), effects);
        Assert.Equal(new Unavailable(null), Assert.Single(effects.Items).Message);
        role.Tick(node.Now, effects);
        var raise = Assert.IsType<Reconfigure>(Assert.Single(Entries(effects.Items)));

        var sent = node.Receive(RoleAddress.Acceptor(Self), new VotingStatus(IsAdmitted: true) { Membership = raise.Next });
        Assert.Equal(new Unavailable(Self), Assert.Single(sent).Message);
        node.Ask(LeaderRoleOfThree.Request(1));
        node.Tick();
        Assert.Equal(2 + Chain.Registered.Count, node.Role.Requests.Count);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public void A_group_that_starts_from_a_dump_should_give_up_on_its_silent_members(bool hasSeats, bool rises)
    {
        var group = new ChangingGroup(At(Versions.Sixth, "d") with { HasSeats = hasSeats });
        group.Voters.Remove("c");

        // A process that is paused for less than the time to live of its session must still be able to return.
        group.Run(ticks: 100);
        Assert.Null(group.Proposed);
        group.Run();

        Assert.Equal(rises ? Versions.Current : null, group.Proposed?.Level);
    }

    [Theory]
    [InlineData("voter")]
    [InlineData("learner")]
    [InlineData("newcomer")]
    public void A_leader_with_seats_should_take_commands_in_format_6_only_beside_an_older_node(string older)
    {
        var (settings, effects) = (new GroupSettings(), new Effects());
        var node = LeaderAt(At(Versions.Sixth, "d") with { HasSeats = true });
        var role = new AdministeredLeader(Self, settings, node.Role, new Reconfigurer(Self, node.Role, settings));

        role.Receive(node.Now, RoleAddress.Proposer(new("b")), From(Versions.Current), effects);
        Assert.Equal(new Unavailable(null), Assert.Single(node.Ask(LeaderRoleOfThree.Request(1))).Message);
        role.Receive(node.Now, RoleAddress.Proposer(new("b")), From(Versions.Sixth), effects);

        Assert.Contains(new Unavailable(Self), effects.Items.Select(effect => effect.Message));
        Assert.Equal([LeaderRoleOfThree.Request(1)], Entries(node.Ask(LeaderRoleOfThree.Request(1))));

        IMessage From(int version) => older switch
        {
            "voter" => new HeartbeatReply(Ballot.Zero, node.Ballot, IsContent: true) { Version = version },
            "learner" => Report(version),
            _ => new Hello(3, IsMember: false, Founder: null, IsReply: false) { Version = version },
        };
    }

    [Theory]
    [InlineData(Versions.Sixth, false)]
    [InlineData(Versions.Seventh, true)]
    public void A_force_release_should_keep_its_target_only_in_a_format_that_has_it(int level, bool keepsTarget)
    {
        var release = new ForceRelease("x", new FencingToken(1), "ops");
        var asked = new SessionRequest(new SessionId(1), 1, 0, release with { Target = ForceTarget.Grant });

        var entry = Assert.Single(Entries(LeaderAt(At(level)).Ask(asked)));

        Assert.Equal(keepsTarget ? asked : asked with { Body = release }, entry);
    }

    [Fact]
    public void A_node_that_is_older_than_the_level_should_not_be_added()
    {
        var group = new ChangingGroup(At(Versions.Current)) { Others = { ["d"] = Report(Versions.Current - 1) } };

        Assert.Contains($"format {Versions.Current}", group.Run(Change(voters: "d")), StringComparison.Ordinal);
        Assert.Null(group.Proposed);
    }

    private static LeaderRoleOfThree LeaderAt(Membership membership)
    {
        var node = new LeaderRoleOfThree();
        node.Receive(RoleAddress.Acceptor(Self), new VotingStatus(IsAdmitted: true) { Membership = membership });
        node.Establish();
        node.Receive(RoleAddress.Learner(Self), new Applied(LogIndex.Zero, IsWhole: true, []));
        return node;
    }

    private static MemberReport Report(int version) => new(Incarnation, LogIndex.Zero, IsMember: false) { Version = version };

    private static IEnumerable<Command> Entries(IEnumerable<Effect> effects) =>
        effects.Select(effect => effect.Message).OfType<Accept>().SelectMany(accept => accept.Entries).Distinct();
}

using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Replica;
using Akka.Consensus.Core.Tests.Leader;
using Xunit;
using static Akka.Consensus.MemberHealth;

namespace Akka.Consensus.Core.Tests.Members;

/// <summary>The rule of health, in virtual time. The test plays the other members; the third is the one that may be ill.</summary>
public sealed class HealthSpec
{
    private const int LongEnough = 25;

    private static readonly NodeId[] Members = LeaderRoleOfThree.Members;
    private static readonly NodeId Learner = new("d");
    private static readonly Membership Founded = Membership.Founded(Members);

    private readonly LeaderRoleOfThree _node = new();
    private readonly AdministeredLeader _role;
    private long _sequence;

    public HealthSpec()
    {
        var settings = new GroupSettings();
        _role = new AdministeredLeader(Members[0], settings, _node.Role, new Reconfigurer(Members[0], _node.Role, settings));
        var members = Founded with
        {
            Level = Versions.Current,
            Members = [.. Founded.Members, new Member(Learner, MemberRole.Learner, LogIndex.Zero, Journal: 7)],
        };
        Receive(RoleAddress.Acceptor(Members[0]), new VotingStatus(IsAdmitted: true) { Membership = members });
    }

    private long Last => _node.Role.Proposer.Last.Value;

    [Theory]
    [InlineData("none", Healthy)]
    [InlineData("a few entries behind", Healthy)]
    [InlineData("slow state machine", Healthy)]
    [InlineData("silent", Silent)]
    [InlineData("deaf acceptor", NotVoting)]
    [InlineData("full disk", NotVoting)]
    [InlineData("stuck learner", NotApplying)]
    [InlineData("halted learner", NotApplying)]
    public void The_leader_should_judge_a_voter_under_load(string fault, MemberHealth health)
    {
        Lead(LongEnough, isLoaded: true, fault);

        Assert.Equal([Healthy, Healthy, health], Status().Voters.Select(v => v.Health));
        Assert.Equal(health, Verdicts()[Members[2]]);
    }

    [Theory]
    [InlineData("deaf acceptor", NotVoting)]
    [InlineData("halted learner", NotApplying)]
    public void The_leader_should_notice_a_fault_in_an_idle_group(string fault, MemberHealth health)
    {
        Lead(LongEnough, isLoaded: false, fault);

        Assert.Equal(health, Verdicts()[Members[2]]);
    }

    [Theory]
    [InlineData("none", Healthy)]
    [InlineData("stuck learner", NotApplying)]
    [InlineData("silent", Silent)]
    public void A_learner_should_be_healthy_if_it_has_caught_up(string fault, MemberHealth health)
    {
        Lead(LongEnough, isLoaded: true, fault);

        Assert.Equal(health, Verdicts()[Learner]);
    }

    [Fact]
    public void A_follower_should_report_the_verdicts_of_its_leader_while_it_hears_it()
    {
        HealthVerdict[] verdicts = [new(Members[0], NotVoting), new(Members[1], Healthy), new(Members[2], Healthy)];
        Follow(new HealthReport(default, IsHalted: false, verdicts));
        Assert.Equal([NotVoting, Healthy, Healthy], Status().Voters.Select(v => v.Health));
        Assert.Equal(NotVoting, Status().Health);

        for (var i = 0; i < LongEnough; i++)
            Tick();

        Assert.Equal([Unknown, Silent, Silent], Status().Voters.Select(v => v.Health));
    }

    [Fact]
    public void What_a_node_knows_about_itself_should_come_before_the_verdict()
    {
        Follow(new HealthReport(default, IsHalted: false, [.. Members.Select(m => new HealthVerdict(m, Healthy))]));

        Receive(RoleAddress.Learner(Members[0]), new LearnerHalted());
        Assert.Equal(NotApplying, Status().Health);
        Receive(RoleAddress.Learner(Members[0]), new LearnerStarted());
        Assert.Equal(Healthy, Status().Health);
        Receive(RoleAddress.Acceptor(Members[0]), new VotingStatus(IsAdmitted: false) { Membership = Founded });
        Assert.Equal(NotAdmitted, Status().Health);
    }

    [Theory]
    [InlineData(1, 1, 0)]
    [InlineData(3, 3, 1)]
    [InlineData(3, 2, 0)]
    [InlineData(3, 1, 0)]
    [InlineData(4, 4, 1)]
    [InlineData(5, 5, 2)]
    [InlineData(5, 4, 1)]
    public void A_group_should_bear_the_loss_of_the_healthy_voters_beyond_a_majority(int voters, int healthy, int failures) =>
        Assert.Equal(failures,
            HealthMonitor.ToleratedFailures([.. Enumerable.Range(0, voters).Select(i => i < healthy ? Healthy : NotVoting)]));

    private void Follow(HealthReport report)
    {
        var leader = new Ballot(7, Members[1]);
        _node.Hear(leader);
        Receive(RoleAddress.Proposer(Members[1]), new HeartbeatReply(leader, leader, IsContent: true) { Health = report });
        Tick();
    }

    private void Lead(int ticks, bool isLoaded, string fault)
    {
        _node.Establish();
        Receive(RoleAddress.Learner(Members[0]), new Applied(LogIndex.Zero, IsWhole: true, []));
        for (var tick = 0; tick < ticks; tick++)
        {
            if (isLoaded)
                _node.Ask(LeaderRoleOfThree.Request(++_sequence));
            _node.Accept(Members[0], Last);
            Answer(Members[1], "none");
            Answer(Members[2], tick < 2 ? "none" : fault);
            Receive(RoleAddress.Learner(Members[0]), new Applied(new LogIndex(Last), IsWhole: false, []));
            if (fault != "silent")
                Receive(RoleAddress.Acceptor(Learner), new MemberReport(7, new LogIndex(AppliedWith(fault)), IsMember: true));
            Tick();
        }
    }

    private void Answer(NodeId voter, string fault)
    {
        if (fault == "silent")
            return;
        var report = new HealthReport(new LogIndex(AppliedWith(fault)), IsHalted: fault == "halted learner", []);
        Receive(RoleAddress.Proposer(voter),
            new HeartbeatReply(Ballot.Zero, _node.Ballot, IsContent: true) { Health = report });
        if (fault != "deaf acceptor")
            _node.Accept(voter, fault == "full disk" ? 2 : fault == "a few entries behind" ? Last - 2 : Last);
    }

    private long AppliedWith(string fault) => fault switch
    {
        "stuck learner" => 0,
        "slow state machine" => Last / 4,
        _ => Last,
    };

    private void Tick()
    {
        _node.StandStill(TimeSpan.FromMilliseconds(100));
        _role.Tick(_node.Now, new Effects());
    }

    private StatusAnswer Status() =>
        Receive(RoleAddress.Client(LeaderRoleOfThree.Client), new StatusQuery(LeaderRoleOfThree.Client, 1)).OfType<StatusAnswer>().Single();

    private Dictionary<NodeId, MemberHealth> Verdicts() => Receive(RoleAddress.Proposer(Members[1]), new Heartbeat())
        .OfType<HeartbeatReply>().Single().Health!.Verdicts.ToDictionary(v => v.Member, v => v.Health);

    private List<IMessage?> Receive(RoleAddress from, IMessage message)
    {
        var effects = new Effects();
        _role.Receive(_node.Now, from, message, effects);
        return [.. effects.Items.Select(e => e.Message)];
    }
}

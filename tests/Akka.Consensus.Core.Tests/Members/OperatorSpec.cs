using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Leader;
using Akka.Consensus.Core.Locks;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Tests.Leader;
using Xunit;

namespace Akka.Consensus.Core.Tests.Members;

/// <summary>When a node is reported safe to stop, and how a node behaves before it is added.</summary>
public sealed class OperatorSpec
{
    private static readonly NodeId[] Members = LeaderRoleOfThree.Members;
    private static readonly Membership Founded = Membership.Founded(Members) with { Level = Versions.Current };
    private static readonly Ballot Leader = new(7, Members[1]);

    private readonly LeaderRoleOfThree _node = new();
    private readonly AdministeredLeader _role;

    public OperatorSpec()
    {
        var settings = new GroupSettings();
        _role = new AdministeredLeader(Members[0], settings, _node.Role, new Reconfigurer(Members[0], _node.Role, settings));
        _node.Receive(RoleAddress.Acceptor(Members[0]), new VotingStatus(IsAdmitted: true) { Membership = Founded });
    }

    [Fact]
    public void A_drained_node_should_say_so_and_wait_for_the_others_to_hear_it()
    {
        _node.Tick(meanwhile: () => _node.Hear(Leader));
        Assert.Equal(new DrainAnswer(1, MayStop: false), Drain());
        Assert.True(SaysThatItIsDrained());

        _node.Tick(10, () =>
        {
            _node.Hear(Leader);
            Assert.Equal(new DrainAnswer(1, MayStop: false), Drain());
        });

        Assert.Equal(new DrainAnswer(1, MayStop: true), Drain());
    }

    [Fact]
    public void A_drain_should_be_refused_and_withdrawn_if_another_voter_is_drained()
    {
        _node.Tick(meanwhile: () => _node.Hear(Leader));
        Drain();

        _node.Receive(RoleAddress.Proposer(Members[2]), new HeartbeatReply(Ballot.Zero, Leader, IsContent: true) { IsDrained = true });

        Assert.IsType<RequestRefused>(Drain());
        Assert.False(SaysThatItIsDrained());
    }

    [Theory]
    [InlineData(9, true)]
    [InlineData(8, false)]
    public void A_node_should_be_spared_only_if_a_majority_of_the_others_has_the_log(long reached, bool isSpared)
    {
        var end = new LogIndex(9);
        var answer = new MembersAnswer(1, Founded, Members[1], end,
            [new(Members[0], true, end), new(Members[1], true, end), new(Members[2], true, new LogIndex(reached))]);

        Assert.Equal(isSpared, answer.HasMajorityWithout(Members[0], end));
    }

    [Theory]
    [InlineData(5, false)]
    [InlineData(4, true)]
    public void A_leaving_member_that_does_not_get_its_stop_sign_should_count_as_stopped(long reached, bool isStopped)
    {
        var leaving = new Member(new NodeId("d"), MemberRole.Leaving, Since: new LogIndex(5), Journal: 7);
        var (monitor, later) = (new MemberMonitor(_node.Role, new GroupSettings(), TimeSpan.Zero), TimeSpan.FromMinutes(1));
        monitor.Tick(TimeSpan.Zero, Founded with { Members = [leaving] }, new Effects());

        monitor.Receive(later, RoleAddress.Acceptor(leaving.Id), new MemberReport(7, new LogIndex(reached), IsMember: true));
        monitor.Tick(later, Founded with { Members = [leaving] }, new Effects());

        Assert.Equal(isStopped, monitor.IsStopped(later, leaving));
    }

    [Fact]
    public void A_node_that_waits_to_be_added_should_not_answer_from_its_empty_state() => Assert.Equal([new Unavailable(null)],
        AnswersOfASpare(RoleAddress.Client(LeaderRoleOfThree.Client), new LockQuery(LeaderRoleOfThree.Client, 1, "x", "", false)));

    [Fact]
    public void A_node_that_waits_to_be_added_should_not_help_founders_to_begin_a_second_group() =>
        Assert.Empty(AnswersOfASpare(RoleAddress.Acceptor(Members[0]), new RegisterJournal(7)));

    private static List<IMessage?> AnswersOfASpare(RoleAddress from, IMessage message)
    {
        var (self, settings, effects) = (new NodeId("d"), new GroupSettings(), new Effects());
        var proposer = new Proposer(self, Quorum.None, settings);
        var spare = new LeaderRole(self, Quorum.None, settings, new BallotLeaderElection(self, Quorum.None, settings.ElectionTimeout),
            proposer, new ProposalDeduplicator(proposer), [], new HandOver(settings), new ReadIndexQueue(settings));
        spare.Receive(TimeSpan.Zero, from, message, effects);
        return [.. effects.Items.Select(e => e.Message)];
    }

    private IMessage? Drain()
    {
        var effects = new Effects();
        _role.Receive(_node.Now, default, new Drain(LeaderRoleOfThree.Client, 1, Members[0]), effects);
        return effects.Items.Single(e => e.To.Role == Role.Client).Message;
    }

    private bool SaysThatItIsDrained() =>
        ((HeartbeatReply)_node.Receive(RoleAddress.Proposer(Members[1]), new Heartbeat()).Single().Message!).IsDrained;
}

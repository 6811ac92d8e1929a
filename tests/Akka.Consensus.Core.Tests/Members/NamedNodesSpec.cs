using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Election;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Tests.Leader;
using Xunit;

namespace Akka.Consensus.Core.Tests.Members;

/// <summary>The rules for nodes with names that the simulator's runs do not reach.</summary>
public sealed class NamedNodesSpec
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly NodeId Self = NodeName.Incarnation("pod-2", 1);
    private static readonly NodeId[] Voters = [Self, new("b"), new("c")];

    [Fact]
    public void The_silence_of_a_learner_should_count_from_its_addition()
    {
        var leader = new LeaderRoleOfThree();
        var monitor = new MemberMonitor(leader.Role, new GroupSettings(), electedAt: TimeSpan.Zero);
        var added = ChangingGroup.At(Versions.Current, "d");

        monitor.Tick(TimeSpan.Zero, ChangingGroup.At(Versions.Current), new Effects());
        monitor.Tick(1000 * Second, added, new Effects());

        Assert.Equal(2 * Second, monitor.SilenceOf(1002 * Second, added.Find(new NodeId("d"))!));
    }

    [Theory]
    [InlineData("d", false, true, true)]
    [InlineData("e", false, true, false)]
    [InlineData("e", true, true, true)]
    [InlineData("b", true, true, false)]
    [InlineData("d", true, false, false)]
    public void Only_new_learners_and_the_successor_should_wait_for_a_replacement(string node, bool isNew, bool swaps, bool waits)
    {
        var present = ChangingGroup.At(Versions.Current, "d", "e");
        var roster = new Roster(Self, new Bootstrap(Self, voters: 3, Second), Second);
        var autopilot = new Autopilot(roster, new GroupSettings { SwapsUnresponsiveVoters = swaps });
        var verdicts = present.Members.Select(m => new HealthVerdict(m.Id, m.Id.Value == "c" ? MemberHealth.Silent : MemberHealth.Healthy));

        Assert.Equal(waits, autopilot.AwaitsReplacement(new NodeId(node), isNew, present, [.. verdicts]));
    }

    [Theory]
    [InlineData(1.5, true)]
    [InlineData(3.5, false)]
    public void A_stopping_voter_should_wait_for_a_newcomer_whose_greeting_is_late(double silentSeconds, bool waits)
    {
        var (leader, present, self) = (new LeaderRoleOfThree(), ChangingGroup.At(Versions.Current), LeaderRoleOfThree.Members[0]);
        var (roster, now) = (new Roster(self, new Bootstrap(self, voters: 3, Second), Second), leader.Now);
        var status = new VotingStatus(IsAdmitted: true) { Membership = present };
        leader.Receive(RoleAddress.Acceptor(self), status);
        roster.Observe(status);
        roster.Receive(now - (silentSeconds * Second), Self, new Hello(3, IsMember: false, Founder: null, IsReply: false), new Effects());
        var handOver = new VoteHandOver(leader.Role, roster);

        handOver.Begin(now - Second);
        roster.Tick(now, leads: true, new Effects());

        var monitor = new MemberMonitor(leader.Role, new GroupSettings(), electedAt: TimeSpan.Zero);
        var advice = new Autopilot(roster, new GroupSettings()).AdviseStop(now, self, present, monitor);
        Assert.Equal(waits ? (Advice.Wait, Advice.Wait) : (Advice.NoSuccessor, Advice.None), (advice, handOver.StateAt(now)));
    }

    [Fact]
    public void The_later_of_two_restores_into_one_epoch_should_succeed_the_other()
    {
        var first = new Stamp(Group: 1, Epoch: 1, Versions.Current, Versions.Current) { Lineage = 9, RestoredAt = 100 };
        var second = first with { Group = 2, RestoredAt = 200 };

        Assert.Equal((true, false), (second.Succeeds(first), first.Succeeds(second)));
        Assert.False((second with { Lineage = 8 }).Succeeds(first));
    }

    [Theory]
    [InlineData(1L, true)]
    [InlineData(2L, false)]
    [InlineData(null, false)]
    public void A_provisional_answer_should_be_premature_only_for_the_client_of_another_group(long? known, bool isPremature)
    {
        var restored = new Stamp(Group: 2, Epoch: 1, Versions.Current, Versions.Current);
        var own = restored with { Group = known };

        Assert.Equal(isPremature, (restored with { IsProvisional = true }).IsPrematureFor(own));
        Assert.False(restored.IsPrematureFor(own));
    }

    [Fact]
    public void Names_should_be_ordered_by_their_numbers() =>
        Assert.True(NodeName.Order.Compare(Self, NodeName.Incarnation("pod-10", 0)) < 0);

    [Fact]
    public void A_group_should_not_run_out_of_ids_however_often_its_volumes_are_lost()
    {
        var membership = Membership.Founded(Voters).Retire([new NodeId("b")]);
        for (var i = 0u; i < 5000; i++)
            membership = membership.Retire([NodeName.Incarnation("pod-0", i)]);

        Assert.True(membership.Size < Membership.MaxBytes / 4);
        Assert.Contains(new NodeId("b"), membership.Retired);
    }

    [Fact]
    public void The_process_that_started_later_should_stop() => Assert.Contains("running at there",
        Assert.Throws<ForeignJournalException>(() => Report(Watch(), at: 2, "b", heardFor: 60)).Message, StringComparison.Ordinal);

    [Fact]
    public void The_original_should_stop_only_if_a_majority_hears_the_copy()
    {
        var watch = Watch();
        for (var second = 60; second < 80; second++)
            Report(watch, second, "b", heardFor: second - 59);

        Assert.Throws<ForeignJournalException>(() => Report(watch, at: 80, "c", heardFor: 1));
    }

    private static TwinWatch Watch() => new(Self, Second, startedAt: TimeSpan.Zero);

    private static void Report(TwinWatch watch, int at, string from, int heardFor) => watch.Receive(at * Second, new NodeId(from),
        new RunsElsewhere("there", heardFor * Second, WinsTies: false), Membership.Founded(Voters));
}

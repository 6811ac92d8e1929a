using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Xunit;

namespace Akka.Consensus.Core.Tests.Members;

/// <summary>A process that has just started is slow, above all under a CPU limit. Here d and e have just become learners.</summary>
public sealed class ColdReplicaSpec
{
    private static readonly MemberReport CaughtUp = new(ChangingGroup.Incarnation, LogIndex.Zero, IsMember: true);

    [Theory]
    [InlineData(true, 30, false)]
    [InlineData(true, 31, true)]
    [InlineData(false, 1, true)]
    public void Only_with_seats_should_the_voters_grow_after_the_learners_have_kept_up(bool hasSeats, int ticks, bool grows)
    {
        var group = NewGroup(hasSeats, voters: 5);

        group.Run(ticks: ticks);

        Assert.Equal(grows ? 5 : null, group.Proposed?.Voters.Length);
    }

    [Fact]
    public void A_learner_that_keeps_falling_behind_should_get_no_vote_that_is_not_needed()
    {
        var group = NewGroup(hasSeats: true, voters: 5);

        for (var round = 0; round < 5; round++)
        {
            group.Others["e"] = CaughtUp;
            group.Run(ticks: 15);
            group.Others.Remove("e");
            group.Run(ticks: 15);
        }

        Assert.Null(group.Proposed);
    }

    [Theory]
    [InlineData("b", "c")]
    [InlineData("c", "b")]
    public void A_stopping_leader_should_hand_its_vote_to_a_cold_learner_and_its_leadership_to_a_warm_voter(string cold, string warm)
    {
        var group = NewGroup(hasSeats: true, voters: 3);
        group.Greetings[cold] = group.Greetings["d"];
        group.Roster.StoppingSince = TimeSpan.Zero;

        group.Run(ticks: 6);

        Assert.Equal(["b", "c", "d"], group.Proposed?.Voters.Select(id => id.Value));
        Assert.Equal(new NodeId(warm), group.Proposed?.FirstLeader);
    }

    private static ChangingGroup NewGroup(bool hasSeats, int voters)
    {
        var settings = new GroupSettings { HasSeats = hasSeats };
        var group = new ChangingGroup(ChangingGroup.At(Versions.Current, "d", "e"), settings, voters: voters);
        var hello = new Hello(voters, IsMember: true, Founder: null, IsReply: true);
        group.Greetings["b"] = group.Greetings["c"] = hello;
        group.Greetings["d"] = group.Greetings["e"] = hello with { IsOnProbation = true };
        group.Others["d"] = group.Others["e"] = CaughtUp;
        return group;
    }
}

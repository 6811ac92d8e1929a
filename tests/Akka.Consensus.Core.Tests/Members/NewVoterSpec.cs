using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Xunit;
using static Akka.Consensus.Core.Tests.Members.ChangingGroup;

namespace Akka.Consensus.Core.Tests.Members;

/// <summary>Only a node that can vote is made a voter, and a change is done only when it has voted.</summary>
public sealed class NewVoterSpec
{
    private static readonly MembershipChange Promotion = Change(voters: "d");
    private static readonly Membership Planned = Promotion.Begin(At(Versions.Current, "d"), LogIndex.Zero, _ => Incarnation);

    private static readonly MemberReport Full =
        new(Incarnation, LogIndex.Zero, IsMember: true) { Version = Versions.Current, IsFull = true };

    [Fact]
    public void A_learner_with_a_full_log_should_become_a_voter_only_when_it_has_room_again()
    {
        var group = new ChangingGroup(Planned) { Others = { ["d"] = Full } };

        Assert.Contains("d cannot catch up", group.Run(Promotion), StringComparison.Ordinal);
        Assert.Null(group.Proposed);

        group.Others["d"] = Full with { IsFull = false };
        Assert.Null(group.Run(Promotion));
        Assert.Equal(4, group.Proposed?.Voters.Length);
    }

    [Fact]
    public void A_learner_with_a_full_log_should_not_replace_a_silent_voter()
    {
        var settings = new GroupSettings { AutoReplaceAfter = TimeSpan.FromSeconds(3) };
        var group = new ChangingGroup(At(Versions.Current, "d"), settings) { Others = { ["d"] = Full } };
        group.Voters.Remove("c");

        group.Run();

        Assert.Null(group.Proposed);
    }

    [Theory]
    [InlineData(true, 5, MemberHealth.Healthy, true)]
    [InlineData(true, 5, MemberHealth.NotApplying, true)]
    [InlineData(true, 5, MemberHealth.NotVoting, false)]
    [InlineData(false, 5, MemberHealth.Silent, false)]
    [InlineData(true, 5, MemberHealth.Unknown, true)]
    [InlineData(true, 0, MemberHealth.Unknown, false)]
    public void A_new_voter_should_count_only_while_it_votes(bool isHeard, long reached, MemberHealth health, bool votes)
    {
        var (leader, stopSign) = (Planned.Voters[0], new LogIndex(5));
        var answer = new MembersAnswer(1, Planned.Seal(stopSign, leader), leader, stopSign,
            [new MemberProgress(Promotion.Voters[0], isHeard, new LogIndex(reached)) { Health = health }]);

        Assert.Equal(votes, !answer.NotVoting(Promotion).Any());
    }
}

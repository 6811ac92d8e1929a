using Akka.Consensus.Core.Members;
using Xunit;
using static Akka.Consensus.Core.Tests.Members.ChangingGroup;

namespace Akka.Consensus.Core.Tests.Members;

/// <summary>When the level rises, and how members change in a group of two versions.</summary>
public sealed class LevelSpec
{
    [Theory]
    [InlineData(1, 3, 3, 3)]
    [InlineData(1, 2, 3, 2)]
    [InlineData(2, 3, 3, 3)]
    [InlineData(2, 4, 4, 4)]
    [InlineData(2, 3, 4, 3)]
    [InlineData(3, 4, 4, 4)]
    [InlineData(3, 3, 4, null)]
    [InlineData(3, 4, 3, null)]
    [InlineData(3, Versions.Current + 1, Versions.Current + 1, Versions.Current)]
    [InlineData(2, 2, 3, null)]
    [InlineData(2, 3, 2, null)]
    [InlineData(2, null, 3, null)]
    [InlineData(2, 3, null, null)]
    public void The_level_should_rise_to_the_version_that_every_member_is_known_to_have(int level, int? voter, int? learner, int? raised)
    {
        var group = new ChangingGroup(At(level, "d"));
        group.Voters.Remove("c");
        if (voter is { } ofVoter)
            group.Voters["c"] = ofVoter;
        if (learner is { } ofLearner)
            group.Others["d"] = Report(ofLearner, isMember: true);

        group.Run();

        Assert.Equal(raised, group.Proposed?.Level);
    }

    [Fact]
    public void A_change_should_not_raise_the_level_under_an_old_voter()
    {
        var group = new ChangingGroup(At(Versions.Second)) { Voters = { ["c"] = 2 }, Others = { ["d"] = Report(3) } };

        Assert.Null(group.Run(Change(voters: "d")));

        Assert.Equal((2, 4), (group.Proposed?.Level, group.Proposed?.Members.Length));
    }

    [Fact]
    public void A_begun_change_should_go_on_beside_an_old_voter()
    {
        var planned = Change(voters: "d").Begin(At(Versions.Second, "d"), LogIndex.Zero, _ => Incarnation);
        var group = new ChangingGroup(planned) { Voters = { ["c"] = 2 }, Others = { ["d"] = Report(3, isMember: true) } };

        group.Run();

        Assert.Equal((2, 4), (group.Proposed?.Level, group.Proposed?.Voters.Length));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_voter_that_died_during_an_upgrade_should_be_replaceable(int level)
    {
        var group = new ChangingGroup(At(level)) { Others = { ["d"] = Report(3) } };
        group.Voters.Remove("c");

        Assert.Null(group.Run(Change(voters: "d", removed: "c")));

        Assert.Equal((2, "a b d"), (group.Proposed?.Level, string.Join(' ', group.Proposed?.Target ?? [])));
    }

    [Fact]
    public void A_node_that_is_older_than_the_level_should_not_be_added()
    {
        var group = new ChangingGroup(At(Versions.Current)) { Others = { ["d"] = Report(Versions.Current - 1) } };

        Assert.Contains($"format {Versions.Current}", group.Run(Change(voters: "d")), StringComparison.Ordinal);
        Assert.Null(group.Proposed);
    }

    private static MemberReport Report(int version, bool isMember = false) =>
        new(Incarnation, LogIndex.Zero, isMember) { Version = version };
}

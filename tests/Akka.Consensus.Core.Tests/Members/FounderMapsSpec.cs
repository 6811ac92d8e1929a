using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Xunit;
using static Akka.Consensus.Core.Tests.Members.ChangingGroup;

namespace Akka.Consensus.Core.Tests.Members;

/// <summary>Changes of members in a group with maps whose copies stay on the founders.</summary>
public sealed class FounderMapsSpec
{
    private static readonly FounderMaps Maps = new(["orders", "stock"], Founders: []);

    [Fact]
    public void A_founder_should_be_removed_only_by_force()
    {
        var group = new ChangingGroup(At(Versions.Current), maps: Maps);

        Assert.Contains("orders, stock", group.Run(Change(removed: "c")), StringComparison.Ordinal);
        Assert.Null(group.Proposed);

        Assert.Null(group.Run(Change(removed: "c") with { IsForced = true }));
        Assert.Equal(2, group.Proposed?.Voters.Length);
    }

    [Fact]
    public void A_later_voter_should_need_no_force_unless_it_is_a_recovered_founder()
    {
        var planned = Change(voters: "d").Begin(At(Versions.Current, "d"), LogIndex.Zero, _ => Incarnation);
        var (grown, removal) = (planned.Seal(new LogIndex(5), planned.Voters[0]), Change(removed: "d"));

        Assert.Null(Maps.FindRefusal(removal, grown));
        Assert.NotNull((Maps with { Founders = removal.Removed }).FindRefusal(removal, grown));
    }

    [Fact]
    public void A_begun_change_should_be_repeatable_without_force()
    {
        var change = Change(voters: "d", removed: "c");

        Assert.Null(Maps.FindRefusal(change, change.Begin(At(Versions.Current), LogIndex.Zero, _ => Incarnation)));
    }

    [Fact]
    public void A_spare_should_still_replace_a_silent_founder()
    {
        var group = new ChangingGroup(At(Versions.Current, "d"), new GroupSettings { AutoReplaceAfter = TimeSpan.FromSeconds(3) }, Maps);
        group.Voters.Remove("c");
        group.Others["d"] = new MemberReport(Incarnation, LogIndex.Zero, IsMember: true) { Version = Versions.Current };

        group.Run();

        Assert.Equal("a b d", string.Join(' ', group.Proposed?.Voters ?? []));
    }
}

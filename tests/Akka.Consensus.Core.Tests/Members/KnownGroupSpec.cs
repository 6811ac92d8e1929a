using Akka.Consensus.Core.Administration;
using Akka.Consensus.Core.Client;
using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.Sessions;
using Xunit;

namespace Akka.Consensus.Core.Tests.Members;

/// <summary>Whose answers a client takes (R9).</summary>
public sealed class KnownGroupSpec
{
    private static readonly NodeId A = new("a");
    private static readonly SessionAnswers Answers = new([]);

    private readonly KnownGroup _client = new();

    [Fact]
    public void A_group_whose_founders_have_the_same_ids_should_be_foreign()
    {
        Assert.Equal(Kinship.Own, Meet(Founded(journal: 1).WithLineage()));

        Assert.Equal(Kinship.Outdated, Meet(Founded(journal: 2)));
        Assert.Equal(Kinship.Foreign, Meet(Founded(journal: 2).WithLineage()));
        Assert.Equal(Kinship.Own, Meet(Founded(journal: 1).WithLineage()));
    }

    [Fact]
    public void A_node_that_applies_a_log_before_it_knows_its_group_should_neither_end_nor_open_a_session()
    {
        var joining = Stamp.Of(Membership.Unknown);

        Assert.Equal(Kinship.Outdated, _client.Meet(joining, new SessionEnded(new SessionId(2))));
        Assert.Equal(Kinship.Outdated, _client.Meet(joining, new SessionOpened(new SessionId(2), Nonce: 1)));
    }

    [Fact]
    public void Only_the_restored_successor_of_its_own_group_should_take_its_place()
    {
        var own = Founded(journal: 1).WithLineage();
        Meet(own);

        Assert.Equal(Kinship.Foreign, Meet(Restored(Founded(journal: 2).WithLineage(), group: 5)));
        Assert.Equal(Kinship.Own, Meet(Restored(own, group: 6)));
        Assert.Equal(Kinship.Outdated, Meet(own));
        Assert.Equal(Kinship.Foreign, Meet(Restored(own, group: 7)));
    }

    [Fact]
    public void A_backup_from_before_the_lineage_should_still_give_a_successor()
    {
        Meet(Founded(journal: 1).WithLineage());

        Assert.Equal(Kinship.Own, Meet(Restored(Founded(journal: 1), group: 6)));
    }

    [Fact]
    public void Groups_of_an_earlier_release_should_be_told_apart_by_their_founders()
    {
        Meet(Membership.Founded([A]));

        Assert.Equal(Kinship.Foreign, Meet(Membership.Founded([new NodeId("b")])));
        Assert.Equal(Kinship.Own, _client.Meet(stamp: null, Answers));
    }

    [Fact]
    public void A_node_that_knows_no_group_should_only_redirect()
    {
        Assert.Equal(Kinship.Outdated, Meet(Membership.Unknown));
        Assert.Equal(Kinship.Own, _client.Meet(Stamp.Of(Membership.Unknown), new Unavailable(Leader: null)));
    }

    private static Membership Founded(long journal) =>
        Membership.Founded([A]) with { Members = [new Member(A, MemberRole.Voter, LogIndex.Zero, journal)] };

    private static Membership Restored(Membership old, long group) =>
        new NewEpoch(old.Epoch + 1, group).Restore(new NodeId("new"), 9, Snapshot.Of(LogIndex.Zero, default, []), old).Membership!;

    private Kinship Meet(Membership membership) => _client.Meet(Stamp.Of(membership), Answers);
}

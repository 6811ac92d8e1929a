using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Sessions;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Core.Tests.Leader;
using Xunit;

namespace Akka.Consensus.Core.Tests.Replica;

/// <summary>Chosen entries are pushed directly to the learner of each node.</summary>
public sealed class ChosenEntriesSpec
{
    private static readonly NodeId[] Members = LeaderRoleOfThree.Members;

    private readonly Effects _effects = new();

    [Fact(DisplayName = "A leader should send chosen entries directly to its own learner, not through its acceptor")]
    public void A_leader_should_hand_what_is_chosen_to_its_own_learner()
    {
        var node = new LeaderRoleOfThree();
        node.Establish();
        node.Receive(RoleAddress.Learner(Members[0]), new Applied(LogIndex.Zero, IsWhole: true, []));
        node.Ask(LeaderRoleOfThree.Request(1));

        node.Accept(Members[1], 1);
        var sent = node.Accept(Members[2], 1);

        Assert.Equal([LeaderRoleOfThree.Request(1)], Assert.IsType<Chosen>(Assert.Single(sent, e => e.To.Node == Members[0]).Message)
            .Entries);
    }

    [Fact]
    public void A_batch_that_is_larger_than_what_the_leader_keeps_should_reach_its_learner_too()
    {
        var node = new LeaderRoleOfThree(new GroupSettings { KeptEntries = 1 });
        node.Establish();
        node.Receive(RoleAddress.Learner(Members[0]), new Applied(LogIndex.Zero, IsWhole: true, []));
        node.Ask(LeaderRoleOfThree.Request(1), LeaderRoleOfThree.Request(2), LeaderRoleOfThree.Request(3));

        node.Accept(Members[1], 3);
        var sent = node.Accept(Members[2], 3);

        Assert.Equal(3, Assert.Single(sent.Select(e => e.Message).OfType<Chosen>()).Entries.Count);
    }

    [Fact(DisplayName = "A restarted learner should be sent the entries after its applied index that the leader still keeps")]
    public void A_learner_that_has_started_again_should_be_sent_what_follows()
    {
        var node = new LeaderRoleOfThree();
        node.Establish();
        node.Ask(LeaderRoleOfThree.Request(1), LeaderRoleOfThree.Request(2));
        node.Accept(Members[1], 2);
        node.Accept(Members[2], 2);

        var sent = node.Receive(RoleAddress.Learner(Members[0]), new Applied(new LogIndex(1), IsWhole: true, []));

        Assert.Equal(new LogIndex(1), Assert.IsType<Chosen>(Assert.Single(sent, e => e.Message is Chosen).Message).Previous);
    }

    [Fact(DisplayName = "A follower's acceptor should push chosen entries to its learner after one fetch, up to the in-flight limit")]
    public void A_followers_acceptor_should_send_what_becomes_chosen()
    {
        var settings = new GroupSettings { MaxInFlightEntries = 4 };
        var acceptor = new Acceptor(Members[0], Quorum.Majority(Members), settings, 1);
        acceptor.Recover(new Genesis(Members[0], Quorum.Majority(Members).Members, 1));
        acceptor.Recover(new Admitted());
        var ballot = new Ballot(1, Members[1]);
        List<long> Receive(IMessage message, RoleAddress from)
        {
            _effects.Clear();
            acceptor.Receive(TimeSpan.Zero, from, message, _effects);
            return [.. _effects.Items.Select(e => e.Message).OfType<Chosen>().Select(c => c.Previous.Value)];
        }

        Receive(new Prepare(ballot), RoleAddress.Proposer(ballot.Node));
        Receive(new Accept(ballot, LogIndex.Zero, Fingerprint.Empty,
            [.. Enumerable.Range(1, 9).Select(i => new ExpireSession(new SessionId(i)))],
            LogIndex.Zero, LogIndex.Zero, LogIndex.Zero, 0), RoleAddress.Proposer(ballot.Node));
        Assert.Empty(Receive(new Fetch(Ballot.Zero, LogIndex.Zero, LogIndex.Zero), RoleAddress.Learner(Members[0])));

        var pushed = Enumerable.Range(1, 6)
            .Select(i => Receive(new Commit(ballot, new LogIndex(i), 0, default), RoleAddress.Proposer(ballot.Node)));

        Assert.Equal([[0L], [1L], [2L], [3L], [], []], pushed);
        Assert.Equal([4L], Receive(new Fetch(Ballot.Zero, new LogIndex(4), LogIndex.Zero), RoleAddress.Learner(Members[0])));
    }
}

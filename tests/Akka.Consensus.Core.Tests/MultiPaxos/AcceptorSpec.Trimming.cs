using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Support;
using Xunit;

namespace Akka.Consensus.Core.Tests.MultiPaxos;

// Snapshots, and the entries that they replace.
public sealed partial class AcceptorSpec
{
    [Theory]
    [InlineData(4, 0)]
    [InlineData(0, 4)]
    public void Nothing_should_be_trimmed_before_this_node_and_a_quorum_have_snapshots(int own, int quorum)
    {
        Choose(4);

        Receive(new Snapshotted(new LogIndex(own), LogAt(own)), RoleAddress.Learner(Self));
        var effects = Receive(new Commit(Ballot(1), new LogIndex(4), 0, new LogIndex(quorum)));

        Assert.DoesNotContain(effects, e => e.Event is AcceptorCheckpoint);
        Assert.Equal(default, _acceptor.LogStart);
    }

    [Fact(DisplayName = "An oversized log without a local snapshot should be trimmed to a quorum's snapshot, unless the node is alone")]
    public void A_log_that_is_too_long_should_be_trimmed_by_the_snapshots_of_a_quorum()
    {
        _settings = _settings with { MaxLogBytes = 4 * Entry(1).Size - 1 };
        Restart(Journal);
        Choose(4);

        Receive(new Commit(Ballot(1), new LogIndex(4), 0, new LogIndex(4)));
        Assert.Equal(new LogIndex(3), _acceptor.LogStart);

        // The local snapshot that finally arrives is older than the start of the log.
        Assert.Empty(Receive(new Snapshotted(new LogIndex(2), LogAt(2)), RoleAddress.Learner(Self)));

        _acceptor = new Acceptor(Self, Quorum.Majority([Self]), _settings, Incarnation);
        foreach (var stored in new IEvent[] { new Genesis(Self, [Self], Incarnation), new Admitted() })
            _acceptor.Recover(stored);
        Choose(4);
        Receive(new Commit(Ballot(1), new LogIndex(4), 0, new LogIndex(4)));
        Assert.Equal(default, _acceptor.LogStart);
    }

    [Fact]
    public void A_trimmed_journal_should_remember_all_but_the_entries_that_snapshots_stand_for()
    {
        Choose(4);
        Receive(new Snapshotted(new LogIndex(4), LogAt(4)), RoleAddress.Learner(Self));
        var trimmed = Assert.IsType<AcceptorCheckpoint>(Receive(new Commit(Ballot(1), new LogIndex(4), 0, new LogIndex(4)))[0].Event);
        Assert.Equal((new LogIndex(3), LogAt(3)), (trimmed.Start, trimmed.Log));

        Restart([trimmed]);

        Assert.Equal((Ballot(1), Ballot(1)), (_acceptor.Promised, _acceptor.Accepted));
        Assert.Equal((new LogIndex(3), new LogIndex(4), new LogIndex(4)), (_acceptor.LogStart, _acceptor.Last, _acceptor.Committed));
        Assert.Equal(new Promise(Ballot(1), Ballot(1), new LogIndex(4), new LogIndex(4), LogAt(4), Mark(5)),
            Receive(new Prepare(Ballot(1)))[^1].Message);
    }

    [Fact(DisplayName = "A log of few large entries should be trimmed at TrimBytes and keep TailBytes")]
    public void Large_entries_should_be_dropped_by_their_bytes()
    {
        var size = Entry(1).Size;
        _settings = new GroupSettings { TailBytes = 3 * size + 1, TrimBytes = 5 * size };
        Restart(Journal);
        Choose(9);
        Assert.DoesNotContain(Snapshotted(7), e => e.Event is AcceptorCheckpoint);

        var trimmed = Assert.IsType<AcceptorCheckpoint>(Snapshotted(8)[0].Event);

        Assert.Equal((new LogIndex(5), 4), (trimmed.Start, trimmed.Entries.Count));
        Assert.Equal((new LogIndex(5), new LogIndex(9)), (_acceptor.LogStart, _acceptor.Last));
    }

    [Fact]
    public void Who_asks_for_what_was_trimmed_should_be_told_that_it_is_gone()
    {
        Choose(4);
        Receive(new Snapshotted(new LogIndex(4), LogAt(4)), RoleAddress.Learner(Self));
        Receive(new Commit(Ballot(1), new LogIndex(4), 0, new LogIndex(4)));

        foreach (var who in new[] { RoleAddress.Acceptor(new NodeId("c")), RoleAddress.Learner(new NodeId("c")),
            RoleAddress.Learner(Self) })
            Assert.Equal(new Compacted(new LogIndex(3)),
                Assert.Single(Receive(new Fetch(Ballot(1), new LogIndex(2), new LogIndex(4)), who)).Message);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void A_former_leader_should_get_no_report_if_a_snapshot_may_have_erased_a_later_ballot(long asking, bool isReported)
    {
        Receive(new Prepare(Ballot(2)));
        Receive(Accept(2, 0, 0, Entry(1)));
        Receive(new Snapshotted(new LogIndex(5), LogAt(5)), RoleAddress.Learner(Self));

        Assert.Equal(isReported, Receive(new GetAcceptedBallot(Ballot(asking), Round: 1)).Exists(e => e.Message is AcceptedBallot));
    }

    [Fact(DisplayName = "A snapshot beyond the end of the log should replace the log and clear the accepted ballot")]
    public void A_snapshot_beyond_the_log_should_stand_for_the_entries_before_it()
    {
        Receive(new Prepare(Ballot(1)));
        Receive(Accept(1, 0, 0, Entry(1), Entry(9)));

        var effects = Receive(new Snapshotted(new LogIndex(5), LogAt(5)), RoleAddress.Learner(Self));

        var stored = Assert.IsType<AcceptorCheckpoint>(effects[0].Event);
        Assert.Equal((new LogIndex(5), new LogIndex(5)), (stored.Start, stored.Committed));
        Assert.Equal((Ballot(1), Core.Ballot.Zero), (stored.Promised, stored.Accepted));
        Assert.Equal(new LogIndex(5), Assert.IsType<Promise>(effects[^1].Message).Committed);
    }

    [Fact]
    public void A_snapshot_that_agrees_with_the_log_should_leave_what_follows_as_it_is()
    {
        Receive(new Prepare(Ballot(1)));
        Receive(Accept(1, 0, 0, Entry(1), Entry(2), Entry(3)));

        Assert.Empty(Receive(new Snapshotted(new LogIndex(2), LogAt(2)), RoleAddress.Learner(Self)));

        Assert.Equal((new LogIndex(2), new LogIndex(3)), (_acceptor.Committed, _acceptor.Last));
    }

    [Fact]
    public void A_snapshot_of_another_past_than_the_chosen_one_should_stop_the_acceptor()
    {
        Choose(4);

        Assert.Throws<InvariantException>(() => Receive(new Snapshotted(new LogIndex(3), LogAt(2)), RoleAddress.Learner(Self)));
    }

    /// <summary>Reports that this node and a quorum have a snapshot at the index.</summary>
    private List<Effect> Snapshotted(int index)
    {
        var own = Receive(new Snapshotted(new LogIndex(index), LogAt(index)), RoleAddress.Learner(Self));
        return [.. own, .. Receive(new Commit(Ballot(1), _acceptor.Committed, 0, new LogIndex(index)))];
    }

    /// <summary>The fingerprint of a log of the entries 1, 2, 3 ...</summary>
    private static Fingerprint LogAt(int last)
    {
        var log = Fingerprint.Empty;
        for (var number = 1; number <= last; number++)
            Entry(number).AddTo(ref log);
        return log;
    }
}

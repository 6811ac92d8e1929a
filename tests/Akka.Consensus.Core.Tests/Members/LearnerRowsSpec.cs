using Akka.Consensus.Core.Members;
using Akka.Consensus.Core.MultiPaxos;
using Akka.Consensus.Core.Support;
using Xunit;

namespace Akka.Consensus.Core.Tests.Members;

/// <summary>How many rows the acceptor of a learner writes, and what a successor finds in them.</summary>
public sealed class LearnerRowsSpec
{
    private const long Journal = 7;

    private static readonly NodeId Self = new("d");
    private static readonly NodeId[] Voters = [new("a"), new("b"), new("c")];
    private static readonly GroupSettings Seats = new() { HasSeats = true };

    private readonly Effects _effects = new();
    private Fingerprint _log = Fingerprint.Empty;
    private TimeSpan _now;

    private List<IEvent> Rows => [.. _effects.Items.Select(effect => effect.Event).OfType<IEvent>()];

    [Theory]
    [InlineData(true, 3, 0)]
    [InlineData(true, 1, 100)]
    [InlineData(false, 3, 100)]
    public void A_learner_should_store_each_entry_only_on_its_own_disk_or_beside_a_single_voter(bool hasSeats, int voters, int rows)
    {
        var learner = Join(new GroupSettings { HasSeats = hasSeats }, voters);
        var before = Rows.Count;

        Feed(learner, entries: 100);

        Assert.Equal((101, rows), (learner.Committed.Value, Rows.Count - before));
        Assert.Equal(1 + rows, Successor().Committed.Value);
    }

    [Fact]
    public void A_learner_on_a_seat_should_store_its_entries_an_election_timeout_after_its_last_row()
    {
        var learner = Join(Seats);
        Feed(learner, entries: 100);
        var before = Rows.Count;

        learner.Tick(Seats.ElectionTimeout / 2, _effects);
        Assert.Equal(before, Rows.Count);
        learner.Tick(Seats.ElectionTimeout, _effects);
        learner.Tick(3 * Seats.ElectionTimeout, _effects);

        Assert.Equal((before + 1, 101), (Rows.Count, Successor().Committed.Value));
    }

    [Fact]
    public void A_learner_on_a_seat_should_store_the_first_entry_after_a_quiet_time_immediately()
    {
        var learner = Join(Seats);
        _now = Seats.ElectionTimeout;

        Feed(learner, entries: 2);

        Assert.Equal(2, Successor().Committed.Value);
    }

    [Theory]
    [InlineData(10, int.MaxValue)]
    [InlineData(int.MaxValue, 500)]
    public void A_learner_on_a_seat_should_store_full_batches(int entries, int bytes)
    {
        var learner = Join(Seats with { MaxBatchEntries = entries, MaxBatchBytes = bytes });
        var before = Rows.Count;

        Feed(learner, entries: 1000);

        Assert.InRange(Rows.Count - before, 10, 100);
        Assert.InRange(Successor().Committed.Value, 900, 1001);
    }

    [Fact]
    public void A_learner_on_a_seat_should_store_its_whole_log_before_its_first_promise()
    {
        var learner = Join(Seats);
        Feed(learner, entries: 100);
        var next = (learner.Membership with { Revision = 2, Target = [.. Voters, Self] }).Seal(learner.Last + 1, Voters[0]);
        var ballot = new Ballot(1, Voters[0]) { Configuration = 1 };
        learner.Receive(TimeSpan.Zero, RoleAddress.Proposer(Voters[0]), new Prepare(ballot), _effects);

        Feed(learner, new Reconfigure(next, IsStopSign: true));

        var promise = Assert.Single(_effects.Items, effect => effect.Message is Promise);
        var successor = Successor(_effects.Items.TakeWhile(effect => effect != promise).Select(effect => effect.Event).OfType<IEvent>());
        Assert.Equal(EffectKind.SendWhenDurable, promise.Kind);
        Assert.Equal((102, ballot, true), (successor.Committed.Value, successor.Promised, successor.Membership.IsVoter(Self)));
    }

    [Fact]
    public void A_successor_should_continue_after_a_snapshot_that_is_ahead_of_the_rows()
    {
        Feed(Join(Seats), entries: 100);
        var successor = Successor();

        successor.Receive(TimeSpan.Zero, RoleAddress.Learner(Self), new Snapshotted(new LogIndex(101), _log), _effects);
        Feed(successor, entries: 1);

        Assert.Equal((101, 102), (successor.LogStart.Value, successor.Committed.Value));
    }

    [Fact]
    public void A_learner_should_stop_when_most_voters_have_chosen_other_entries_than_it_has_kept()
    {
        var learner = Join(Seats);
        var afterLoss = _log;
        Feed(learner, new BeginEpoch(1));
        new BeginEpoch(2).AddTo(ref afterLoss);
        var next = new Chosen(learner.Last, afterLoss, [new BeginEpoch(3)]);

        foreach (var from in new[] { Voters[0], Voters[0], new NodeId("learner") })
            learner.Receive(_now, RoleAddress.Acceptor(from), next, _effects);

        Assert.Equal(2, learner.Committed.Value);
        Assert.Throws<AmnesiaException>(() => learner.Receive(_now, RoleAddress.Acceptor(Voters[1]), next, _effects));
    }

    private Acceptor Join(GroupSettings settings, int voters = 3)
    {
        var added = new MembershipChange([], [Self], []).Begin(Membership.Founded(Voters[..voters]), new LogIndex(1), _ => Journal);
        var acceptor = new Acceptor(Self, Quorum.None, settings, Journal);
        acceptor.Start(TimeSpan.Zero, _effects);
        acceptor.Receive(TimeSpan.Zero, RoleAddress.Proposer(Voters[0]), new MembershipNotice(0, Journal), _effects);
        Feed(acceptor, new Reconfigure(added, IsStopSign: false));
        return acceptor;
    }

    private Acceptor Successor(IEnumerable<IEvent>? rows = null)
    {
        var acceptor = new Acceptor(Self, Quorum.None, Seats, Journal + 1);
        foreach (var row in rows ?? Rows)
            acceptor.Recover(row);
        acceptor.Start(TimeSpan.Zero, new Effects());
        return acceptor;
    }

    private void Feed(Acceptor acceptor, int entries)
    {
        for (var i = 0; i < entries; i++)
            Feed(acceptor, new BeginEpoch(1));
    }

    private void Feed(Acceptor acceptor, Command entry)
    {
        acceptor.Receive(_now, RoleAddress.Acceptor(Voters[0]), new Chosen(acceptor.Last, _log, [entry]), _effects);
        entry.AddTo(ref _log);
    }
}

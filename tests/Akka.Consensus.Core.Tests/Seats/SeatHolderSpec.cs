using Akka.Consensus.Core.Seats;
using Akka.Consensus.Simulation.Seats;
using Xunit;
using Outcome = Akka.Consensus.Core.Seats.Outcome;

namespace Akka.Consensus.Core.Tests.Seats;

/// <summary>The orders of events that the campaign <c>seats</c> reaches only once in a thousand seeds, or less.</summary>
public sealed class SeatHolderSpec
{
    private const long Other = 9;

    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(20);
    private static readonly SeatSettings Settings = new(Wait, 0.01) { TransactionStreams = ["commit"] };

    private SeatHolder _holder = SeatHolder.Create(1, Settings);
    private DatabaseContent _content = DatabaseContent.Empty;
    private TimeSpan _now;

    private SeatTable Table => _holder.View.Table;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_learner_should_restart_if_a_change_of_voters_needs_a_free_seat(bool isChanging)
    {
        TakeSpareSeat();
        var former = Seat.Create(index: 2, generation: 0, Other, Table.Next);

        Change(Table.With(former) with { Former = isChanging ? [former.Id] : [] });
        Poll(Wait);

        Assert.Equal(isChanging ? SeatPhase.Ended : SeatPhase.Held, _holder.Phase);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_learner_without_a_quorum_should_try_an_earlier_seat_if_the_listed_voter_is_damaged(bool isDamaged)
    {
        var unlisted = Seat.Create(index: 1, generation: 0, Other, row: 1);
        Change(WithVoter().With(unlisted).With(Seat.Create(index: 2, generation: 0, process: 1, row: 1).TakenBy(1, Wait, row: 1)));
        Poll(TimeSpan.FromSeconds(1));
        _holder.Node = NodeStatus.Starting with { LacksQuorum = true };

        if (isDamaged)
            Change(Table.With(Table.Seats[0].Freed() with { IsDamaged = true }));
        Poll(Wait);

        Assert.Equal(isDamaged ? SeatPhase.Ended : SeatPhase.Held, _holder.Phase);
    }

    [Fact]
    public void A_removed_seat_should_be_searched_for_transactions_only_after_its_holder_has_lost_it()
    {
        var removed = Seat.Create(index: 1, generation: 0, Other, row: 1).TakenBy(Other + 1, Wait, row: 1).Challenged(1);
        Change(WithVoter().With(removed with { IsRemoved = true }));
        Poll(TimeSpan.FromSeconds(1));
        Change(Table.With(Table.Seats[0] with { AnsweredIn = Table.Next }));
        for (var end = _now + Wait; _now < end; _now += TimeSpan.FromSeconds(1))
            Execute(_holder.View.Read(new Outcome()));

        // The silent holder can still store a transaction, until a row frees its seat.
        Execute(_holder.Step(), before: statement =>
        {
            if (statement is InsertRows)
                _content = _content.After(new InsertRows(new RowBatch(removed.Prefix + "commit", 1, [[1]])))!;
        });
        Poll(TimeSpan.FromSeconds(2));

        Assert.Equal(removed.Id, _holder.Seat?.Id);
    }

    [Fact]
    public void A_failed_deletion_of_snapshots_should_make_a_check_of_the_rows_due()
    {
        TakeSpareSeat();

        Execute(new DatabaseJournal(_holder.Rows, _holder).Save("log", [1], new Outcome()),
            before: statement => statement.Failure = statement is DeleteOlderSnapshots ? "away" : null);

        Assert.True(_holder.Rows.IsDue);
    }

    [Fact]
    public void A_write_should_check_the_rows_again_if_another_statement_fails_between_its_batches()
    {
        TakeSpareSeat();
        var outcome = new Outcome();

        Execute(new DatabaseJournal(_holder.Rows, _holder).Write([new("a", 1, [[1]]), new("b", 1, [[1]])], outcome), before: statement =>
        {
            if (statement is not InsertRows { Batch.Stream: "a" })
                return;
            _holder.Rows.Count("b", 5);
            _holder.Rows.Doubt();
        });

        Assert.Equal((true, 0), (outcome.HasFailed, _content["b"].Highest));
    }

    [Fact]
    public void A_failed_change_of_the_table_should_make_a_check_of_the_rows_due_immediately()
    {
        TakeSpareSeat();
        _holder.Node = NodeStatus.Starting with { Address = "new" };
        List<bool> wasDue = [];

        Execute(_holder.Step(), before: statement =>
        {
            wasDue.Add(_holder.Rows.IsDue);
            statement.Failure = statement is InsertRows ? "away" : null;
        });

        Assert.Equal([false, false, true], wasDue.Take(3));
    }

    [Fact]
    public void A_voter_should_be_reported_as_missing_only_after_it_has_had_time_to_answer()
    {
        TakeSpareSeat();
        _holder.Node = NodeStatus.Starting with { LacksQuorum = true };
        while (Table.Seats[0].ChallengedIn == 0)
            Poll(TimeSpan.FromSeconds(1));
        Assert.Null(_holder.DescribeWait());

        Poll(TimeSpan.FromSeconds(5));

        Assert.Contains("no process runs", _holder.DescribeWait(), StringComparison.Ordinal);
    }

    [Fact]
    public void One_missing_voter_of_three_should_not_be_blamed_for_a_lost_quorum()
    {
        TakeSpareSeat();
        var free = Seat.Create(index: 2, generation: 0, Other, Table.Next);
        Change(Table.With(free) with { Voters = [.. Table.Seats.Select(seat => seat.Id), free.Id] });
        _holder.Node = NodeStatus.Starting with { LacksQuorum = true };

        while (Table.Seats[0].ChallengedIn == 0)
            Poll(TimeSpan.FromSeconds(1));

        Assert.Null(_holder.DescribeWait());
    }

    [Theory]
    [InlineData(12)]
    [InlineData(40)]
    public void Processes_that_are_killed_during_the_wait_should_complete_it_together(int secondsEach)
    {
        Change(WithVoter());

        for (var process = 100; process < 200 && _holder.Phase != SeatPhase.Held; process++)
        {
            _holder = SeatHolder.Create(process, Settings);
            for (var second = 0; second < secondsEach && _holder.Phase != SeatPhase.Held; second++)
                Poll(TimeSpan.FromSeconds(1));
        }

        Assert.Equal((SeatPhase.Held, 0), (_holder.Phase, _holder.Seat?.Index));
        Assert.InRange(_now, 10 * Wait, 13 * Wait);
    }

    [Fact]
    public void A_new_challenge_should_begin_the_wait_again()
    {
        Change(WithVoter());
        Poll(9 * Wait);
        Change(Table.With(Table.Seats[0] with { AnsweredIn = Table.Next, ChallengedIn = 0 }));

        _holder = SeatHolder.Create(2, Settings);
        Poll(10 * Wait);

        Assert.Equal(SeatPhase.Waiting, _holder.Phase);
    }

    [Fact]
    public void A_reserved_seat_should_not_be_taken_if_it_is_damaged_before_the_reservation_is_read()
    {
        Change(WithVoter());
        Poll(TimeSpan.FromSeconds(1));

        Change(Table.With(Table.Seats[0].Released(new Farewell(IsDamaged: true)) with { Successor = 1, ReservedIn = Table.Next }));
        Poll(TimeSpan.FromSeconds(2));

        Assert.Contains("not available after all", _holder.Loss, StringComparison.Ordinal);
        Assert.True(Table.Seats[0].IsFree);
    }

    private static SeatTable WithVoter()
    {
        var voter = Seat.Create(index: 0, generation: 0, Other, row: 1).TakenBy(Other, 10 * Wait, row: 1);
        return SeatTable.Empty.With(voter) with { Voters = [voter.Id] };
    }

    private void TakeSpareSeat()
    {
        Change(WithVoter());
        Poll(TimeSpan.FromSeconds(1));
        Change(Table.With(Table.Seats[0] with { AnsweredIn = Table.Next, ChallengedIn = 0 }));
        Poll(TimeSpan.FromSeconds(2));
        Assert.Equal((SeatPhase.Held, 1), (_holder.Phase, _holder.Seat?.Index));
    }

    /// <summary>Another process writes the table.</summary>
    private void Change(SeatTable next) => _content = _content.After(new InsertRows(new(SeatTable.Stream, next.Next, [next.ToRow()])))!;

    private void Poll(TimeSpan time)
    {
        for (var end = _now + time; _now < end; _now += TimeSpan.FromSeconds(1))
            Execute(_holder.Step());
    }

    private void Execute(IEnumerable<Statement> procedure, Action<Statement>? before = null)
    {
        foreach (var statement in procedure)
        {
            before?.Invoke(statement);
            (statement.SentAt, statement.AnsweredAt, _content) = (_now, _now, _content.After(statement)!);
            _content.Answer(statement);
        }
    }
}

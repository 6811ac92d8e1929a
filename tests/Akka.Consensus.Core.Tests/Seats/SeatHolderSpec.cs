using Akka.Consensus.Core.Configuration;
using Akka.Consensus.Core.Members;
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
    public void A_learner_should_borrow_a_free_seat_if_a_change_of_voters_needs_it(bool isChanging)
    {
        TakeSpareSeat();
        var former = Seat.Create(index: 2, generation: 0, Other, Table.Next);
        _holder.Node = NodeStatus.Starting with { Address = "here" };

        Change(Table.With(former) with { Former = isChanging ? [former.Id] : [], Revision = 1 });
        Poll(Wait);

        Assert.Equal(SeatPhase.Held, _holder.Phase);
        Assert.Equal(isChanging ? [former.Id] : [], _holder.Loans.Current.Select(loan => loan.Seat.Id));
    }

    [Fact]
    public void A_holder_without_a_quorum_should_wait_for_other_replicas_and_then_borrow_only_a_majority_in_one_row()
    {
        LackQuorumOfFive(isDamaged: false);

        Poll(Settings.Patience / 2 - Settings.PollInterval);
        Assert.Empty(_holder.Loans.Current);
        Poll(3 * Settings.PollInterval);

        Assert.Equal(2, _holder.Loans.Current.Count);
        Assert.Single(_holder.Loans.Current.DistinctBy(loan => loan.Seat.TakenIn));
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(Other + 1, false)]
    public void A_holder_should_borrow_a_seat_at_its_takeover_unless_another_process_has_reserved_it(long successor, bool borrows)
    {
        TakeSpareSeat();
        Change(Table.With(Table.Seats[0].Challenged(Table.Next) with { Wait = Wait, Successor = successor }) with { Revision = 1 });
        _holder.Node = NodeStatus.Starting with { Address = "here", LacksQuorum = true };

        Poll(Wait + 2 * Settings.PollInterval);

        Assert.Equal(borrows ? 1 : 0, Table.Seats[0].Holder);
    }

    [Fact]
    public void A_holder_should_borrow_another_seat_after_the_node_of_one_has_failed()
    {
        LackQuorumOfFive(isDamaged: false);
        Poll(Settings.Patience);
        var failed = _holder.Loans.Current[0];

        Execute(failed.Holder.Release(default, new Outcome()));
        Poll(Settings.Patience);

        Assert.Equal([true, true], _holder.Loans.Current.Select(loan => loan.Seat.Id != failed.Seat.Id));
    }

    [Fact]
    public void A_holder_should_borrow_nothing_if_too_few_seats_are_intact()
    {
        LackQuorumOfFive(isDamaged: true);

        Poll(Wait);

        Assert.Empty(_holder.Loans.Current);
        Assert.Contains("Their journals are damaged", _holder.DescribeWait(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_release_should_end_the_holds_of_borrowed_seats_before_it_frees_them()
    {
        LackQuorumOfFive(isDamaged: false);
        Poll(Settings.Patience);
        var borrowed = _holder.Loans.Current.Select(loan => loan.Holder).ToList();
        borrowed.ForEach(holder => Execute(holder.Step()));
        Assert.Equal([true, true], borrowed.Select(holder => holder.HeldUntil > _now));

        Execute(_holder.Release(default, new Outcome()), before: _ => Assert.DoesNotContain(borrowed, holder => holder.HeldUntil > _now));

        Assert.All(Table.Seats, seat => Assert.True(seat.IsFree));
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
            Execute(_holder.View.Verify([], new Outcome()));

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
    public void An_idle_holder_should_make_at_most_two_statements_a_second_and_add_no_row()
    {
        _holder = SeatHolder.Create(1, Settings with { TakeoverWait = TimeSpan.FromSeconds(90) });
        TakeSpareSeat();
        Write(1, 2);
        List<Statement> sent = [];

        for (var second = 0; second < 600; second++, _now += TimeSpan.FromSeconds(1))
            Execute(_holder.Step(), sent.Add);

        Assert.All(sent, statement => Assert.IsType<CheckSeats>(statement));
        Assert.InRange(sent.Count, 600, 620);
        Assert.InRange(sent.Count(statement => statement is CheckSeats { Update: not null }), 100, 140);
        Assert.InRange(_holder.HeldUntil - _now, TimeSpan.FromSeconds(80), TimeSpan.FromSeconds(90));
    }

    [Theory]
    [InlineData(100, "log")]
    [InlineData(100_000, SeatTable.Stream)]
    public void A_holder_should_renew_on_its_own_last_row_unless_that_is_large(int bytes, string updated)
    {
        TakeSpareSeat();
        Execute(new SeatJournal(_holder, Settings.Commits).Write([new("log", 1, [new byte[bytes]])], new Outcome()));
        List<Statement> sent = [];

        _now += Settings.RenewInterval;
        Execute(_holder.Step(), sent.Add);

        Assert.Equal([updated], sent.OfType<CheckSeats>().Select(check => check.Update?.Stream).OfType<string>().Distinct());
    }

    [Fact]
    public void A_holder_should_count_a_voter_without_a_seat_as_missing()
    {
        TakeSpareSeat();
        Change(Table.With(Table.Seats[0].Freed()) with { Voters = [Table.Seats[0].Id, Table.Seats[1].Id, new("seat-2~1")], Revision = 1 });
        _holder.Node = NodeStatus.Starting with { Address = "here", LacksQuorum = true };

        Poll(Settings.Patience);

        Assert.Equal(0, Assert.Single(_holder.Loans.Current).Seat.Index);
    }

    [Fact]
    public void A_holder_should_not_restore_its_table_over_a_dump_that_has_arrived_since_the_table_was_empty()
    {
        Change(WithVoter());
        var dump = _content;
        _content = DatabaseContent.Empty;
        TakeSpareSeat();

        _content = DatabaseContent.Empty;
        Execute(_holder.Step(), before: statement => _content = statement is RequireIndex ? dump : _content);
        Poll(Settings.AnswerTime + Settings.PollInterval);

        Assert.Same(dump, _content);
        Assert.Contains("was restored or replaced", _holder.ExitReason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_write_should_take_one_statement()
    {
        TakeSpareSeat();
        List<Statement> sent = [];

        Execute(new SeatJournal(_holder, Settings.Commits).Write([new("log", 1, [[1]])], new Outcome()), sent.Add);

        Assert.True(sent is [InsertRows { Check.Update: null }]);
    }

    [Fact]
    public void A_write_should_ask_the_primary_if_a_standby_has_answered_its_read()
    {
        TakeSpareSeat();
        List<Statement> sent = [];

        Execute(new SeatJournal(_holder, Settings.Commits).Write([new("log", 1, [[1]])], new Outcome()), statement =>
        {
            (statement as InsertRows)?.Check!.IsStandby = true;
            sent.Add(statement);
        });

        Assert.True(sent is [InsertRows, CheckSeats { Update: not null }]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_holder_should_write_lost_commits_again_only_if_a_majority_of_the_voters_has_survived(bool survives)
    {
        TakeSpareSeat();
        Write(1);
        var earlier = _content["log"];
        Write(2);

        _content = _content.With("log", earlier);
        Poll(TimeSpan.FromSeconds(5));
        Execute(new SeatJournal(_holder, Settings.Commits).Delete("log", upTo: 1, new Outcome()));
        Assert.Equal((LossPhase.Open, earlier), (Table.Loss?.Phase, _content["log"]));
        Change(Table.With(survives ? Table.Seats[0] with { AnsweredIn = Table.Next, ChallengedIn = 0 } : Table.Seats[0].Freed()));
        Poll(TimeSpan.FromSeconds(2));

        Assert.Equal(survives ? (true, 2, SeatPhase.Held) : (false, 1, SeatPhase.Ended),
            (Table.Loss!.IsRepaired, _content["log"].Highest, _holder.Phase));
    }

    [Fact]
    public void A_voter_that_has_taken_its_seat_since_the_loss_should_not_count_as_a_survivor()
    {
        TakeSpareSeat();
        Write(1);
        var earlier = _content["log"];
        Write(2);

        _content = _content.With("log", earlier);
        Change(Table.With(Table.Seats[0].TakenBy(Other + 1, Wait, Table.Next)));
        Poll(TimeSpan.FromSeconds(2));

        Assert.Equal((LossPhase.Waiting, SeatPhase.Ended), (Table.Loss?.Phase, _holder.Phase));
    }

    [Fact]
    public void A_rollback_should_let_older_voters_replace_those_of_the_table_and_a_survivor_should_not_restore_them()
    {
        TakeSpareSeat();
        Write(1);
        var earlier = _content["log"];
        Write(2);
        var first = Membership.First(round: 1, [new Member(Table.Voters[0], MemberRole.Voter, LogIndex.Zero, Journal: 1)]);
        _holder.Node = new NodeStatus("here", first with { Revision = 9 });

        _content = _content.With("log", earlier);
        Change(Table.With(Table.Seats[0].Freed()));
        Poll(TimeSpan.FromSeconds(2));
        Execute(_holder.Release(default, new Outcome()));

        Assert.Equal((LossPhase.Waiting, true), (Table.Loss?.Phase, Table.Seats[1].IsFree));
        Assert.Equal(3, Table.With(first with { Revision = 3 }).Revision);
    }

    [Fact]
    public void A_silent_majority_should_cause_one_challenge_to_each_other_holder()
    {
        TakeSpareSeat();
        Change(Table.With(Seat.Create(index: 2, generation: 0, Other, Table.Next).TakenBy(Other + 1, Wait, Table.Next)));
        Poll(Wait);
        Assert.Equal(0, Table.Seats[2].ChallengedIn);

        Change(Table.Challenging([Table.Seats[0]]));
        Poll(TimeSpan.FromSeconds(5));
        Assert.NotEqual(0, Table.Seats[2].ChallengedIn);
        Change(Table.With(Table.Seats[2] with { ChallengedIn = 0, AnsweredIn = Table.Next }));
        Poll(Wait);

        Assert.Equal(0, Table.Seats[2].ChallengedIn);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void A_snapshot_should_count_only_if_the_primary_has_all_its_pieces(int stored, bool fails)
    {
        TakeSpareSeat();
        Row[] pieces = [new("pieces", 1, [1]), new("pieces", 2, [2])];
        var outcome = new Outcome();
        Execute(pieces.Take(stored).Select(piece => new StoreSnapshot(piece.Stream, piece.Number, piece.Content)));

        Execute(new SeatJournal(_holder, Settings.Commits).Save("log", [0], pieces, outcome));

        Assert.Equal(fails, outcome.HasFailed);
    }

    [Fact]
    public void A_standby_that_lacks_a_takeover_should_not_confirm_a_later_write()
    {
        TakeSpareSeat();
        var (standby, outcome) = (_content, new Outcome());
        Change(Table.With(Table.Seats[1].TakenBy(Other + 1, Wait, Table.Next)));

        foreach (var statement in Subprocedure.Expand(new SeatJournal(_holder, Settings.Commits).Write([new("log", 1, [[1]])], outcome)))
        {
            _content = _content.After(statement)!;
            (DatabaseContent.IsWrite(statement) ? _content : standby).Answer(statement);
        }

        Assert.Contains("was given up", outcome.Failure, StringComparison.Ordinal);
    }

    [Fact]
    public void A_release_should_first_write_scattered_rows_again()
    {
        TakeSpareSeat();
        Write([.. Enumerable.Range(1, 700).Select(number => (long)number)]);
        Poll(TimeSpan.FromSeconds(1));
        var whole = _content["log"];
        _content = _content.With("log", whole with { Rows = whole.Rows.RemoveRange(whole.Rows.Keys.Where(n => n < 600 || n % 7 == 1)) });

        Execute(new SeatKeeper(_holder).Release(new Outcome()));

        Assert.Equal(whole.Rows, _content["log"].Rows);
        Assert.True(Table is { Loss.IsDeletion: true, Seats: [_, { IsFree: true }] });
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(-1, false)]
    public void An_operator_should_clear_only_the_loss_that_the_setting_names(int offset, bool isCleared)
    {
        TakeSpareSeat();
        Write(1, 2);
        _content = _content.With("log", _content["log"].KeepNewest(rows: 1, deletesSnapshots: false));
        Poll(Settings.AuditInterval + TimeSpan.FromSeconds(2));

        _holder.Node = NodeStatus.Starting with { ClearedLoss = Table.Loss!.NoticedIn + offset };
        Poll(TimeSpan.FromSeconds(2));

        Assert.Equal(isCleared, Table.Loss is null);
    }

    [Fact]
    public void A_voter_should_be_reported_as_missing_only_after_it_has_had_time_to_answer()
    {
        TakeSpareSeat();
        _holder.Node = NodeStatus.Starting with { LacksQuorum = true };
        while (Table.Seats[0].ChallengedIn == 0)
            Poll(TimeSpan.FromSeconds(1));
        Assert.Null(_holder.DescribeWait());

        Poll(Settings.Patience);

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
    public void A_process_should_take_no_seat_in_the_step_during_which_it_is_told_to_stop()
    {
        Change(WithVoter().With(WithVoter().Seats[0].Freed()));
        Poll(TimeSpan.FromSeconds(1));

        Execute(_holder.Step(), before: _ => new SeatKeeper(_holder).Stop());

        Assert.True(Table.Seats[0].IsFree);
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
        Poll(Settings.Patience);

        Assert.Contains("not available after all", _holder.ExitReason, StringComparison.Ordinal);
        Assert.True(Table.Seats[0].IsFree);
    }

    [Theory]
    [InlineData("both have answered", true)]
    [InlineData("one has not answered", false)]
    [InlineData("one has exited", false)]
    [InlineData("a loss is undecided", false)]
    public void A_seat_with_lost_votes_should_be_replaced_only_if_no_rollback_can_follow(string others, bool isReplaceable)
    {
        TakeSpareSeat();
        var third = Seat.Create(index: 2, generation: 0, Other + 1, row: 1).TakenBy(Other + 1, 10 * Wait, row: 1);
        var table = Table.With(others == "one has not answered" ? third : third with { AnsweredIn = Table.Next });
        Change(table.With(others == "one has exited" ? table.Seats[2].Freed() : table.Seats[2]) with
        {
            Voters = [.. table.Seats.Select(seat => seat.Id)],
            Loss = others == "a loss is undecided" ? new DataLoss(Table.Next, IntactIn: 1, LossPhase.Open) : null,
        });

        Poll(TimeSpan.FromSeconds(1));

        Assert.Equal(isReplaceable, _holder.IsReplaceable);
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
        Poll(TimeSpan.FromSeconds(1));
        Assert.Equal((SeatPhase.Held, 1), (_holder.Phase, _holder.Seat?.Index));
        Change(Table.With(Table.Seats[0] with { AnsweredIn = Table.Next, ChallengedIn = 0 }));
        Poll(TimeSpan.FromSeconds(1));
    }

    /// <summary>The holder is one of five voters. The other seats are free, and all but one of them may be damaged.</summary>
    private void LackQuorumOfFive(bool isDamaged)
    {
        TakeSpareSeat();
        var table = Table.With(Table.Seats[0].Freed())
            .With(Enumerable.Range(2, 3).Select(index => Seat.Create(index, 0, Other, Table.Next) with { IsDamaged = isDamaged }));
        Change(table with { Voters = [.. table.Seats.Select(seat => seat.Id)], Revision = 1 });
        _holder.Node = NodeStatus.Starting with { Address = "here", LacksQuorum = true };
    }

    private void Write(params long[] numbers) => Execute(new SeatJournal(_holder, Settings.Commits)
        .Write([new("log", numbers[0], Array.ConvertAll(numbers, BitConverter.GetBytes))], new Outcome()));

    /// <summary>Another process writes the table.</summary>
    private void Change(SeatTable next) => _content = _content.After(new InsertRows(new(SeatTable.Stream, next.Next, [next.ToRow()])))!;

    private void Poll(TimeSpan time)
    {
        for (var end = _now + time; _now < end; _now += TimeSpan.FromSeconds(1))
            Execute(_holder.Step());
    }

    private void Execute(IEnumerable<Statement> procedure, Action<Statement>? before = null)
    {
        foreach (var statement in Subprocedure.Expand(procedure))
        {
            before?.Invoke(statement);
            (statement.SentAt, statement.AnsweredAt, _content) = (_now, _now, _content.After(statement)!);
            _content.Answer((statement as InsertRows)?.Check ?? statement);
        }
    }
}

using Akka.Configuration;
using Akka.Consensus.Core.Seats;
using Xunit;
using static Akka.Consensus.Tests.Seats.SeatStatements;

namespace Akka.Consensus.Tests.Seats;

/// <summary>The results of a seat's statements on any database. The simulator only has a model of them.</summary>
public abstract class StatementSpec : TestBed
{
    protected abstract string Provider { get; }

    protected abstract string Connection { get; }

    protected Config Application => SqlPlugins.For(Provider, Connection);

    [Fact]
    public void An_update_that_finds_no_row_should_confirm_nothing()
    {
        using var seat = new SeatStatements(Application);
        foreach (var (stream, number) in new[] { ("a", 1), ("b", 2) })
        {
            seat.Run(Insert(stream, number));
            seat.Run(new StoreSnapshot(stream, number, [1]));
        }

        Assert.Equal((true, false), (seat.Run(Update("a", 1)).HasUpdated, seat.Run(Update("a", 2)).HasUpdated));
        Assert.Equal((true, false), (UpdatesSnapshot(1), UpdatesSnapshot(2)));

        bool UpdatesSnapshot(long number) => seat.Run(new CheckSnapshots([]) { Update = new("a", number, Patience) }).HasUpdated;
    }

    [Fact]
    public void An_update_should_change_its_row_so_that_there_is_something_to_commit()
    {
        using var seat = new SeatStatements(Application);
        seat.Run(Insert("a", first: 1, count: 2));
        var (first, second) = (TimeOf(1), TimeOf(2));

        seat.Run(Update("a", 1));

        Assert.NotEqual(first, TimeOf(1));
        Assert.Equal(second, TimeOf(2));

        object? TimeOf(int number) => Execute($"SELECT created FROM journal WHERE sequence_number = {number}");
    }

    [Fact]
    public void A_check_should_count_only_the_rows_that_exist_in_its_range()
    {
        using var seat = new SeatStatements(Application);
        seat.Run(Insert("a", first: 1, count: 7));
        Execute("DELETE FROM journal WHERE sequence_number IN (4, 6)");
        seat.Run(Insert("a/pieces", first: 1, count: 7));

        var check = seat.Run(new CheckRows([new RowRange("a", 2, 6), new RowRange("a", 4, 4), RowRange.After("a", 5)]));

        Assert.Equal([(3, 5, 0), (0, 0, 0), (1, 7, 0)], check.Ranges.Select(ResultOf));
    }

    [Fact]
    public void A_check_should_tell_the_end_of_a_trim_from_a_row()
    {
        using var seat = new SeatStatements(Application);
        seat.Run(Insert("a", first: 1, count: 5));

        seat.Run(new DeleteRows("a", upTo: 3));

        Assert.Equal((2, 5, 3), ResultOf(seat.Run(new CheckRows([RowRange.After("a", 0)])).Ranges[0]));
    }

    [Fact]
    public void A_check_should_see_only_the_last_table_of_its_own_group()
    {
        using SeatStatements seat = new(Application), other = new(Application, group: "other");
        other.Run(Insert(SeatTable.Stream, first: 8));
        seat.Run(Insert(SeatTable.Stream, first: 1, count: 3));
        seat.Run(Insert("a", first: 9));

        var check = seat.Run(Update(SeatTable.Stream, 1));

        Assert.Equal(3, check.Number);
        Assert.Equal([3], check.Row);
    }

    [Fact]
    public void An_insert_should_fail_as_a_whole_if_one_of_its_numbers_is_in_use()
    {
        using var seat = new SeatStatements(Application);
        seat.Run(Insert("a", first: 2));

        Assert.NotNull(seat.Try(Insert("a", first: 1, count: 3)).Failure);

        Assert.Equal([2], seat.Run(new ReadRows("a", first: 1)).Rows.Select(row => row.Number));
    }

    [Fact]
    public void A_read_should_notice_a_missing_row_and_a_replay_should_continue_after_a_long_gap()
    {
        using var seat = new SeatStatements(Application);
        seat.Run(Insert("a", first: 1));
        seat.Run(Insert("a", first: 5000));

        Assert.Null(seat.Run(new ReadRow("a", 2)).Row);
        Assert.Equal([5000], seat.Run(new ReadRows("a", first: 2)).Rows.Select(row => row.Number));
    }

    [Fact]
    public void Each_statement_should_report_a_failure_of_the_database()
    {
        using var seat = new SeatStatements(Application);
        Execute("ALTER TABLE journal RENAME TO former_journal; ALTER TABLE snapshot RENAME TO former_snapshot");
        Statement[] statements =
        [
            new ReadHighest("a"), new ReadRow("a", 1), new ReadRows("a", 1), Insert("a", 1), new DeleteRows("a", 1), Update("a", 1),
            new StoreSnapshot("a", 1, [1]), new DeleteOlderSnapshots("a", 2), new CheckSnapshots([RowRange.After("a", 0)]),
        ];

        Assert.All(statements, statement => Assert.NotNull(seat.Try(statement).Failure));
        Assert.Throws<IOException>(() => seat.Snapshots.Latest("a"));
    }

    /// <summary>Runs a statement, and returns its first value.</summary>
    protected abstract object? Execute(string sql);

    private static (long Count, long Highest, long Trimmed) ResultOf(RowRange range) => (range.Count, range.Highest, range.Trimmed);
}

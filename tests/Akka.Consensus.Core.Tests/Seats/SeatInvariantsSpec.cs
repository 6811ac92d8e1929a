using Akka.Consensus.Core.Seats;
using Akka.Consensus.Core.Support;
using Xunit;
using Outcome = Akka.Consensus.Core.Seats.Outcome;

namespace Akka.Consensus.Core.Tests.Seats;

/// <summary>The assertions of seats refuse what they should. The campaigns show that they refuse nothing else.</summary>
public sealed class SeatInvariantsSpec
{
    private const long Writer = 1;
    private const long Other = 3;

    private static readonly SeatSettings Settings = new(TimeSpan.FromSeconds(20), 0.01);
    private static readonly Seat Own = NewSeat(0).TakenBy(Writer, Settings.TakeoverWait, row: 1);
    private static readonly Seat Challenged = NewSeat(1).TakenBy(Other, Settings.TakeoverWait, row: 2).Challenged(row: 3);
    private static readonly Seat Removed = NewSeat(2) with { IsRemoved = true };
    private static readonly SeatTable Table = new() { Number = 3, Revision = 2, Seats = [Own, Challenged, Removed] };

    [Fact]
    public void A_wrong_change_of_the_table_should_be_refused()
    {
        Refuse("not based on the last one", Table with { Number = 2 });
        Refuse("a seat disappears", Table with { Seats = [Own, Challenged] });
        Refuse("an older revision", Table with { Revision = 1 });
        Refuse("keeps two seats", Table.With(Removed.TakenBy(Writer, Settings.TakeoverWait, Table.Next)));
        Refuse("a removed id returns", Table.With(Removed with { IsRemoved = false }));
        Refuse("the next range of rows", Table.With(Seat.Create(Removed.Index, Removed.Generation, Writer, Table.Next)));
        Refuse("a holder that does not take it", Table.With(Removed.TakenBy(process: 5, Settings.TakeoverWait, Table.Next)));
        Refuse("answered for another process", Table.With(Challenged with { ChallengedIn = 0 }));

        static void Refuse(string reason, SeatTable next) => ShouldFail(reason, () => TableChange.Check(Table, next, Writer));
    }

    [Fact]
    public void A_held_or_damaged_seat_should_not_be_taken()
    {
        var choice = new SeatChoice(Writer, Settings, new SeatView(Settings));

        ShouldFail("held or damaged", () => choice.Take(Table, Challenged));
        ShouldFail("held or damaged", () => choice.Take(Table, Removed with { IsDamaged = true }));
    }

    [Fact]
    public void A_held_seat_should_not_get_a_new_id() =>
        ShouldFail("is discarded", () => (Own with { IsRemoved = true }).Renewed(Writer, Table.Next));

    [Fact]
    public void A_journal_should_not_be_written_before_its_seat_is_taken()
    {
        var holder = SeatHolder.Create(Writer, Settings);
        var journal = new SeatJournal(holder, Settings.Commits);

        ShouldFail("before its seat is taken", () => _ = journal.Write([new RowBatch("log", 1, [[1]])], new Outcome()).First());
        ShouldFail("before its seat is taken", () => _ = journal.Save("log", [1], pieces: [], new Outcome()).First());
    }

    private static Seat NewSeat(int index) => Seat.Create(index, generation: 0, Other, row: 1);

    private static void ShouldFail(string reason, Action action) =>
        Assert.Contains(reason, Assert.Throws<InvariantException>(action).Message, StringComparison.Ordinal);
}

using Akka.Consensus.Core.Seats;
using Akka.Consensus.Core.Support;
using Akka.Consensus.Seats.Database;

namespace Akka.Consensus.Seats;

/// <summary>
/// Deletes the rows of a seat's former ids in steps, because SQL Server locks the whole table for a statement that changes thousands of
/// rows. Only for the journal's thread.
/// </summary>
/// <remarks>
/// The steps are found by counting and bisection. Each id has a range of 2^48 numbers, the numbers of pieces have gaps, and the rows of a
/// damaged journal cannot be read.
/// </remarks>
internal sealed class FormerRows(Seat seat, SeatJournal journal, StatementRunner runner)
{
    // The numbers of each stream that may still have rows. The lowest are on top, because the plugin deletes all rows up to a number.
    private readonly Dictionary<string, Stack<RowRange>> _ranges = new(StringComparer.Ordinal);

    /// <summary>Counts the rows of one range, and deletes them if they are few enough. It may be repeated after a failure.</summary>
    /// <returns>False if the stream has no former rows left.</returns>
    /// <exception cref="IOException">A statement has failed.</exception>
    public bool TryStep(string persistenceId)
    {
        var stream = seat.Prefix + persistenceId;
        if (!_ranges.TryGetValue(stream, out var ranges))
            _ranges[stream] = ranges = new(seat.RowBase == 0 ? [] : [new RowRange(stream, 1, seat.RowBase)]);
        if (!ranges.TryPeek(out var range))
            return false;

        runner.Require(outcome => Count(range, outcome));
        if (range.Count is > 0 and <= JournalSweeper.DefaultStep)
            runner.Require(outcome => journal.Delete(stream, range.Highest, outcome));
        ranges.Pop();
        if (range.Count > JournalSweeper.DefaultStep)
        {
            var middle = range.First + ((range.Highest - range.First) / 2);
            ranges.Push(new RowRange(stream, middle + 1, range.Highest));
            ranges.Push(new RowRange(stream, range.First, middle));
        }

        return true;
    }

    private static IEnumerable<Statement> Count(RowRange range, Outcome outcome)
    {
        var check = new CheckRows([range]);
        yield return check;
        outcome.Fails(check);
    }
}

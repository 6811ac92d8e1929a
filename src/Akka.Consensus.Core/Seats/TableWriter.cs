namespace Akka.Consensus.Core.Seats;

/// <summary>Adds rows to the table of seats. An insert proves nothing, so the primary is asked for the result.</summary>
/// <param name="process">The writer.</param>
/// <param name="view">Reads the table.</param>
/// <param name="repair">Knows whether rows are missing.</param>
/// <param name="right">Knows whether the database was replaced.</param>
/// <param name="verify">Checks the table on the primary, and lets the holder follow it.</param>
internal sealed class TableWriter(long process, SeatView view, RowRepair repair, RepairRight right, Verification verify)
{
    /// <summary>Writes a table that is based on the present one, unless it is that one.</summary>
    public IEnumerable<Statement> Change(SeatTable next, Outcome outcome)
    {
        if (ReferenceEquals(next, view.Table))
            return [];
        TableChange.Check(view.Table, next, process);
        return WriteStatement.Limit(outcome.Sequence(AwaitRestore, _ => Insert(next, outcome)), () => view.WriteDeadline);
    }

    /// <summary>Writes a table that the primary has lost. Its row gets the next number, and so replaces whatever is left.</summary>
    /// <param name="restored">Gives that table; null if the process has no right to write it.</param>
    /// <param name="outcome">Gets the failure.</param>
    public IEnumerable<Statement> Restore(Func<SeatTable?> restored, Outcome outcome)
    {
        if (restored() is null)
            yield break;
        yield return new Subprocedure(outcome.Sequence(AwaitRestore, repair.Compare));

        // The setback may have been seen while a restore had only emptied the table.
        var seen = view.Setback;
        if (!outcome.HasFailed)
            yield return new Subprocedure(verify([], outcome));
        if (ReferenceEquals(view.Setback, seen) || restored() is not { } next)
            yield break;
        yield return new Subprocedure(Insert(next, outcome));
    }

    /// <summary>A restore may still be filling the table. It creates the indexes last, and would fail at a row that comes twice.</summary>
    public IEnumerable<Statement> AwaitRestore(Outcome outcome)
    {
        var index = new RequireIndex();
        if (view.Setback is not null || repair.IsIncomplete || right.HasGivenWay)
            yield return index;
        outcome.Fails(index);
    }

    private IEnumerable<Statement> Insert(SeatTable next, Outcome outcome)
    {
        outcome.Failure = null;
        var insert = new InsertRows(new RowBatch(SeatTable.Stream, next.Next, [next.ToRow()]));
        yield return insert;
        yield return new Subprocedure(verify([], outcome));

        // Losing the race for a number is no failure of the database.
        if (!outcome.HasFailed && view.Table.Number < next.Next)
            outcome.Fails(insert);
        if (insert.Failure is null && next.Next % SeatView.KeptRows == 0)
            yield return new DeleteRows(SeatTable.Stream, upTo: next.Next - SeatView.KeptRows);
    }
}

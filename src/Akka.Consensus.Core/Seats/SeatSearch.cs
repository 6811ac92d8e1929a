namespace Akka.Consensus.Core.Seats;

/// <summary>Finds the addresses of the voters for a process that takes no seat. Repeat <see cref="Step"/>.</summary>
/// <remarks>It challenges the holders as a starting process does, and changes nothing else in the table.</remarks>
internal sealed class SeatSearch(SeatSettings settings)
{
    private const int LeastAsked = 3;

    // A holder's number is odd, and 0 stands for a free seat.
    private const long NoHolder = 2;

    private SeatView _view = new(settings);

    /// <summary>Whether the database has a table of seats for this group.</summary>
    public bool HasTable => _view.Table.Number > 0;

    /// <summary>The seats that are worth asking. They may have come with a copy of another environment's database.</summary>
    public IEnumerable<Seat> Listed => _view.Table.Seats.Where(seat => seat.Address.Length > 0)
        .OrderByDescending(seat => (_view.Table.Needed.Contains(seat), seat.AnsweredIn))
        .Take(Math.Max(LeastAsked, _view.Table.Needed.Count()));

    /// <summary>Rule 14: those of them whose holders are known to use this very database.</summary>
    public IEnumerable<Seat> Answered => Listed.Where(seat => _view.IsRecent(seat.AnsweredIn));

    /// <summary>Reads the table. From the second step on, it challenges the holders that have not answered.</summary>
    public IEnumerable<Statement> Step(Outcome outcome) => _view.HasRead ? outcome.Sequence(Poll, Challenge) : Read(outcome);

    private IEnumerable<Statement> Poll(Outcome outcome)
    {
        yield return new Subprocedure(_view.Poll([], outcome));
        if (!outcome.HasFailed && _view.IsDueAt(_view.Now))
            yield return new Subprocedure(Read(outcome));
    }

    /// <summary>Begins again unless the new table follows the known one. The numbers of another history would prove nothing.</summary>
    private IEnumerable<Statement> Read(Outcome outcome)
    {
        var known = _view.Table;
        yield return new Subprocedure(_view.Verify([], outcome));
        var follows = _view.Setback is null && _view.ParseError is null;
        if (follows && known.Number > 0 && _view.Table.Number > known.Number)
        {
            var former = new ReadRow(SeatTable.Stream, known.Number);
            yield return former;
            follows = !outcome.Fails(former) && former.Row?.SequenceEqual(known.ToRow()) == true;
        }

        if (!follows)
            _view = new SeatView(settings);
    }

    private IEnumerable<Statement> Challenge(Outcome outcome)
    {
        var next = _view.Table.Challenging(Listed.Except(Answered));
        if (ReferenceEquals(next, _view.Table))
            yield break;

        // A restore creates the index last, and would fail at a row that comes twice.
        var index = new RequireIndex();
        yield return index;
        if (outcome.Fails(index))
            yield break;
        var repair = new RowRepair(settings, _view);
        var writer = new TableWriter(NoHolder, _view, repair, new RepairRight(settings, _view, repair), (_, read, _) => Read(read));
        yield return new Subprocedure(writer.Change(next, outcome));
    }
}
